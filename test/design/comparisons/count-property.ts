/** An observer that sees only the clients' history and the final contents of the sinks agrees with the ledger and its checks. */
import { expect, test } from '@jest/globals';
import {
  courierDeliveries,
  processorOutputs,
  replicatedLog,
  storedRows,
  storedValues,
} from '../../../design/observation/state-readers.ts';
import { partitionsOf } from '../../../models/log/cluster-metadata.ts';
import { ownEntries } from '../../../models/storage/cell-tables.ts';
import { run } from '../../../sim/index.ts';
import { scenarioFrom } from '../../support/run-design.ts';
import { generateDesigns, SECONDS, textOf } from './designs.ts';

const nodesNamed = (view, name) =>
  view.nodes.filter(({ id }) => id === name || new RegExp(`^${name}\\.\\d+$`).test(id));

function valuesIn(view, name, { type, replicas }) {
  const nodes = nodesNamed(view, name);
  if (nodes.every(({ status }) => status === 'gone')) return [];
  const states = nodes.flatMap((node) => view.state(node) ?? []);
  if (type === 'raft store')
    return states.length < 2 ? undefined : [...new Set(states.flatMap(({ machine }) => Object.values(machine.values)))];
  if (type === 'quorum store') {
    const entries = states.flatMap((state) => [
      ...ownEntries(state).values(),
      ...Object.values(state.hints).flatMap(Object.values),
    ]);
    return [...new Set(entries.map(({ cell }) => cell.value.value))];
  }
  const read = type === 'sql database' ? storedRows(nodes) : replicas ? replicatedLog(nodes) : storedValues(...nodes);
  const rows = read(view);
  return rows && [...new Map(rows).values()];
}

/** Returns the request id of everything in a sink, or undefined if it cannot be read. */
function contentsOf(view, { name, type }, components) {
  const fields = components[name];
  if (type === 'mailer') return courierDeliveries(view.node(name))(view);
  if (type === 'log processor') {
    const partitions = partitionsOf(name, 2);
    return processorOutputs(nodesNamed(view, `${fields.source}.brokers`), partitions)(view);
  }
  const shards = fields.shards ? Array.from({ length: fields.shards }, (_, i) => `${name}-${i + 1}`) : [name];
  const values = shards.map((shard) => valuesIn(view, shard, fields));
  return values.includes(undefined) ? undefined : values.flat();
}

/** Counts, for each sink, the writes that users saw succeed, and how often each is in the sink. */
function observe(view, { endpoints, components }) {
  const sinks = new Map(endpoints.flatMap((endpoint) => endpoint.sinks.map((sink) => [sink.name, sink])));
  return [...sinks.values()].flatMap((sink) => {
    const contents = contentsOf(view, sink, components);
    if (contents === undefined) return [];
    const owing = endpoints.filter((one) => one.sinks.some(({ name }) => name === sink.name)).map(({ name }) => name);
    const times = view.operations
      .filter(({ f, outcome, endpoint }) => f !== 'read' && outcome === 'ok' && owing.includes(endpoint))
      .map(({ input }) => contents.filter((id) => id === input).length);
    const count = (test) => times.filter(test).length;
    return { sink, once: count((n) => n === 1), several: count((n) => n > 1), missing: count((n) => n === 0) };
  });
}

function observedRun(design, seconds) {
  const users = { ...design.components.users, until: `${SECONDS - 1}s` };
  const scenario = scenarioFrom(textOf({ ...design, components: { ...design.components, users } }, seconds));
  let counts;
  const observer = {
    name: 'observer',
    kind: 'history',
    promise: 'Counts the contents of the sinks.',
    begin: (view) => ({
      finish() {
        counts = observe(view, design);
        return { check: 'observer', kind: 'history', status: 'held', message: '' };
      },
    }),
  };
  // A repeat of the run would replace the observer's counts.
  const result = run(
    { ...scenario, checks: (built) => [...scenario.checks(built), observer] },
    { seed: '1', reruns: false },
  );
  return { result, counts };
}

const NO_ROW = { done: 0, repeated: 0, deadLettered: 0, pending: 0, unknown: 0, lost: 0 };

function disagreementsWithLedger({ ledger = [] }, { sink, ...counted }) {
  const row = ledger.find(({ component }) => component === sink.name) ?? NO_ROW;
  const missing = row.deadLettered + row.pending + row.unknown + row.lost;
  // A write that a store has applied again leaves the same row.
  const overwritten = sink.type === 'mailer' || sink.type === 'log processor' ? 0 : row.repeated;
  const isEqual =
    row.done + overwritten === counted.once &&
    row.repeated - overwritten === counted.several &&
    missing === counted.missing;
  return isEqual
    ? []
    : [`${sink.name}: the observer counts ${JSON.stringify(counted)}, the ledger ${JSON.stringify(row)}`];
}

/** Long after the load has ended, a check may hold only if the work is in its sink, or if a dead-letter queue may have it. */
function disagreementsWithCheck({ verdicts }, { sink, several, missing }, { components }) {
  const title = sink.type === 'mailer' || sink.type === 'log processor' ? 'effects' : 'writes';
  const verdict =
    verdicts.find(({ check }) => check === `${title} (${sink.name})`) ?? verdicts.find(({ check }) => check === title);
  const mayWait =
    Object.values(components).some((fields) => 'dead letter queue' in fields) || verdict?.pending >= missing;
  return verdict?.status === 'held' && (several > 0 || (missing > 0 && !mayWait))
    ? [`${verdict.check} holds, but ${missing} writes are missing and ${several} are repeated`]
    : [];
}

/** Returns every disagreement, at the end of the load and long after it. The design must have unique keys. */
function brokenByCount(design) {
  const atEnd = observedRun(design, SECONDS);
  const later = observedRun(design, 2 * SECONDS);
  return [
    ...[atEnd, later].flatMap(({ result, counts }) => counts.flatMap((one) => disagreementsWithLedger(result, one))),
    ...later.counts.flatMap((one) => disagreementsWithCheck(later.result, one, design)),
  ];
}

export function testCount(designs) {
  const generated = generateDesigns(designs, 1, { hasUniqueKeys: true });
  test.each(generated)('design %#: an observer agrees with the ledger @slow', (design) => {
    expect({ text: textOf(design), broken: brokenByCount(design) }).toEqual({ text: textOf(design), broken: [] });
  });
}
