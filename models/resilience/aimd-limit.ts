/**
 * Additive increase, multiplicative decrease (AIMD), as in TCP (Chiu and Jain, 1989) and Netflix's concurrency-limits
 * (AIMDLimit). The limit grows by one after each success while at least half of it is in use. It is multiplied by
 * `backoff` after a call that fails or exceeds `timeout`. Several callers of one callee converge to equal shares.
 */
import { checkOptions, numberWithin, parseDuration, type OptionFields, type Duration } from '../../sim/index.ts';
import {
  ADAPTIVE_BOUNDS_OPTIONS,
  checkedBounds,
  type AdaptiveBounds,
  type ConcurrencyLimit,
} from './concurrency-limit.ts';

export interface AimdLimitOptions extends AdaptiveBounds {
  /**
   * The factor by which the limit decreases, at least 0.5 and less than 1.
   * @defaultValue `0.9`
   */
  readonly backoff?: number;
  /**
   * The latency above which a call counts as failed.
   * @defaultValue `'5s'`
   */
  readonly timeout?: Duration;
}

const AIMD_LIMIT_OPTIONS: OptionFields<AimdLimitOptions> = { ...ADAPTIVE_BOUNDS_OPTIONS, backoff: true, timeout: true };

/**
 * Creates an adaptive concurrency limit for a bulkhead that uses additive increase and multiplicative decrease (AIMD).
 * @throws ConfigError if an option is invalid.
 */
export function aimdLimit(options: AimdLimitOptions = {}): ConcurrencyLimit<{ limit: number }> {
  checkOptions(options, AIMD_LIMIT_OPTIONS, 'limit');
  const { initial, min, max } = checkedBounds(options);
  const { backoff = 0.9 } = options;
  numberWithin(backoff, 'limit.backoff', { min: 0.5, below: 1 }, 'a factor');
  const timeout = parseDuration(options.timeout ?? '5s', 'limit.timeout');
  return {
    name: 'aimd',
    init: () => ({ limit: initial }),
    current: ({ limit }) => Math.floor(limit),
    ended(state, { ok, latency }, inFlight) {
      if (!ok || latency > timeout) state.limit = Math.max(min, state.limit * backoff);
      else if (inFlight * 2 >= state.limit) state.limit = Math.min(max, state.limit + 1);
    },
  };
}
