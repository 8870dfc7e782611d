/**
 * Checks an eventually consistent grow-only set, in time linear in the size of the reads.
 *
 * The terms are those of Jepsen's set-full checker. A value is *known* once its add is acknowledged or a read returns
 * it. It is *stable* once every later read returns it, and *stale* if that takes a millisecond or more. Jepsen calls a
 * value *lost* if the read that started last lacks it. The final reads start together in an arbitrary order, so here a
 * value is lost if any of them lacks it.
 */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import { instantText, type Check, type Micros, type Operation } from '../../../sim/index.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, show, succeeded, violated } from './history-check.ts';
import type { Finding } from './history-check.ts';
import { FINAL_READ } from './rpc.ts';

interface Element {
  readonly add: Operation;
  /** The first operation whose completion showed that the value exists. */
  known?: Operation | undefined;
  /** The last read, by invocation, that returned the value. */
  lastPresent?: Operation;
  /** The last read, by invocation, that lacked the value after it was known. */
  lastAbsent?: Operation;
}

const valuesOf = (read: Operation): readonly unknown[] => read.output as readonly unknown[];

const readsOf = (operations: readonly Operation[]): Operation[] => succeeded(operations, 'read', FINAL_READ);

const addsOf = (operations: readonly Operation[]): Operation[] =>
  operations.filter(({ f }) => f === 'add' || f === 'broadcast');

function elementsOf(operations: readonly Operation[]): Element[] {
  const elements = new Map<unknown, Element>();
  for (const add of addsOf(operations)) elements.set(add.input, { add, known: add.outcome === 'ok' ? add : undefined });
  const reads = readsOf(operations);
  for (const read of reads) {
    for (const value of valuesOf(read)) {
      const element = elements.get(value);
      if (element === undefined) continue;
      element.lastPresent = read;
      if (element.known === undefined || read.completed < element.known.completed) element.known = read;
    }
  }
  // An element stays in this list only while the reads contain it, so each pass costs about the size of its read.
  let open = [...elements.values()];
  for (const read of reads.toReversed()) {
    open = open.filter(({ known }) => known !== undefined && known.completed < read.invoked);
    if (open.length === 0) break;
    const present = new Set(valuesOf(read));
    for (const element of open) if (!present.has(element.add.input)) element.lastAbsent = read;
    open = open.filter(({ lastAbsent }) => lastAbsent === undefined);
  }
  return [...elements.values()];
}

const isLost = ({ lastAbsent }: Element): boolean => lastAbsent?.f === FINAL_READ;

const isStable = (element: Element): boolean =>
  !isLost(element) && (element.lastPresent?.invoked ?? -1) > (element.lastAbsent?.invoked ?? -1);

/** Returns the time from becoming known to becoming stable, rounded down to milliseconds as in Jepsen. */
const stableLatencyOf = ({ known, lastAbsent }: Element): Micros =>
  known === undefined || lastAbsent === undefined
    ? 0
    : Math.floor((lastAbsent.invokedAt - known.completedAt) / 1000) * 1000;

const MAX_LISTED = 10;

function lostFinding(lost: readonly Element[], elements: readonly Element[]): Finding {
  const { add, known, lastAbsent, lastPresent } = lost[0] as Record<keyof Element, Operation>;
  const how = known === add ? 'was acknowledged' : `was returned by ${describe(known)}, which ended`;
  const values = lost.slice(0, MAX_LISTED).map((element) => element.add.input);
  const all = `; ${lost.length} values are lost: ${values.join(', ')}${lost.length > MAX_LISTED ? ', ...' : ''}`;
  const sentence =
    `${describe(lastAbsent)} lacks ${show(add.input)}, although ${describe(add)} ${how} at ${instantText(known.completedAt)}` +
    (lost.length > 1 ? all : '');
  const acknowledged = elements.filter((element) => element.add.outcome === 'ok');
  const count = acknowledged.filter(isLost).length;
  return violated('lost', sentence, [add, known, lastAbsent], {
    facts: { values, count: lost.length, wasRead: lastPresent !== undefined },
    ...(add.outcome === 'ok' ? { lost: { operation: add.id, count, acknowledged: acknowledged.length } } : {}),
  });
}

function checkLost(operations: readonly Operation[]): Finding {
  const elements = elementsOf(operations);
  const lost = elements.filter(isLost);
  if (lost.length > 0) return lostFinding(lost, elements);
  const finals = succeeded(operations, FINAL_READ).length;
  if (finals === 0) return unevaluated('no final read succeeded');
  const stable = elements.filter(isStable);
  if (stable.length === 0) return unevaluated('no value was added');
  const stale = stable.filter((element) => stableLatencyOf(element) > 0).length;
  return held(`${plural(stable.length, 'value')} in ${plural(finals, 'final read')}; ${stale} were stale for a time`);
}

function checkUnexpected(operations: readonly Operation[]): Finding {
  const adds = new Map(addsOf(operations).map((add) => [add.input, add]));
  const reads = readsOf(operations);
  for (const read of reads) {
    for (const value of valuesOf(read)) {
      const add = adds.get(value);
      if (add !== undefined && add.outcome !== 'fail' && add.invoked < read.completed) continue;
      const start = `${describe(read)} returned ${show(value)}`;
      const details = { facts: { value } };
      return add?.outcome === 'fail'
        ? violated('failed add', `${start}, although ${describe(add)} failed with ${add.error}`, [add, read], details)
        : violated('unexpected', `${start}, which no client had sent`, [read], details);
    }
  }
  return reads.length === 0 ? unevaluated('no read succeeded') : held(plural(reads.length, 'read'));
}

export const setChecks = (): Check[] => [
  historyCheck(
    'no value is lost',
    'every final read returns every value that was acknowledged or read before',
    (view) => checkLost(view.operations),
  ),
  historyCheck('no value is unexpected', 'reads return only values that a client may have added', (view) =>
    checkUnexpected(view.operations),
  ),
];

const QUANTILES = { min: 0, p50: 0.5, p95: 0.95, p99: 0.99, max: 1 };

export function setMetrics(operations: readonly Operation[]): Record<string, number | undefined> {
  const elements = elementsOf(operations);
  const latencies = elements.filter(isStable).map(stableLatencyOf);
  latencies.sort((a, b) => a - b);
  const metrics: Record<string, number | undefined> = {
    'stable values': latencies.length,
    'stale values': latencies.filter((latency) => latency > 0).length,
    'lost values': elements.filter(isLost).length,
  };
  for (const [name, q] of Object.entries(QUANTILES))
    metrics[`stable latency ${name}`] = latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * q))];
  return metrics;
}
