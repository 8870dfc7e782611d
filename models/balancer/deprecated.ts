/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `PickContext`. */
  PickContext as Placing,
  /** @deprecated Use `AttemptOutcome`. */
  AttemptOutcome as Ending,
} from './policy.ts';
