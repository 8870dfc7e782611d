import { append, moveToBack, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

/**
 * Creates an LRU eviction policy, which evicts the least recently used key. It suits skewed popularity and changing
 * working sets, but a scan larger than the cache flushes it. It is a stack algorithm (Mattson et al., 1970): a larger
 * cache never misses more often. Under the independent reference model, its hit ratio follows Che's approximation (H.
 * Che, Y. Tung, Z. Wang, 2002).
 */
export const lru = (): EvictionPolicy<KeyOrder> => ({
  name: 'lru',
  init: noKeys,
  touched: moveToBack,
  inserted: append,
  removed: take,
  evict: takeFront,
});
