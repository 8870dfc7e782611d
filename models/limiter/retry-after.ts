/**
 * Clients that heed Retry-After: who is refused comes back when there is room again, and not before. The waits of the policy come on top of that, since all who were
 * refused are told the same instant, and would fill the next window together.
 */
import { NEVER, withFunctions, type CallError, type Micros, type RetryPolicy } from '../../sim/index.ts';
import type { RateLimited } from './gate.ts';

/** 0 for any other failure. */
function toldBy({ code, detail }: CallError): Micros {
  return code === 'rate-limited' ? ((detail as Partial<RateLimited> | undefined)?.retryAfter ?? 0) : 0;
}

/** `respectRetryAfter(fullJitter({ attempts: 8 }))`. What will never pass is not tried again. Throws ConfigError. */
export function respectRetryAfter(policy: RetryPolicy): RetryPolicy {
  withFunctions(policy, ['delay'], 'respectRetryAfter', 'a retry policy, such as fullJitter({ attempts: 8 })');
  return {
    attempts: policy.attempts,
    retryable: (error) => toldBy(error) < NEVER && policy.retryable?.(error) !== false,
    delay: (n, previous, random) => policy.delay(n, previous, random),
    told: toldBy,
  };
}
