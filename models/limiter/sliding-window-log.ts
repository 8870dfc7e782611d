/**
 * The sliding window log algorithm. It keeps the timestamp of each admitted request for one window, and rejects a
 * request if the log is at the limit.
 *
 * It is the only window algorithm that guarantees at most `limit` in *any* window. The cost is memory: up to `limit`
 * timestamps per key. It corresponds to a Redis sorted set with ZREMRANGEBYSCORE, ZCARD and ZADD. Unlike the variant
 * that adds before it counts, it does not log rejected requests, which would lock out a client that keeps retrying.
 */
import { NEVER, checkOptions, type Micros } from '../../sim/index.ts';
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { LimiterPolicy } from './policy.ts';
import { WINDOW_OPTIONS, readWindow, type WindowOptions } from './window-options.ts';

export interface SlidingWindowLogState {
  /** The timestamps of admitted requests, oldest first. A request of cost 3 has three entries. */
  log: Micros[];
}

/**
 * Creates a sliding window log policy for a rate limiter, which enforces the limit exactly in every window.
 * @throws ConfigError if an option is invalid.
 */
export function slidingWindowLog(options: WindowOptions): LimiterPolicy<SlidingWindowLogState> {
  checkOptions(options, WINDOW_OPTIONS, 'slidingWindowLog');
  const { limit, window } = readWindow(options, 'slidingWindowLog');
  /** Returns the index of the first entry that is less than one window old. */
  const firstAt = (log: readonly Micros[], now: Micros): number => partitionPoint(log, (at) => at + window <= now);
  const resetAfter = (log: readonly Micros[], now: Micros): Micros =>
    Math.max(0, (log.at(-1) ?? -window) + window - now);
  return {
    name: 'sliding-window-log',
    limit,
    ratePerSecond: (limit * 1e6) / window,
    memory: window,
    init: () => ({ log: [] }),
    admit(state, now, cost) {
      const { log } = state;
      const first = firstAt(log, now);
      const live = log.length - first;
      if (live + cost > limit) {
        // The request fits once enough of the oldest entries have expired.
        const last = log[first + live + cost - limit - 1];
        const retryAfter = last === undefined ? NEVER : last + window - now;
        return { admitted: false, remaining: limit - live, retryAfter, delay: 0, resetAfter: resetAfter(log, now) };
      }
      log.splice(0, first);
      for (let i = 0; i < cost; i++) log.push(now);
      return { admitted: true, remaining: limit - live - cost, retryAfter: 0, delay: 0, resetAfter: window };
    },
    idle: ({ log }, now) => firstAt(log, now) === log.length,
  };
}
