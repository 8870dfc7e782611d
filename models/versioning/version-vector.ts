/**
 * Version vectors, which count the known updates of each replica (Parker et al., "Detection of mutual inconsistency in
 * distributed systems", IEEE TSE 9(3), 1983). A missing entry counts as 0. No function modifies its arguments.
 */
import { byName } from '../../sim/index.ts';
import { orderOf, type Order } from './versioning.ts';

/** A version vector: the number of known updates from each replica. */
export type VersionVector = Readonly<Record<string, number>>;

/** Returns whether `vector` includes update number `counter` of `replica`. */
export const knows = (vector: VersionVector, replica: string, counter: number): boolean =>
  (vector[replica] ?? 0) >= counter;

/** Returns whether `a` includes every update in `b`. */
export function includes(a: VersionVector, b: VersionVector): boolean {
  for (const replica of Object.keys(b)) if (!knows(a, replica, b[replica] as number)) return false;
  return true;
}

/** Returns the causal order of two version vectors. */
export const compareVectors = (a: VersionVector, b: VersionVector): Order =>
  a === b ? 'equal' : orderOf(includes(a, b), includes(b, a));

/** Merges two version vectors by taking the maximum of each entry (the least upper bound). */
export function joined(a: VersionVector, b: VersionVector): VersionVector {
  const both: Record<string, number> = byName({ ...a });
  for (const replica of Object.keys(b)) both[replica] = Math.max(both[replica] ?? 0, b[replica] as number);
  return both;
}

/** Returns a version vector in which the entry for `replica` is increased by `by`. */
export const advanced = (vector: VersionVector, replica: string, by = 1): VersionVector => ({
  ...vector,
  [replica]: (vector[replica] ?? 0) + by,
});
