/**
 * Random eviction: every key is equally likely to be evicted. No order is maintained, so a hit costs nothing. Under the
 * independent reference model, its hit ratio equals FIFO's (E. Gelenbe, 1973), and no access pattern makes it miss
 * every time.
 */
import type { EvictionPolicy } from './policy.ts';

export interface RandomEvictionState {
  keys: string[];
  /** The index of each key in `keys`. */
  places: Map<string, number>;
}

/** Creates an eviction policy that evicts a key at random. */
export const randomEviction = (): EvictionPolicy<RandomEvictionState> => ({
  name: 'random',
  init: () => ({ keys: [], places: new Map() }),
  touched: () => {},
  inserted(state, key) {
    state.places.set(key, state.keys.length);
    state.keys.push(key);
  },
  removed: drop,
  evict(state, random) {
    if (state.keys.length === 0) return undefined;
    const key = state.keys[random.int(state.keys.length)] as string;
    drop(state, key);
    return key;
  },
});

/** Removes a key by moving the last key into its slot. */
function drop(state: RandomEvictionState, key: string): void {
  const place = state.places.get(key);
  if (place === undefined) return;
  const last = state.keys.pop() as string;
  state.places.delete(key);
  if (last === key) return;
  state.keys[place] = last;
  state.places.set(last, place);
}
