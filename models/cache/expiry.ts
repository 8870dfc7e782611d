/**
 * TTL expiry. With jitter, each value gets a randomly shortened TTL, so values that were cached together do not expire
 * together. The TTL is always an upper bound.
 *
 * With Poisson requests at rate λ, a TTL of T and instant loads, a key's hit ratio is λT/(1 + λT). If each hit renews
 * the TTL, it is 1 − e^(−λT), and a popular value never expires however stale it is (N. Choungmo Fofack et al., 2012).
 */
import { ConfigError, NEVER, parsePeriod, checkFraction, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros, RandomStream } from '../../sim/index.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import type { CacheEntry } from './cache-table.ts';

export interface ExpiryOptions {
  /**
   * The time to live (TTL) of a value, on the cache's clock. Must be positive.
   * @defaultValue Values never expire.
   */
  readonly ttl?: Duration;
  /**
   * The TTL jitter, from 0 to 1. Each value lives for between (1 − jitter) · ttl and ttl.
   * @defaultValue `0`
   */
  readonly jitter?: number;
  /**
   * Whether a hit restarts the value's TTL (sliding expiration). Staleness is then unbounded.
   * @defaultValue `false`
   */
  readonly renewOnHit?: boolean;
  /**
   * The clock of expiry times. Memcached and Caffeine use the monotonic clock. With `wall`, as in Redis, a forward
   * jump expires values early, and a backward jump keeps them beyond their TTL.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
}

export const EXPIRY_OPTIONS: OptionFields<ExpiryOptions> = {
  ttl: true,
  jitter: true,
  renewOnHit: 'true or false',
  clock: true,
};

/** Computes expiry times from a TTL with optional jitter. Holds configuration only, no simulation state. */
export class Expiry {
  readonly ttl: Micros;
  readonly clock: ClockName;
  private readonly jitter: number;
  private readonly renews: boolean;

  /**
   * `field` is the prefix of the field name. `hasLeases` is true if the cache also uses the clock for lease tokens.
   * @throws ConfigError if an option is invalid.
   */
  constructor(options: ExpiryOptions, field: string, hasLeases = false) {
    const { ttl, jitter = 0, renewOnHit = false } = options;
    this.clock = clockOf(options, 'monotonic', field);
    if (this.clock === 'wall' && ttl === undefined && !hasLeases)
      throw new ConfigError(`${field}.ttl`, ttl, "a duration, because nothing else expires by clock: 'wall'");
    this.ttl = ttl === undefined ? NEVER : parsePeriod(ttl, `${field}.ttl`);
    checkFraction(jitter, `${field}.jitter`);
    this.jitter = jitter;
    this.renews = renewOnHit;
  }

  /**
   * Returns the expiry time of a value cached at `now`. Uses one random number if there is jitter, and none otherwise.
   */
  after(now: Micros, random: RandomStream): Micros {
    if (this.ttl === NEVER) return NEVER;
    const shortened = this.jitter === 0 ? 0 : Math.round(this.ttl * this.jitter * random.next());
    return Math.min(NEVER, now + Math.max(1, this.ttl - shortened));
  }

  /** Records a hit, which renews the TTL if `renewOnHit` is set. */
  hit<V>(entry: CacheEntry<V>, now: Micros, random: RandomStream): void {
    if (this.renews && entry.expires > now) entry.expires = this.after(now, random);
  }
}
