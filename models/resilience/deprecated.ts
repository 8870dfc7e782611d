/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `retryPolicy`. */
  retryPolicy as retryAround,
  /** @deprecated Use `RetryPolicyOptions`. */
  type RetryPolicyOptions as RetryAroundOptions,
} from './retry-policy.ts';
export {
  /** @deprecated Use `timeoutPolicy`. */
  timeoutPolicy as timeLimit,
  /** @deprecated Use `TimeoutPolicyOptions`. */
  type TimeoutPolicyOptions as TimeLimitOptions,
} from './timeout-policy.ts';
export {
  /** @deprecated Use `lastGoodResponse`. */
  lastGoodResponse as lastGoodAnswer,
  /** @deprecated Use `LastGoodResponseOptions`. */
  type LastGoodResponseOptions as LastGoodAnswerOptions,
} from './last-good-response.ts';
export type {
  /** @deprecated Use `ProbeResults`. */
  ProbeResults as Probed,
} from './trip-rule.ts';
