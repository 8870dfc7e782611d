/**
 * Resilience policies that wrap a call: timeouts, retries with a retry budget, circuit breakers, bulkheads with
 * adaptive concurrency limits, load shedding, client-side throttling, hedged and tied requests, and fallbacks. They
 * nest, outermost first, in a client, in a server's downstream calls, or in a `sidecar` in front of any service.
 *
 * The models follow Nygard's "Release It!" (2007), resilience4j, chapter 21 of "Site Reliability Engineering" (Beyer et
 * al.), "The Tail at Scale" (Dean and Barroso 2013) and Netflix's concurrency-limits. They bound what a failing
 * dependency costs its callers. A call that timed out may still have taken effect.
 *
 * A timeout shortens the deadline of every wait inside it, but does not cancel anything. Only hedges and races cancel
 * calls, and a cancelled call releases its bulkhead slot. Without a budget, r attempts at each of k layers cause r^k
 * calls at the bottom.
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
export { lastGoodResponse, type LastGoodResponseOptions, type LastGoodState } from './last-good-response.ts';
export { loadShedder, type LoadShedderOptions } from './load-shedder.ts';
export { nextAddress, type NextAddressOptions } from './next-address.ts';
export type { Attempt, CallScope, Ending as CallEnding, Policy, PolicyContext, PolicyHost } from './policy.ts';
export { retryPolicy, type RetryPolicyOptions, type RetryState } from './retry-policy.ts';
export { sidecar, type SidecarOptions, type SidecarState } from './sidecar.ts';
export { tiedRequests, type TiedRequestsOptions } from './tied-requests.ts';
export { timeoutPolicy, type TimeoutPolicyOptions } from './timeout-policy.ts';
export type { ProbeResults, TripRule } from './trip-rule.ts';
