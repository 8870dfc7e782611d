/**
 * A concurrency limit based on latency alone: Gradient2 from Netflix's concurrency-limits. If a call takes longer than
 * the long-term mean times a tolerance, calls must be queueing, and the limit shrinks by that gradient. Otherwise it
 * grows by an allowed queue size. It therefore reacts to overload before calls fail.
 *
 *     limit' = (1 − smoothing) · limit + smoothing · (limit · max(½, min(1, tolerance · long / short)) + queue)
 */
import { checkOptions, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import {
  ADAPTIVE_BOUNDS_OPTIONS,
  checkedBounds,
  type AdaptiveBounds,
  type ConcurrencyLimit,
} from './concurrency-limit.ts';

export interface GradientLimitOptions extends AdaptiveBounds {
  /**
   * The factor by which latency may exceed the long-term mean before the limit shrinks, at least 1.
   * @defaultValue `1.5`
   */
  readonly tolerance?: number;
  /**
   * The number of calls that may queue at the callee, at least 1.
   * @defaultValue `4`
   */
  readonly queue?: number;
  /**
   * The weight of each update to the limit, greater than 0 and at most 1.
   * @defaultValue `0.2`
   */
  readonly smoothing?: number;
  /**
   * The number of calls that the long-term mean covers, at least 1.
   * @defaultValue `600`
   */
  readonly longWindow?: number;
}

const GRADIENT_LIMIT_OPTIONS: OptionFields<GradientLimitOptions> = {
  ...ADAPTIVE_BOUNDS_OPTIONS,
  tolerance: true,
  queue: true,
  smoothing: true,
  longWindow: true,
};

export interface GradientLimitState {
  limit: number;
  /** The mean latency in µs: a simple average of the first calls, then exponentially weighted. */
  long: number;
  seen: number;
}

const WARM_UP = 10;

/**
 * Creates an adaptive concurrency limit for a bulkhead that shrinks when latency rises (Netflix's Gradient2).
 * @throws ConfigError if an option is invalid.
 */
export function gradientLimit(options: GradientLimitOptions = {}): ConcurrencyLimit<GradientLimitState> {
  checkOptions(options, GRADIENT_LIMIT_OPTIONS, 'limit');
  const { initial, min, max } = checkedBounds(options);
  const { tolerance = 1.5, queue = 4, smoothing = 0.2, longWindow = 600 } = options;
  numberWithin(tolerance, 'limit.tolerance', { min: 1, max: Infinity }, 'a factor');
  numberWithin(smoothing, 'limit.smoothing', { above: 0, max: 1 }, 'a weight');
  wholeNumber(queue, 'limit.queue', { max: Infinity });
  const weight = 2 / (wholeNumber(longWindow, 'limit.longWindow', { max: Infinity }) + 1);
  return {
    name: 'gradient',
    init: () => ({ limit: initial, long: 0, seen: 0 }),
    current: ({ limit }) => Math.floor(limit),
    ended(state, { ok, latency }, inFlight) {
      // The latency of a failure shows how long the caller waited, not how long the work takes.
      if (!ok || latency === 0) return;
      state.seen++;
      state.long += (latency - state.long) * (state.seen <= WARM_UP ? 1 / state.seen : weight);
      // Latency has dropped after a period of queueing, so let the mean recover faster.
      if (state.long > 2 * latency) state.long *= 0.95;
      if (inFlight < state.limit / 2) return;
      const gradient = Math.max(0.5, Math.min(1, (tolerance * state.long) / latency));
      const next = state.limit * gradient + queue;
      state.limit = Math.max(min, Math.min(max, state.limit + smoothing * (next - state.limit)));
    },
  };
}
