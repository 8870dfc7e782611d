/** Adds nested records of counts, and merges lists. The results do not depend on the order of their parts. */
import { byName } from '../../base/by-name.ts';

/** Named counts. */
export type Counts<K extends string> = Readonly<Record<K, number>>;

export interface CountTree {
  [key: string]: CountTree | number;
}

/** Adds `part` to `total`, leaf by leaf. The cost depends only on `part`. `total` must have no prototype. */
export function addCounts(total: CountTree, part: object): void {
  for (const key of Object.keys(part)) {
    const value = (part as CountTree)[key];
    if (typeof value === 'number') total[key] = ((total[key] as number | undefined) ?? 0) + value;
    else if (value !== undefined) addCounts((total[key] ??= byName()) as CountTree, value);
  }
}

/** Returns a copy with sorted keys, which does not depend on the order of the additions. */
export function sortedCounts(counts: CountTree): CountTree {
  const copy: CountTree = byName();
  for (const key of Object.keys(counts).sort()) {
    const value = counts[key] as CountTree | number;
    copy[key] = typeof value === 'number' ? value : sortedCounts(value);
  }
  return copy;
}

/** Merges the items that have the same key, and sorts the results by it. */
export const mergeBy = <T>(all: readonly T[], keyOf: (one: T) => string, merge: (a: T, b: T) => T): T[] =>
  [...Map.groupBy(all, keyOf)].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, same]) => same.reduce(merge));
