/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `retryPolicy`. */
  retryPolicy as retryAround,
} from './retry-policy.ts';
export {
  /** @deprecated Use `timeoutPolicy`. */
  timeoutPolicy as timeLimit,
} from './timeout-policy.ts';
export {
  /** @deprecated Use `lastGoodResponse`. */
  lastGoodResponse as lastGoodAnswer,
} from './last-good-response.ts';
export type {
  /** @deprecated Use `LastGoodResponseOptions`. */
  LastGoodResponseOptions as LastGoodAnswerOptions,
} from './last-good-response.ts';
export type {
  /** @deprecated Use `RetryPolicyOptions`. */
  RetryPolicyOptions as RetryAroundOptions,
} from './retry-policy.ts';
export type {
  /** @deprecated Use `TimeoutPolicyOptions`. */
  TimeoutPolicyOptions as TimeLimitOptions,
} from './timeout-policy.ts';
export type {
  /** @deprecated Use `ProbeResults`. */
  ProbeResults as Probed,
} from './trip-rule.ts';
