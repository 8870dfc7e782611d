/** Random sampling without replacement. */
import type { RandomStream } from '../../sim/index.ts';
import { phaseOf } from '../client/routing.ts';
import type { BackendView } from './policy.ts';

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

const haveEqualWeights = (backends: readonly BackendView[]): boolean =>
  backends.every(({ weight }) => weight === backends[0]?.weight);

/** Samples one backend in proportion to the weights. */
export function pickByWeight(backends: readonly BackendView[], random: RandomStream): BackendView {
  if (haveEqualWeights(backends)) return random.pick(backends);
  return backendAt(backends, random.next());
}

/** Returns the backend whose share of the total weight contains a fraction. */
function backendAt(backends: readonly BackendView[], fraction: number): BackendView {
  let left = fraction * backends.reduce((sum, { weight }) => sum + weight, 0);
  return backends.find(({ weight }) => (left -= weight) < 0) ?? (backends[0] as BackendView);
}

/** The position in the total weight of the previous first choice, as a fraction. */
export interface WeightCursor {
  position?: number;
}

/**
 * Like `sampleDistinct`, but samples each backend in proportion to the weights of those that remain. The first choice
 * advances by the golden ratio from a random start, so that even a few requests get their shares.
 */
export function sampleByWeight(
  backends: readonly BackendView[],
  wanted: number,
  random: RandomStream,
  cursor: WeightCursor,
): readonly BackendView[] {
  if (haveEqualWeights(backends)) return sampleDistinct(backends, wanted, random);
  const position = ((cursor.position ?? random.next()) + phaseOf(1)) % 1;
  cursor.position = position;
  const remaining = [...backends];
  return Array.from({ length: Math.min(wanted, backends.length) }, (_, i) => {
    const chosen = i === 0 ? backendAt(backends, position) : pickByWeight(remaining, random);
    remaining.splice(remaining.indexOf(chosen), 1);
    return chosen;
  });
}
