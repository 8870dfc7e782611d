/**
 * Stale-while-revalidate (RFC 5861, M. Nottingham, 2010). An expired value is still served for a grace period, and the
 * first reader to see it starts a background load. No reader waits, and each key has one load at a time. In exchange,
 * values can be stale by up to the grace period. If loads fail, the same bound applies, which gives "stale-if-error".
 */
import { checkOptions, parseDuration, type OptionFields, type Duration } from '../../sim/index.ts';
import type { RefreshPolicy } from './refresh-policy.ts';

export interface StaleWhileRevalidateOptions {
  /** How long a value may be served after it expires. */
  readonly for: Duration;
}

const STALE_WHILE_REVALIDATE_OPTIONS: OptionFields<StaleWhileRevalidateOptions> = { for: 'a duration such as "250ms"' };

/**
 * Creates a refresh policy that serves a value after its TTL while reloading it in the background.
 * @throws ConfigError if an option is invalid.
 */
export function staleWhileRevalidate(options: StaleWhileRevalidateOptions): RefreshPolicy {
  checkOptions(options, STALE_WHILE_REVALIDATE_OPTIONS, 'staleWhileRevalidate');
  return {
    name: 'stale-while-revalidate',
    shares: true,
    grace: parseDuration(options.for, 'staleWhileRevalidate.for'),
    step: ({ expires }, now) => (expires <= now ? 'serve-and-load' : 'serve'),
  };
}
