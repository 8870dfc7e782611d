/**
 * What stands around a call: time limits, retries, circuit breakers, bulkheads, hedges, throttles.
 *
 * @module orrery/models/resilience
 */
export { adaptiveThrottle, rejectionProbability, type AdaptiveThrottleOptions } from './adaptive-throttle.ts';
export { aimdLimit, type AimdLimitOptions } from './aimd-limit.ts';
export { bulkhead, type BulkheadOptions, type BulkheadState } from './bulkhead.ts';
export { circuitBreaker, type CircuitBreakerOptions, type CircuitBreakerState } from './circuit-breaker.ts';
export { fixedLimit, type AdaptiveBounds, type ConcurrencyLimit } from './concurrency-limit.ts';
export { consecutiveFailures, type ConsecutiveFailuresOptions } from './consecutive-failures.ts';
export { errorRate, type ErrorRateOptions, type ErrorRateState } from './error-rate.ts';
export { fallback, type FallbackOptions } from './fallback.ts';
export { gradientLimit, type GradientLimitOptions, type GradientLimitState } from './gradient-limit.ts';
export { hedge, type HedgeOptions, type HedgeState } from './hedge.ts';
export { lastGoodAnswer, type LastGoodAnswerOptions, type LastGoodState } from './last-good-response.ts';
export { loadShedder, type LoadShedderOptions } from './load-shedder.ts';
export { nextAddress, type NextAddressOptions } from './next-address.ts';
export type { Attempt, CallScope, Ending as CallEnding, Policy, PolicyContext, PolicyHost } from './policy.ts';
export { retryPolicy, type RetryAroundOptions, type RetryState } from './retry-policy.ts';
export { sidecar, type SidecarOptions, type SidecarState } from './sidecar.ts';
export { tiedRequests, type TiedRequestsOptions } from './tied-requests.ts';
export { timeoutPolicy, type TimeLimitOptions } from './timeout-policy.ts';
export type { Probed, TripRule } from './trip-rule.ts';
export * from './deprecated.ts';
