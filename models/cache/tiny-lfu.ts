/**
 * W-TinyLFU eviction (G. Einziger, R. Friedman, M. Manes, ACM TOS 2017), as in Caffeine. New keys enter a small LRU
 * window. A key that leaves the window is admitted to the main region only if it was recently accessed more often than
 * the key that it would evict. The main region is a segmented LRU, in which a second access protects a key. The hit
 * ratio is close to LFU's under fixed popularity, but old popularity fades.
 *
 * Not modelled: Caffeine's adaptive window size, and its random admission against hash flooding.
 */
import { checkOptions, numberWithin, checkFraction, type OptionFields } from '../../sim/index.ts';
import { countOnce, emptySketch, estimateOf, type FrequencySketch } from './frequency-sketch.ts';
import { append, moveToBack, noKeys, take, takeFront, type KeyOrder } from './key-order.ts';
import type { EvictionPolicy } from './policy.ts';

export interface TinyLfuOptions {
  /**
   * The fraction of the capacity used for the window, strictly between 0 and 1. The window holds at least one key.
   * @defaultValue `0.01`
   */
  readonly windowShare?: number;
  /**
   * The fraction of the main region that is protected, from 0 to 1.
   * @defaultValue `0.8`
   */
  readonly protectedShare?: number;
}

const TINY_LFU_OPTIONS: OptionFields<TinyLfuOptions> = { windowShare: true, protectedShare: true };

export interface TinyLfuState {
  window: KeyOrder;
  probation: KeyOrder;
  protected: KeyOrder;
  sketch: FrequencySketch;
  windowMost: number;
  protectedMost: number;
}

/**
 * Creates a W-TinyLFU eviction policy, which admits keys by their recent access frequency.
 * @throws ConfigError if an option is invalid.
 */
export function tinyLfu(options: TinyLfuOptions = {}): EvictionPolicy<TinyLfuState> {
  checkOptions(options, TINY_LFU_OPTIONS, 'tinyLfu');
  const { windowShare = 0.01, protectedShare = 0.8 } = options;
  numberWithin(windowShare, 'tinyLfu.windowShare', { above: 0, below: 1 }, 'a fraction');
  checkFraction(protectedShare, 'tinyLfu.protectedShare');
  return {
    name: 'w-tinylfu',
    init(capacity) {
      const windowMost = Math.max(1, Math.floor(capacity * windowShare));
      return {
        window: noKeys(),
        probation: noKeys(),
        protected: noKeys(),
        sketch: emptySketch(capacity),
        windowMost,
        protectedMost: Math.floor((capacity - windowMost) * protectedShare),
      };
    },
    touched(state, key) {
      countOnce(state.sketch, key);
      if (state.window.places.has(key)) moveToBack(state.window, key);
      else if (state.protected.places.has(key)) moveToBack(state.protected, key);
      else protect(state, key);
    },
    inserted(state, key) {
      countOnce(state.sketch, key);
      append(state.window, key);
      // The main region has room, because a full cache evicts before it inserts.
      if (state.window.places.size > state.windowMost) append(state.probation, takeFront(state.window) as string);
    },
    removed(state, key) {
      for (const part of [state.window, state.probation, state.protected]) take(part, key);
    },
    evict(state) {
      const { window, sketch, windowMost } = state;
      const main = state.probation.front === undefined ? state.protected : state.probation;
      const candidate = window.places.size < windowMost ? undefined : window.front;
      const victim = main.front;
      if (victim === undefined) return takeFront(window);
      if (candidate === undefined) return takeFront(main);
      if (estimateOf(sketch, candidate) <= estimateOf(sketch, victim)) return takeFront(window);
      take(window, candidate);
      append(state.probation, candidate);
      return takeFront(main);
    },
  };
}

function protect(state: TinyLfuState, key: string): void {
  take(state.probation, key);
  append(state.protected, key);
  if (state.protected.places.size > state.protectedMost) append(state.probation, takeFront(state.protected) as string);
}
