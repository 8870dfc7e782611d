/** Binary search in sorted lists. */

/** Returns the number of leading items that satisfy `isBefore`. No later item may satisfy it. */
export function partitionPoint<T>(items: ArrayLike<T>, isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export const countBelow = (ascending: ArrayLike<number>, limit: number): number =>
  partitionPoint(ascending, (value) => value < limit);

export const countAtMost = (ascending: ArrayLike<number>, limit: number): number =>
  partitionPoint(ascending, (value) => value <= limit);
