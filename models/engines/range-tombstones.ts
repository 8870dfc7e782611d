/**
 * Range tombstones: one record deletes a key range, however many rows it has (RocksDB's `DeleteRange`).
 *
 * The memtable drops its own rows in the range immediately, so the rows of a table are always newer than its range
 * tombstones. A range tombstone hides rows of older tables until it has been merged with the oldest table.
 */
import type { RowRange } from './engine.ts';

/** A deleted range from `from` (inclusive) to `before` (exclusive). Null means no upper bound. */
export type RemovedRange = readonly [from: string, before: string | null];

export const removedRange = ({ from = '', before }: RowRange): RemovedRange => [from, before ?? null];

const has = ([from, before]: RemovedRange, key: string): boolean => key >= from && (before === null || key < before);

/** Returns whether any of the ranges contains the key. */
export const isRemoved = (ranges: readonly RemovedRange[] | undefined, key: string): boolean =>
  ranges !== undefined && ranges.some((range) => has(range, key));

/** Adds ranges to a list, and drops any range that another one contains. */
export function joined(
  ranges: readonly RemovedRange[],
  more: readonly RemovedRange[] | undefined = [],
): readonly RemovedRange[] {
  return more.reduce<readonly RemovedRange[]>((all, range) => {
    if (all.some((other) => isInside(range, other))) return all;
    return [...all.filter((other) => !isInside(other, range)), range];
  }, ranges);
}

const isInside = ([from, before]: RemovedRange, [otherFrom, otherBefore]: RemovedRange): boolean =>
  from >= otherFrom && (otherBefore === null || (before !== null && before <= otherBefore));
