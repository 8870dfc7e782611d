/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `QueuedRequest`. */
  QueuedRequest as Waiting,
  /** @deprecated Use `DequeueResult`. */
  DequeueResult as Next,
} from './discipline.ts';
