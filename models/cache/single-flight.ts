import type { RefreshPolicy } from './refresh-policy.ts';

/**
 * Creates a single-flight (request coalescing) refresh policy: a reader that misses waits for the load of the same key
 * that is already in progress. Each key has at most one load at a time. All waiting readers share its latency, and its
 * failure.
 */
export const singleFlight = (): RefreshPolicy => ({
  name: 'single-flight',
  shares: true,
  grace: 0,
  step: ({ expires }, now) => (expires <= now ? 'load' : 'serve'),
});
