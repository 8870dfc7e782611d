/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `retryUntilResponse`. */
  retryUntilResponse as untilAnswered,
} from '../base/retry-until-response.ts';
