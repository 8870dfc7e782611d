/**
 * LFU (least frequently used) eviction. Ties evict the key that has had its count the longest. LFU is optimal for
 * independent references with fixed popularity, but keeps formerly popular keys far too long.
 *
 * By default, counts cover only the time in the cache ("in-cache LFU"). With `counts: 'for-ever'` they cover all time
 * ("perfect LFU", L. Breslau et al., INFOCOM 1999). This needs memory for every key ever accessed. An insertion then
 * takes one step for each lower count in the cache, and there are few of those because missing keys are unpopular.
 */
import { checkOptions, oneOf, type OptionFields } from '../../sim/index.ts';
import { enter, noFrequencies, raise, remove, takeLowest, type FrequencyList } from './frequency-list.ts';
import type { EvictionPolicy } from './policy.ts';

export interface LfuOptions {
  /**
   * Whether a key's count is discarded on eviction (`while-cached`) or kept (`for-ever`).
   * @defaultValue `'while-cached'`
   */
  readonly counts?: 'while-cached' | 'for-ever';
}

const LFU_OPTIONS: OptionFields<LfuOptions> = { counts: true };

export interface LfuState {
  cached: FrequencyList;
  /** The counts of keys that are no longer cached. */
  gone: Map<string, number>;
}

/**
 * Creates an LFU eviction policy, which evicts the least frequently used key.
 * @throws ConfigError if an option is invalid.
 */
export function lfu(options: LfuOptions = {}): EvictionPolicy<LfuState> {
  checkOptions(options, LFU_OPTIONS, 'lfu');
  const { counts = 'while-cached' } = options;
  oneOf(counts, ['while-cached', 'for-ever'], 'lfu.counts');
  const remembers = counts === 'for-ever';
  const left = (state: LfuState, key: string, frequency: number): void => {
    if (remembers) state.gone.set(key, frequency);
  };
  return {
    name: remembers ? 'perfect-lfu' : 'lfu',
    init: () => ({ cached: noFrequencies(), gone: new Map() }),
    touched: (state, key) => raise(state.cached, key),
    inserted(state, key) {
      enter(state.cached, key, (state.gone.get(key) ?? 0) + 1);
      state.gone.delete(key);
    },
    removed: (state, key) => left(state, key, remove(state.cached, key)),
    evict(state) {
      const frequency = state.cached.lowest;
      const key = takeLowest(state.cached);
      if (key !== undefined) left(state, key, frequency);
      return key;
    },
  };
}
