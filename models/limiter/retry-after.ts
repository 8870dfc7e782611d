/**
 * Retry-After support for clients: a rate-limited client does not retry before there is capacity again. The retry
 * policy's backoff is added on top, because all rejected clients receive the same time and would otherwise fill the
 * next window together.
 */
import { NEVER, checkMethods, type CallError, type Micros, type RetryPolicy } from '../../sim/index.ts';
import type { RateLimited } from './gate.ts';

/** Returns the Retry-After of a `rate-limited` error, or 0 for any other error. */
function retryAfterOf({ code, detail }: CallError): Micros {
  return code === 'rate-limited' ? ((detail as Partial<RateLimited> | undefined)?.retryAfter ?? 0) : 0;
}

/**
 * Wraps a retry policy so that it respects a rate limiter's Retry-After:
 * `respectRetryAfter(fullJitter({ attempts: 8 }))`. A request that can never be admitted is not retried.
 * @throws ConfigError if the argument is not a retry policy.
 */
export function respectRetryAfter(policy: RetryPolicy): RetryPolicy {
  checkMethods(policy, ['delay'], 'respectRetryAfter', 'a retry policy, such as fullJitter({ attempts: 8 })');
  return {
    attempts: policy.attempts,
    retryable: (error) => retryAfterOf(error) < NEVER && policy.retryable?.(error) !== false,
    delay: (n, previous, random) => policy.delay(n, previous, random),
    told: retryAfterOf,
  };
}
