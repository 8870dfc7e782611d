/** Writes a graph as a YAML design. */
import { formatList, groupByEach } from '../../../project/base/data.ts';
import { calleesOf, isStore, reachable, type Graph, type Service } from '../infer/graph.ts';
import { componentLines, timeoutFor } from './component-text.ts';
import { comment, entry, flowMap, formatMillis, indented } from './lines.ts';
import { sizeGraph, type Sizing } from './sizing.ts';

const MAX_WARNINGS = 100;

/** `warnings` is read last, because sizing can add to it. */
export function designText(graph: Graph, format: string, warnings: ReadonlySet<string>): string {
  const sizing = sizeGraph(graph);
  const balanced = new Set(
    graph.services.filter(({ balances, calls }) => balances !== undefined && calls.size > 1).flatMap(calleesOf),
  );
  const called = new Set<Service>();
  const joins = graph.services.flatMap(calleesOf).filter((one) => called.has(one) || !called.add(one));
  const joined = new Set(reachable(joins));
  const components = [
    ...[...graph.entries].map(([target, reason]) => clientLines(graph, target, reason, sizing)),
    ...graph.services.map((one) =>
      componentLines(one, sizing, { isBalanced: balanced.has(one), hasSeveralRoutes: joined.has(one) }),
    ),
  ];
  const omitted = [...groupByEach(graph.omitted, ([, reason]) => [reason])].slice(0, MAX_WARNINGS);
  const slowest = Math.max(...[...graph.entries.keys()].map((one) => sizing.of(one).slowest));
  const reached = [...reachable(graph.entries.keys())];
  const target = reached.find(isStore) ?? reached.at(-1);
  return [
    comment(
      `Imported from ${format}. Values that the files do not give are marked as guesses: replace them with measurements.`,
    ),
    comment(
      'guess: each request makes all the calls of a service in order, unless they have `share` or `for`, or are routes.',
    ),
    ...omitted.map(([reason, all]) =>
      comment(
        `left out (${reason}): ${formatList(
          all.map(([name]) => name),
          30,
        )}`,
        1_000,
      ),
    ),
    ...[...warnings].slice(0, MAX_WARNINGS).map((warning) => comment(`warning: ${warning}`)),
    ...(warnings.size > MAX_WARNINGS ? [comment(`and ${warnings.size - MAX_WARNINGS} more warnings`)] : []),
    '',
    'question: Do users get timely responses?',
    'duration: 40s',
    '',
    'components:',
    ...components.flatMap((lines) => [...indented(lines), '']),
    'checks:',
    ...indented(entry('latency', `p99 <= ${formatMillis(250 * Math.max(2, Math.ceil(slowest / 250)))}`, 'guess')),
    ...indented(entry('availability', '99.9%', 'guess')),
    ...indented(entry('writes', receivesWrites(graph, sizing) ? 'never lost' : undefined)),
    '',
    comment('To see how it fails, run `orrery weak-points` on this file, or add a fault:'),
    comment('faults:'),
    `#   - { crash: ${target?.name}, at: 10s, for: 10s }`,
    '',
  ].join('\n');
}

function clientLines(graph: Graph, target: Service, reason: string, sizing: Sizing): readonly string[] {
  const usual = graph.services.some((one) => one.name === 'users') ? 'clients' : 'users';
  const name = graph.uniqueName(graph.entries.size === 1 ? usual : `${target.name}-users`);
  const timeout = formatMillis(timeoutFor([sizing.of(target)]) ?? 1_000);
  const endpoints = sizing.routing.endpointsFrom(target).join(', ');
  return [
    `${name}:`,
    ...indented([
      ...entry('type', 'clients'),
      ...entry('rate', `${sizing.rate}/s`, 'guess'),
      ...entry('reads', '80%', 'guess'),
      ...entry('endpoints', endpoints === '' ? undefined : `[${endpoints}]`, 'guess: equal shares'),
      'calls:',
      ...indented(entry(target.name, flowMap({ timeout, retries: 1 }), `${reason}; guess: \`timeout\`, \`retries\``)),
    ]),
  ];
}

/** The requests per second at which a store is almost certain to get a write. */
const MIN_STORE_RATE = 5;

/** A check of durability is undecided unless some writes reach a store. */
const receivesWrites = (graph: Graph, sizing: Sizing): boolean =>
  graph.services.some((one) => isStore(one) && sizing.of(one).rate >= MIN_STORE_RATE);
