/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `respectRetryAfter`. */
  respectRetryAfter as heedingRetryAfter,
} from './retry-after.ts';
export type {
  /** @deprecated Use `CountedRequest`. */
  CountedRequest as Counted,
} from './counting.ts';
