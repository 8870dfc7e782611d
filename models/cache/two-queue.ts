/**
 * 2Q eviction (T. Johnson, D. Shasha, VLDB 1994, full version). A new key enters a short FIFO queue, `A1in`. The ghost
 * queue `A1out` remembers the keys evicted from it. A key is promoted to the LRU queue, `Am`, only if it is accessed
 * again while in `A1out`. A scan therefore passes through `A1in` without disturbing `Am`, which LRU cannot guarantee.
 */
import { checkOptions, numberWithin, checkFraction, type OptionFields } from '../../sim/index.ts';
import { append, moveToBack, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

export interface TwoQueueOptions {
  /**
   * The fraction of the capacity for keys that were accessed once (`A1in`), from 0 to 1.
   * @defaultValue `0.25`, as the paper recommends.
   */
  readonly inShare?: number;
  /**
   * The size of the ghost queue (`A1out`) as a fraction of the capacity, at least 0.
   * @defaultValue `0.5`
   */
  readonly outShare?: number;
}

const TWO_QUEUE_OPTIONS: OptionFields<TwoQueueOptions> = { inShare: true, outShare: true };

export interface TwoQueueState {
  a1in: KeyOrder;
  a1out: KeyOrder;
  am: KeyOrder;
  inMost: number;
  outMost: number;
}

/**
 * Creates a scan-resistant 2Q eviction policy.
 * @throws ConfigError if an option is invalid.
 */
export function twoQueue(options: TwoQueueOptions = {}): EvictionPolicy<TwoQueueState> {
  checkOptions(options, TWO_QUEUE_OPTIONS, 'twoQueue');
  const { inShare = 0.25, outShare = 0.5 } = options;
  checkFraction(inShare, 'twoQueue.inShare');
  numberWithin(outShare, 'twoQueue.outShare', { min: 0 }, 'a fraction');
  return {
    name: '2q',
    init: (capacity) => ({
      a1in: noKeys(),
      a1out: noKeys(),
      am: noKeys(),
      inMost: Math.max(1, Math.floor(capacity * inShare)),
      outMost: Math.floor(capacity * outShare),
    }),
    touched: (state, key) => moveToBack(state.am, key),
    inserted(state, key) {
      const returns = state.a1out.places.has(key);
      take(state.a1out, key);
      append(returns ? state.am : state.a1in, key);
    },
    removed(state, key) {
      take(state.a1in, key);
      take(state.am, key);
    },
    evict(state) {
      const { a1in, a1out, am, inMost, outMost } = state;
      if (a1in.places.size <= inMost && am.places.size > 0) return takeFront(am);
      const key = takeFront(a1in);
      if (key !== undefined && outMost > 0) {
        if (a1out.places.size >= outMost) takeFront(a1out);
        append(a1out, key);
      }
      return key;
    },
  };
}
