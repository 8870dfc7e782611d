/**
 * ARC, the adaptive replacement cache (N. Megiddo, D. Modha, FAST 2003). `t1` holds keys that were accessed once
 * recently, and `t2` keys that were accessed more often. The ghost lists `b1` and `b2` hold the keys evicted from each.
 * A hit in `b1` shows that `t1` is too small, and a hit in `b2` that `t2` is, so the target size of `t1` adapts. ARC is
 * scan-resistant and needs no tuning.
 *
 * The paper has no removals. Here, a cache that is not full after removals neither evicts nor adapts.
 */
import { append, moveToBack, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

export interface ArcState {
  t1: KeyOrder;
  t2: KeyOrder;
  b1: KeyOrder;
  b2: KeyOrder;
  /** The target size of `t1`, called p in the paper. */
  target: number;
  capacity: number;
}

const size = (order: KeyOrder): number => order.places.size;

/** Creates an ARC (adaptive replacement cache) eviction policy, which balances recency and frequency. */
export const arc = (): EvictionPolicy<ArcState> => ({
  name: 'arc',
  init: (capacity) => ({ t1: noKeys(), t2: noKeys(), b1: noKeys(), b2: noKeys(), target: 0, capacity }),
  touched(state, key) {
    if (state.t2.places.has(key)) {
      moveToBack(state.t2, key);
      return;
    }
    take(state.t1, key);
    append(state.t2, key);
  },
  inserted(state, key) {
    const { t1, t2, b1, b2, capacity } = state;
    const returns = b1.places.has(key) || b2.places.has(key);
    take(b1, key);
    take(b2, key);
    append(returns ? t2 : t1, key);
    // Case IV of the paper: keep at most c keys in `t1` and `b1`, and 2c keys in all four lists.
    while (size(t1) + size(b1) > capacity && size(b1) > 0) takeFront(b1);
    while (size(t1) + size(t2) + size(b1) + size(b2) > 2 * capacity && size(b2) > 0) takeFront(b2);
  },
  removed(state, key) {
    take(state.t1, key);
    take(state.t2, key);
  },
  evict(state, _random, incoming) {
    const { t1, t2, b1, b2, capacity } = state;
    const returnsToB2 = b2.places.has(incoming);
    if (b1.places.has(incoming)) state.target = Math.min(capacity, state.target + Math.max(1, size(b2) / size(b1)));
    else if (returnsToB2) state.target = Math.max(0, state.target - Math.max(1, size(b1) / size(b2)));
    const fromFirst =
      size(t1) > 0 && (size(t1) > state.target || (returnsToB2 && size(t1) === state.target) || size(t2) === 0);
    const key = takeFront(fromFirst ? t1 : t2);
    if (key !== undefined) append(fromFirst ? b1 : b2, key);
    return key;
  },
});
