/**
 * The fixed window counter algorithm. Time is divided into equal windows, each with a count that starts at 0. A request
 * is rejected if it would take the count over the limit. It needs one number per key and maps directly to Redis INCR
 * with EXPIRE, as in Lyft's and Envoy's ratelimit service.
 *
 * It guarantees at most `limit` in each *aligned* window. Windows start at multiples of their length, so a burst across
 * a boundary can use the limit of both. An arbitrary window can therefore see `2 · limit`, all within an instant.
 */
import { NEVER, checkOptions, type Micros } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';
import { WINDOW_OPTIONS, readWindow, type WindowOptions } from './window-options.ts';

export interface FixedWindowState {
  /** The number of the window that `count` belongs to. */
  window: number;
  count: number;
}

/**
 * Creates a fixed window counter policy for a rate limiter.
 * @throws ConfigError if an option is invalid.
 */
export function fixedWindow(options: WindowOptions): LimiterPolicy<FixedWindowState> {
  checkOptions(options, WINDOW_OPTIONS, 'fixedWindow');
  const { limit, window } = readWindow(options, 'fixedWindow');
  const numberAt = (now: Micros): number => Math.floor(now / window);
  const countAt = (state: FixedWindowState, now: Micros): number => (state.window === numberAt(now) ? state.count : 0);
  const endAfter = (now: Micros): Micros => (numberAt(now) + 1) * window - now;
  return {
    name: 'fixed-window',
    limit,
    ratePerSecond: (limit * 1e6) / window,
    memory: window,
    init: (now) => ({ window: numberAt(now), count: 0 }),
    admit(state, now, cost) {
      const count = countAt(state, now);
      const admitted = count + cost <= limit;
      if (admitted) {
        state.window = numberAt(now);
        state.count = count + cost;
      }
      return {
        admitted,
        remaining: limit - count - (admitted ? cost : 0),
        retryAfter: admitted ? 0 : cost > limit ? NEVER : endAfter(now),
        delay: 0,
        resetAfter: admitted || count > 0 ? endAfter(now) : 0,
      };
    },
    idle: (state, now) => countAt(state, now) === 0,
  };
}
