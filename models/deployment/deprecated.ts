/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `AlertRollbackOptions`. */
  AlertRollbackOptions as CalledOffOptions,
} from './alert-rollback.ts';
export type {
  /** @deprecated Use `RequestCounts`. */
  RequestCounts as Answers,
} from './canary-analysis.ts';
