/**
 * The token bucket algorithm (J. Turner, "New directions in communications", 1986; Amazon's and Stripe's API limits).
 * Tokens refill at a steady rate up to `burst`. A request takes as many as it costs, and is rejected if there are too
 * few. It admits at most `burst + rate · t` in any interval t, and lets a burst through at once.
 *
 * The refill is calculated lazily from the time since the last request. The level is an integer, with one token equal
 * to as many units as `per` has microseconds. Each microsecond then adds exactly `rate` units, so there is no rounding
 * and no drift over millions of requests. With the default period of one second, the units are microtokens.
 * Only a level above 2^53, as with a million a day, is rounded, by a tiny fraction of a token.
 */
import { ConfigError, NEVER, checkOptions, parsePeriod, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';

export interface TokenBucketOptions {
  /**
   * The number of tokens added in each `per`, as an integer of at least 1. For less than one per second, increase
   * `per`.
   */
  readonly rate: number;
  /**
   * The period that `rate` refers to.
   * @defaultValue `'1s'`
   */
  readonly per?: Duration;
  /**
   * The capacity of the bucket, as an integer of at least 1. The bucket starts full.
   * @defaultValue The value of `rate`.
   */
  readonly burst?: number;
}

const TOKEN_BUCKET_OPTIONS: OptionFields<TokenBucketOptions> = {
  rate: 'an integer of at least 1',
  per: true,
  burst: true,
};

export interface TokenBucketState {
  /** The amount in the bucket. One token is as many units as `per` has microseconds. */
  level: number;
  /** The time at which `level` was last updated. */
  at: Micros;
}

/**
 * Creates a token bucket policy for a rate limiter, which allows a steady rate plus bursts.
 * @throws ConfigError if an option is invalid.
 */
export function tokenBucket(options: TokenBucketOptions): LimiterPolicy<TokenBucketState> {
  checkOptions(options, TOKEN_BUCKET_OPTIONS, 'tokenBucket');
  const { rate, burst = rate } = options;
  const token = parsePeriod(options.per ?? '1s', 'tokenBucket.per');
  wholeNumber(rate, 'tokenBucket.rate');
  const full = burst * token;
  if (!Number.isInteger(burst) || burst < 1 || full / rate > NEVER) {
    throw new ConfigError('tokenBucket.burst', burst, `an integer from 1 to ${Math.floor(NEVER / token) * rate}`);
  }
  const untilFull = Math.ceil(full / rate);
  const levelAt = ({ level, at }: TokenBucketState, now: Micros): number => {
    const passed = now - at;
    // Compare before multiplying, because the product could lose precision after a long idle time.
    return passed >= untilFull ? full : Math.min(full, level + passed * rate);
  };
  return {
    name: 'token-bucket',
    limit: burst,
    memory: untilFull,
    ratePerSecond: (rate * 1e6) / token,
    init: (now) => ({ level: full, at: now }),
    admit(state, now, cost) {
      const level = levelAt(state, now);
      const price = cost * token;
      const admitted = level >= price;
      if (admitted) {
        state.level = level - price;
        state.at = now;
      }
      const after = admitted ? level - price : level;
      return {
        admitted,
        remaining: Math.floor(after / token),
        retryAfter: admitted ? 0 : price > full ? NEVER : Math.ceil((price - level) / rate),
        delay: 0,
        resetAfter: Math.ceil((full - after) / rate),
      };
    },
    idle: (state, now) => levelAt(state, now) === full,
  };
}
