/** Random sampling without replacement. */
import type { RandomStream } from '../../sim/index.ts';

/**
 * Returns `wanted` distinct items in random order, or all items if there are no more than that. Uses one random number
 * per item, and none if there is only one item.
 */
export function sampleDistinct<T>(items: readonly T[], wanted: number, random: RandomStream): readonly T[] {
  if (items.length <= wanted) return random.shuffle(items);
  if (wanted === 2) {
    // Fast path for the most common case.
    const first = random.int(items.length);
    const second = random.int(items.length - 1);
    return [items[first] as T, items[second >= first ? second + 1 : second] as T];
  }
  const taken: number[] = [];
  return Array.from({ length: wanted }, () => {
    let at = random.int(items.length - taken.length);
    // Convert the index among the remaining items to an index among all items.
    for (const other of taken) if (at >= other) at++;
    taken.push(at);
    taken.sort((a, b) => a - b);
    return items[at] as T;
  });
}
