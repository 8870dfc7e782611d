/**
 * Rate limiters with five algorithms (token bucket, leaky bucket, fixed window, sliding window log and sliding window
 * counter), rules in YAML that can be updated at run time, gateways that share counts through a store, and
 * `respectRetryAfter` for clients.
 *
 * The models follow Turner 1986 (buckets), Cloudflare 2017 (sliding window counter) and Envoy's ratelimit service
 * (rules). Each algorithm has its own bound: `limit` in any window for the log, twice that across a boundary for the
 * fixed window, and `burst + rate · t` for the token bucket. When n gateways synchronise their counts periodically, a
 * burst can pass n times the limit. A gateway whose store is down fails open or closed.
 *
 * Rules do not support units longer than a day, `replaces` or metrics options.
 * @module orrery/models/limiter
 */
export {
  adjustableLimiter,
  type AdjustableLimiterOptions,
  type AdjustableLimiterProtocol,
  type AdjustableLimiterState,
  type AdjustedLimit,
} from './adjustable-limiter.ts';
export { atomicIncrement } from './atomic-increment.ts';
export { centralLimiter, type CentralLimiterOptions } from './central-limiter.ts';
export type { CountedRequest, Counting } from './counting.ts';
export { fixedWindow, type FixedWindowState } from './fixed-window.ts';
export type {
  Arrival,
  Decision,
  EnqueueOptions,
  GateOptions,
  GateState,
  RateLimited,
  RateLimitHeaders,
} from './gate.ts';
export { leakingBucket, type LeakingBucketOptions, type LeakingBucketState } from './leaking-bucket.ts';
export { limitStore, type LimitStoreOptions, type LimitStoreProtocol, type LimitStoreState } from './limit-store.ts';
export { limiter, ruleLimiter, type LimiterOptions, type LimiterState, type RuleLimiterOptions } from './limiter.ts';
export type { Admission, LimiterPolicy } from './policy.ts';
export { readThenWrite } from './read-then-write.ts';
export {
  burstAndRate,
  inAnyWindow,
  requestsWithin,
  type RequestBound,
  type RequestBoundOptions,
} from './request-bound.ts';
export {
  parseLimitRules,
  type Descriptor,
  type DescriptorEntry,
  type LimitRules,
  type MatchedLimit,
  type RuleLimit,
} from './rules.ts';
export { scripted } from './scripted.ts';
export {
  slidingWindowCounter,
  slidingWindowEstimate,
  type SlidingWindowCounterOptions,
  type SlidingWindowCounterState,
} from './sliding-window-counter.ts';
export { slidingWindowLog, type SlidingWindowLogState } from './sliding-window-log.ts';
export { syncedLimiter, type SyncedLimiterOptions, type SyncedLimiterState } from './synced-limiter.ts';
export { tokenBucket, type TokenBucketOptions, type TokenBucketState } from './token-bucket.ts';
export type { WindowOptions } from './window-options.ts';
export { respectRetryAfter } from './retry-after.ts';
export type { RuleUpdateOptions } from './rule-updates.ts';
