/**
 * CLOCK, or second-chance eviction (F. Corbató, 1968). It works like FIFO, but skips a key once if it was accessed
 * since the hand last passed it. The hit ratio is close to LRU's, and a hit only sets a bit. Eviction takes amortised
 * constant time, because it skips only the bits that hits have set.
 */
import { append, moveToBack, noKeys, take, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

export interface ClockState {
  /** The keys in clock order. The hand points at the front. */
  circle: KeyOrder;
  marked: Set<string>;
}

/** Creates a CLOCK (second-chance) eviction policy, which approximates LRU cheaply. */
export const clock = (): EvictionPolicy<ClockState> => ({
  name: 'clock',
  init: () => ({ circle: noKeys(), marked: new Set() }),
  touched: (state, key) => void state.marked.add(key),
  inserted: (state, key) => append(state.circle, key),
  removed(state, key) {
    take(state.circle, key);
    state.marked.delete(key);
  },
  evict(state) {
    while (state.circle.front !== undefined && state.marked.delete(state.circle.front))
      moveToBack(state.circle, state.circle.front);
    const key = state.circle.front;
    if (key !== undefined) take(state.circle, key);
    return key;
  },
});
