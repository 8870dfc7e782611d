import type { RefreshPolicy } from './refresh-policy.ts';

/**
 * Creates a refresh policy without stampede protection: every reader that finds a key missing or expired loads it. If a
 * key has λ requests per second and takes L seconds to load, its expiry causes λL concurrent loads. A slow store
 * increases L and makes the stampede worse.
 */
export const loadOnMiss = (): RefreshPolicy => ({
  name: 'load-on-miss',
  shares: false,
  grace: 0,
  step: ({ expires }, now) => (expires <= now ? 'load' : 'serve'),
});
