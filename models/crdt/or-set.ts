/**
 * Optimised OR-set (observed-remove set) without tombstones. A removal cancels only the additions that it has seen, so
 * a concurrent addition wins (Bieniusa et al., "An optimized conflict-free replicated set", INRIA RR-8083, 2012, figure
 * 3).
 *
 * Each addition is identified by a dot, (replica, number). A state holds each element's latest dot per replica, and a
 * version vector of all dots seen. If only one of two states has a dot, the other state has either removed it (and so
 * has seen it) or not yet received it. A merge needs nothing more, so removed elements leave no trace.
 */
import { canonicalJson, byName } from '../../sim/index.ts';
import { joined, knows, type VersionVector } from '../versioning/version-vector.ts';
import type { Crdt } from './crdt.ts';

/** An element of an OR-set and the additions that keep it in the set. */
export interface OrSetEntry<T> {
  readonly element: T;
  /** The number of each replica's latest addition of this element. */
  readonly dots: VersionVector;
}

export interface OrSetState<T> {
  /** The entries, keyed by the element's canonical JSON. */
  readonly entries: Readonly<Record<string, OrSetEntry<T>>>;
  /** All dots seen so far, including removed ones. */
  readonly seen: VersionVector;
}

/** An update to an OR-set, which adds or removes one element. */
export type SetChange<T> = { readonly f: 'add'; readonly value: T } | { readonly f: 'remove'; readonly value: T };

/** Merges two sets of dots for one element, dropping those that either side has removed. */
function survivingDots(mine: VersionVector, yours: VersionVector, a: VersionVector, b: VersionVector): VersionVector {
  const kept: Record<string, number> = byName();
  for (const replica of Object.keys(mine)) {
    const dot = mine[replica] as number;
    if (yours[replica] === dot || !knows(b, replica, dot)) kept[replica] = dot;
  }
  for (const replica of Object.keys(yours)) {
    const dot = yours[replica] as number;
    if (!knows(a, replica, dot)) kept[replica] = Math.max(kept[replica] ?? 0, dot);
  }
  return kept;
}

const NO_DOTS: VersionVector = Object.freeze({});

/**
 * Creates an OR-set (observed-remove set), a CRDT set in which an addition wins over a concurrent removal. Elements
 * must be plain data. They are compared and sorted by their canonical JSON.
 */
export const orSet = <T>(): Crdt<OrSetState<T>, SetChange<T>, readonly T[]> => ({
  name: 'OR-set',
  empty: () => ({ entries: byName(), seen: byName() }),
  apply({ entries, seen }, { f, value }, { replica }) {
    const name = canonicalJson(value);
    const changed = byName({ ...entries });
    if (f === 'remove') {
      delete changed[name];
      return { entries: changed, seen };
    }
    const number = (seen[replica] ?? 0) + 1;
    changed[name] = { element: value, dots: byName({ ...entries[name]?.dots, [replica]: number }) };
    return { entries: changed, seen: byName({ ...seen, [replica]: number }) };
  },
  merge(a, b) {
    const entries: Record<string, OrSetEntry<T>> = byName();
    for (const name of new Set([...Object.keys(a.entries), ...Object.keys(b.entries)])) {
      const mine = a.entries[name];
      const yours = b.entries[name];
      const dots = survivingDots(mine?.dots ?? NO_DOTS, yours?.dots ?? NO_DOTS, a.seen, b.seen);
      const { element } = (mine ?? yours) as OrSetEntry<T>;
      if (Object.keys(dots).length > 0) entries[name] = { element, dots };
    }
    return { entries, seen: joined(a.seen, b.seen) };
  },
  value: ({ entries }) =>
    Object.keys(entries)
      .toSorted()
      .map((name) => (entries[name] as OrSetEntry<T>).element),
});
