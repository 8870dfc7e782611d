/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `retryPolicy`. */
  retryPolicy as retryAround,
} from './retry-policy.ts';
export {
  /** @deprecated Use `timeoutPolicy`. */
  timeoutPolicy as timeLimit,
} from './timeout-policy.ts';
