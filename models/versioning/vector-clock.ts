/**
 * Vector clocks (Fidge, 1988; Mattern, 1989) in Dynamo's form (DeCandia et al., SOSP 2007, section 4.4): a list of
 * (node, counter) pairs. A clock descends from another if none of its counters is smaller. If neither descends from the
 * other, the versions are concurrent.
 *
 * Each pair records when its node last updated it. When a clock exceeds a threshold, such as 10 pairs, Dynamo removes
 * the oldest. The paper mentions the cost in one sentence, and a test here shows it: a descendant may look concurrent
 * (harmless, since the client merges again), and a concurrent version may look like an ancestor and be dropped.
 */
import { byName } from '../../sim/index.ts';
import { compareVectors, type VersionVector } from './version-vector.ts';
import type { Order } from './versioning.ts';

/** One node's entry in a vector clock. */
export interface ClockEntry {
  readonly node: string;
  /** The number of updates that the node has made, at least 1. */
  readonly counter: number;
  /** The time of the node's last update, in microseconds on its wall clock. */
  readonly at: number;
}

/** A vector clock, with its entries sorted by node name. */
export type VectorClock = readonly ClockEntry[];

/** The maximum number of entries in a vector clock in Dynamo. */
export const TRUNCATION_THRESHOLD = 10;

const byNode = (a: ClockEntry, b: ClockEntry): number => (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);

/** Returns a node's counter in a vector clock, or 0 if it has no entry. */
export const counterOf = (clock: VectorClock, node: string): number =>
  clock.find((entry) => entry.node === node)?.counter ?? 0;

/**
 * Returns the vector clock after an update by `node` at time `at`. The node's counter is incremented, unless `counter`
 * gives its new value.
 */
export function increment(
  clock: VectorClock,
  node: string,
  at: number,
  counter = counterOf(clock, node) + 1,
): VectorClock {
  return [...clock.filter((entry) => entry.node !== node), { node, counter, at }].toSorted(byNode);
}

/** Merges two vector clocks into the smallest clock that descends from both. */
export function mergeClocks(a: VectorClock, b: VectorClock): VectorClock {
  const entries = new Map(a.map((entry) => [entry.node, entry]));
  for (const entry of b) {
    const known = entries.get(entry.node);
    if (known === undefined || isNewer(entry, known)) entries.set(entry.node, entry);
  }
  return [...entries.values()].toSorted(byNode);
}

const isNewer = (a: ClockEntry, b: ClockEntry): boolean =>
  a.counter > b.counter || (a.counter === b.counter && a.at > b.at);

/** Converts a vector clock to a version vector by dropping the times. */
const vectorOf = (clock: VectorClock): VersionVector =>
  byName(Object.fromEntries(clock.map(({ node, counter }) => [node, counter])));

/** Returns whether vector clock `a` is before, after, equal to or concurrent with `b`. */
export const compareClocks = (a: VectorClock, b: VectorClock): Order => compareVectors(vectorOf(a), vectorOf(b));

/** Truncates a vector clock to `limit` entries by dropping the least recently updated ones. */
export function truncated(clock: VectorClock, limit: number): VectorClock {
  if (clock.length <= limit) return clock;
  const kept = clock.toSorted((a, b) => b.at - a.at || byNode(a, b)).slice(0, limit);
  return kept.toSorted(byNode);
}
