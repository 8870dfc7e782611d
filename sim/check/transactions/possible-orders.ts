/**
 * Enumerates the version orders of registers whose order no read reveals.
 *
 * A level holds if some version order shows no anomaly that it forbids, and is violated if none does (Adya, 1999,
 * §3.1.2: a history is a set of events and *a* version order). The writers' completion order is tried first, because it
 * is correct in most stores. Then, if there are few, all orders are tried that agree with the versions that
 * transactions read before overwriting them.
 */
import { appendTo } from '../../base/collections.ts';
import type { KeyHistory } from './key-history.ts';
import type { Observations } from './observations.ts';
import { nameOfValue, type Transaction } from './transaction.ts';

/** One possible version order: the values of each key, in order. */
export type PossibleOrder = ReadonlyMap<string, readonly unknown[]>;

/** The maximum number of transactions to process in all trials together. */
const MAX_WORK = 20_000;

interface Versions {
  readonly name: string;
  /** The writers whose versions must be ordered, in completion order. */
  readonly writers: readonly number[];
  /** For each writer, the values that it wrote, in order. */
  readonly values: ReadonlyMap<number, readonly unknown[]>;
  /** For each writer, the writer of the version that it read and then overwrote. */
  readonly after: ReadonlyMap<number, number>;
}

export interface PossibleOrders {
  /** The possible orders, generated lazily. The first is the completion order. */
  readonly orders: Iterable<PossibleOrder>;
  /** The maximum number of orders to try. If `orders` ends earlier, the enumeration was exhaustive. */
  readonly trials: number;
}

/**
 * Returns the possible version orders of the keys in `unordered`. The model must not have supplied an order for any of
 * them.
 */
export function possibleOrders(observations: Observations, unordered: readonly string[]): PossibleOrders {
  const keys = unordered.map((name) => versionsOf(observations.keys.get(name) as KeyHistory, observations));
  const trials = Math.max(2, Math.floor(MAX_WORK / Math.max(1, observations.transactions.length)));
  return { orders: keys.some(isCircular) ? [] : combined(keys, 0), trials };
}

/**
 * Returns whether some writers overwrote each other's versions. Then no order exists, which the enumeration would take
 * factorial time to find out.
 */
function isCircular({ writers, after }: Versions): boolean {
  const reachedFrom = new Map<number, number>();
  return writers.some((start) => {
    let writer: number | undefined = start;
    for (; writer !== undefined && !reachedFrom.has(writer); writer = after.get(writer)) reachedFrom.set(writer, start);
    return writer !== undefined && reachedFrom.get(writer) === start;
  });
}

function versionsOf(key: KeyHistory, { transactions, committed }: Observations): Versions {
  const values = new Map<number, unknown[]>();
  for (const { index, micros } of transactions) {
    if (committed[index] !== 1) continue;
    for (const micro of micros) {
      if (micro[0] !== 'w' || String(micro[1]) !== key.name) continue;
      appendTo(values, index, micro[2]);
    }
  }
  const end = (index: number): number => (transactions[index] as Transaction).op.completed;
  const writers = [...values.keys()].sort((a, b) => end(a) - end(b) || a - b);
  const after = new Map<number, number>();
  for (const [index, value] of key.overwrote) {
    const writer = value === undefined ? undefined : key.writers.get(nameOfValue(value));
    if (writer !== undefined && writer !== index) after.set(index, writer);
  }
  return { name: key.name, writers, values, after };
}

function* combined(keys: readonly Versions[], at: number): Generator<PossibleOrder> {
  const key = keys[at];
  if (key === undefined) {
    yield new Map();
    return;
  }
  for (const order of extensions(key, [], new Set())) {
    const values = order.flatMap((writer) => key.values.get(writer) ?? []);
    for (const rest of combined(keys, at + 1)) yield new Map([[key.name, values], ...rest]);
  }
}

/** Yields every order of the writers in which each follows the writer whose version it overwrote. */
function* extensions(
  key: Versions,
  chosen: readonly number[],
  taken: ReadonlySet<number>,
): Generator<readonly number[]> {
  if (chosen.length === key.writers.length) yield chosen;
  for (const writer of key.writers) {
    const before = key.after.get(writer);
    const mustWait = before !== undefined && key.values.has(before) && !taken.has(before);
    if (taken.has(writer) || mustWait) continue;
    yield* extensions(key, [...chosen, writer], new Set([...taken, writer]));
  }
}
