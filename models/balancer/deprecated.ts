/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `PickContext`. */
  PickContext as Placing,
} from './policy.ts';
export type {
  /** @deprecated Use `AttemptOutcome`. */
  AttemptOutcome as Ending,
} from './policy.ts';
