/**
 * SIEVE eviction (Y. Zhang et al., NSDI 2024). It works like CLOCK, but the keys that the hand skips stay in place, and
 * new keys enter at the young end, away from the hand. Keys that are accessed only once are evicted quickly, and
 * survivors are not moved. Eviction takes amortised constant time, because it skips only the bits that hits have set.
 */
import { after, append, noKeys, take, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

export interface SieveState {
  /** The keys, oldest first. */
  line: KeyOrder;
  marked: Set<string>;
  /** The next key to examine, or undefined to start at the oldest. */
  hand: string | undefined;
}

function leave(state: SieveState, key: string): void {
  if (state.hand === key) state.hand = after(state.line, key);
  take(state.line, key);
  state.marked.delete(key);
}

/** Creates a SIEVE eviction policy, which quickly evicts keys that are accessed only once. */
export const sieve = (): EvictionPolicy<SieveState> => ({
  name: 'sieve',
  init: () => ({ line: noKeys(), marked: new Set(), hand: undefined }),
  touched: (state, key) => void state.marked.add(key),
  inserted: (state, key) => append(state.line, key),
  removed: leave,
  evict(state) {
    let key = state.hand ?? state.line.front;
    while (key !== undefined && state.marked.delete(key)) key = after(state.line, key) ?? state.line.front;
    if (key === undefined) return undefined;
    state.hand = key;
    leave(state, key);
    return key;
  },
});
