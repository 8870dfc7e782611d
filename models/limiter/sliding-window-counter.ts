/**
 * The sliding window counter algorithm, which approximates a sliding window with two fixed ones and needs two numbers
 * per key. It assumes that the previous window's requests were evenly spread: estimate = previous · (window − elapsed)
 * / window + current. Cloudflare found that this wrongly allowed or limited 0.003% of 400 million requests ("How we
 * built rate limiting capable of scaling to millions of domains", 2017).
 *
 * Real traffic is uneven, so the guarantee is weaker than a log's. Any interval t ≤ `window` has at most limit · (1 + t
 * / window) requests, which is 2 · limit − 1 for a whole window. Longer intervals obey a token bucket with that burst
 * and rate. A burst across a boundary gets the limit once, not twice.
 *
 * The comparison is exact, in µs × requests. `rounding: 'down'` truncates the estimate first, which adds 1 to each
 * bound (A. Xu, "System Design Interview", 2020: 3 + 5 · 0.7 = 6.5 admits a seventh request).
 */
import { NEVER, checkOptions, oneOf, type OptionFields, type Micros } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';
import { WINDOW_OPTIONS, readWindow, type WindowOptions } from './window-options.ts';

/** The options of `slidingWindowCounter`. The estimate is exact while `limit` times `window` is below 2^53 µs. */
export interface SlidingWindowCounterOptions extends WindowOptions {
  /**
   * Whether the estimate is used exactly (`none`) or rounded down (`down`).
   * @defaultValue `'none'`
   */
  readonly rounding?: 'none' | 'down';
}

const SLIDING_WINDOW_COUNTER_OPTIONS: OptionFields<SlidingWindowCounterOptions> = { ...WINDOW_OPTIONS, rounding: true };

export interface SlidingWindowCounterState {
  /** The number of the window that `current` belongs to. */
  window: number;
  previous: number;
  current: number;
}

/**
 * Estimates the requests in the last `window`, at `elapsed` into the current fixed window. For example, 3 + 5 · 0.7 =
 * 6.5.
 */
export const slidingWindowEstimate = (previous: number, current: number, elapsed: Micros, window: Micros): number =>
  (previous * (window - elapsed) + current * window) / window;

/**
 * Creates a sliding window counter policy for a rate limiter.
 * @throws ConfigError if an option is invalid.
 */
export function slidingWindowCounter(options: SlidingWindowCounterOptions): LimiterPolicy<SlidingWindowCounterState> {
  checkOptions(options, SLIDING_WINDOW_COUNTER_OPTIONS, 'slidingWindowCounter');
  const { limit, window } = readWindow(options, 'slidingWindowCounter');
  const down = oneOf(options.rounding ?? 'none', ['none', 'down'], 'slidingWindowCounter.rounding') === 'down';
  /**
   * Returns the maximum of previous · (window − elapsed) that is allowed when the current count is `spare` below the
   * limit.
   */
  const capacity = (spare: number): number => (down ? (spare + 1) * window - 1 : spare * window);

  const at = (state: SlidingWindowCounterState, now: Micros): SlidingWindowCounterState => {
    const number = Math.floor(now / window);
    const { previous, current } = state;
    if (number === state.window) return { window: number, previous, current };
    return { window: number, previous: number === state.window + 1 ? current : 0, current: 0 };
  };
  const remaining = ({ previous, current }: SlidingWindowCounterState, elapsed: Micros): number => {
    const carried = (previous * (window - elapsed)) / window;
    return Math.max(0, limit - current - (down ? Math.floor(carried) : Math.ceil(carried)));
  };
  const resetAfter = ({ previous, current }: SlidingWindowCounterState, elapsed: Micros): Micros =>
    current > 0 ? 2 * window - elapsed : previous > 0 ? window - elapsed : 0;

  /** Without new requests the estimate only falls: `previous` fades in this window, and `current` in the next. */
  const retryAfter = (seen: SlidingWindowCounterState, elapsed: Micros, cost: number): Micros => {
    if (cost > limit) return NEVER;
    const { previous, current } = seen;
    const spare = limit - current - cost;
    if (spare >= 0) {
      const enough = window - Math.floor(capacity(spare) / previous);
      if (enough < window) return enough - elapsed;
    }
    const next = current === 0 ? 0 : Math.max(0, window - Math.floor(capacity(limit - cost) / current));
    return window - elapsed + next;
  };

  return {
    name: 'sliding-window-counter',
    limit,
    ratePerSecond: (limit * 1e6) / window,
    memory: 2 * window,
    init: (now) => ({ window: Math.floor(now / window), previous: 0, current: 0 }),
    admit(state, now, cost) {
      const seen = at(state, now);
      const elapsed = now - seen.window * window;
      const admitted = seen.previous * (window - elapsed) <= capacity(limit - seen.current - cost);
      if (admitted) {
        seen.current += cost;
        Object.assign(state, seen);
      }
      return {
        admitted,
        remaining: remaining(seen, elapsed),
        retryAfter: admitted ? 0 : retryAfter(seen, elapsed, cost),
        delay: 0,
        resetAfter: resetAfter(seen, elapsed),
      };
    },
    idle(state, now) {
      const { previous, current } = at(state, now);
      return previous === 0 && current === 0;
    },
  };
}
