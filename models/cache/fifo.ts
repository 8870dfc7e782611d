import { append, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

/**
 * Creates a FIFO eviction policy, which evicts the oldest key regardless of accesses. A hit changes nothing, so real
 * implementations are cheap to share between threads. Under the independent reference model, its hit ratio equals that
 * of random eviction (E. Gelenbe, 1973). It is not a stack algorithm: a larger cache can miss more often (Belady's
 * anomaly).
 */
export const fifo = (): EvictionPolicy<KeyOrder> => ({
  name: 'fifo',
  init: noKeys,
  touched: () => {},
  inserted: append,
  removed: take,
  evict: takeFront,
});
