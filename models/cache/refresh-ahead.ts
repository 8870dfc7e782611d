/**
 * Refresh-ahead (Oracle Coherence's term): a hit late in a value's TTL triggers a background reload. Popular values are
 * never missing or stale, and the others simply expire. After an idle period, a burst of requests for an expired key
 * still causes a stampede unless `shares` is set.
 */
import { checkOptions, checkFraction, type OptionFields } from '../../sim/index.ts';
import type { RefreshPolicy } from './refresh-policy.ts';

export interface RefreshAheadOptions {
  /**
   * The fraction of the TTL after which a hit triggers a reload, from 0 to 1.
   * @defaultValue `0.75`
   */
  readonly after?: number;
  /**
   * Whether concurrent misses for a key share one load (single flight).
   * @defaultValue `false`
   */
  readonly shares?: boolean;
}

const REFRESH_AHEAD_OPTIONS: OptionFields<RefreshAheadOptions> = { after: true, shares: 'true or false' };

/**
 * Creates a refresh-ahead policy, which reloads a value in the background before its TTL ends.
 * @throws ConfigError if an option is invalid.
 */
export function refreshAhead(options: RefreshAheadOptions = {}): RefreshPolicy {
  checkOptions(options, REFRESH_AHEAD_OPTIONS, 'refreshAhead');
  const { after = 0.75, shares = false } = options;
  checkFraction(after, 'refreshAhead.after');
  return {
    name: 'refresh-ahead',
    shares,
    grace: 0,
    step({ filled, expires }, now) {
      if (expires <= now) return 'load';
      return now - filled >= after * (expires - filled) ? 'serve-and-load' : 'serve';
    },
  };
}
