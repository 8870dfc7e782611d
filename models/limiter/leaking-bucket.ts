/**
 * The leaky bucket algorithm, as a queue (J. Turner, 1986; NGINX's `limit_req` with `burst`; Shopify's REST API).
 * Requests wait in a bounded queue and leave it at a steady rate. A request that finds the queue full is rejected.
 *
 * It guarantees a smooth output: requests leave at least per / rate apart, rounded to whole µs, so at most ⌈rate · (t +
 * 1) / per⌉ leave in any t µs. A token bucket passes a burst at once, whereas this spreads it out and delays every
 * request but the first. When old requests fill the queue, new ones are rejected.
 *
 * The queue is FIFO, so each request's `delay` is known on arrival. The level uses the same integer units as the token
 * bucket, so only the departure time is rounded (upwards).
 */
import { ConfigError, NEVER, checkOptions, parsePeriod, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';

export interface LeakingBucketOptions {
  /** The number of requests of cost 1 that leave in each `per`, as an integer of at least 1. */
  readonly rate: number;
  /**
   * The period that `rate` refers to.
   * @defaultValue `'1s'`
   */
  readonly per?: Duration;
  /**
   * The queue size, excluding the request that leaves immediately, as an integer of at least 0.
   * @defaultValue The value of `rate`.
   */
  readonly queue?: number;
}

const LEAKING_BUCKET_OPTIONS: OptionFields<LeakingBucketOptions> = {
  rate: 'an integer of at least 1',
  per: true,
  queue: true,
};

export interface LeakingBucketState {
  /** The amount in the bucket. One request is as many units as `per` has microseconds. */
  level: number;
  /** The time at which `level` was last updated. */
  at: Micros;
}

/**
 * Creates a leaky bucket policy for a rate limiter, which smooths bursts by delaying requests.
 *
 * Other names: leaky bucket, leakyBucket.
 * @throws ConfigError if an option is invalid.
 */
export function leakingBucket(options: LeakingBucketOptions): LimiterPolicy<LeakingBucketState> {
  checkOptions(options, LEAKING_BUCKET_OPTIONS, 'leakingBucket');
  const { rate, queue = rate } = options;
  const request = parsePeriod(options.per ?? '1s', 'leakingBucket.per');
  wholeNumber(rate, 'leakingBucket.rate');
  const full = (queue + 1) * request;
  if (!Number.isInteger(queue) || queue < 0 || full / rate > NEVER) {
    const most = Math.floor(NEVER / request) * rate - 1;
    throw new ConfigError('leakingBucket.queue', queue, `an integer from 0 to ${most}`);
  }
  const untilEmpty = Math.ceil(full / rate);
  const levelAt = ({ level, at }: LeakingBucketState, now: Micros): number => {
    const passed = now - at;
    // Compare before multiplying, because the product could lose precision after a long idle time.
    return passed >= untilEmpty ? 0 : Math.max(0, level - passed * rate);
  };
  return {
    name: 'leaking-bucket',
    limit: queue + 1,
    memory: untilEmpty,
    ratePerSecond: (rate * 1e6) / request,
    init: (now) => ({ level: 0, at: now }),
    admit(state, now, cost) {
      const level = levelAt(state, now);
      const filled = level + cost * request;
      const admitted = filled <= full;
      if (admitted) {
        state.level = filled;
        state.at = now;
      }
      const after = admitted ? filled : level;
      return {
        admitted,
        remaining: Math.floor((full - after) / request),
        retryAfter: admitted ? 0 : cost * request > full ? NEVER : Math.ceil((filled - full) / rate),
        delay: admitted ? Math.ceil(level / rate) : 0,
        resetAfter: Math.ceil(after / rate),
      };
    },
    idle: (state, now) => levelAt(state, now) === 0,
  };
}
