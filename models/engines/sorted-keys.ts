/** Binary search in a sorted list of keys. */

/** Returns the number of keys that are less than `key`, or less than or equal to it if `orEqual` is true. */
export function lowerBound(keys: readonly string[], key: string, orEqual = false): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const at = keys[middle] as string;
    if (at < key || (orEqual && at === key)) low = middle + 1;
    else high = middle;
  }
  return low;
}
