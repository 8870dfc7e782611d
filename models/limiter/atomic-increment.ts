/**
 * Counting by atomic increment, as in Lyft's and Envoy's ratelimit service. Each fixed window has a counter in the
 * store, which is incremented first and then compared with the limit (INCR, EXPIRE). This takes one round trip and has
 * no race, because no two requests see the same count.
 *
 * The guarantee is that of a fixed window: `limit` per window, and twice that across a boundary, provided that the
 * gateways' wall clocks agree on the current window. Rejected requests are counted too, so one expensive request can
 * block cheap ones until the window ends.
 */
import { NEVER, checkOptions } from '../../sim/index.ts';
import { clockOf } from '../base/clock-option.ts';
import type { Counting } from './counting.ts';
import { SHARED_WINDOW_OPTIONS, addToWindow, type SharedWindowOptions } from './window-counter.ts';
import { readWindow } from './window-options.ts';

/**
 * Creates a counting method for `centralLimiter` that atomically increments a fixed-window counter in the store.
 * @throws ConfigError if an option is invalid.
 */
export function atomicIncrement(options: SharedWindowOptions): Counting {
  checkOptions(options, SHARED_WINDOW_OPTIONS, 'atomicIncrement');
  const { limit, window } = readWindow(options, 'atomicIncrement');
  const clock = clockOf(options, 'wall', 'atomicIncrement');
  return {
    name: 'atomic-increment',
    *decide({ key, cost }, store, timeout, ctx) {
      const number = Math.floor(ctx.clock[clock] / window);
      const total = yield* addToWindow(store, { key, by: cost, number, window }, timeout, ctx);
      const left = Math.min(window, Math.max(0, (number + 1) * window - ctx.clock[clock]));
      const admitted = total <= limit;
      return {
        admitted,
        limit,
        remaining: Math.max(0, limit - total),
        retryAfter: admitted ? 0 : cost > limit ? NEVER : left,
        delay: 0,
        resetAfter: left,
      };
    },
  };
}
