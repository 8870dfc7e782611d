/** Binary search in a sorted list of keys. */
import { partitionPoint } from '../../sim/base/binary-search.ts';

/** Returns the number of keys that are less than `key`, or less than or equal to it if `orEqual` is true. */
export function lowerBound(keys: readonly string[], key: string, orEqual = false): number {
  return partitionPoint(keys, (other) => (orEqual ? other <= key : other < key));
}
