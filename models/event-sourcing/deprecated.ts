/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `checkAppend`. */
  checkAppend as judgeAppend,
} from './expected-version.ts';
export type {
  /** @deprecated Use `ReactionTask`. */
  ReactionTask as Errand,
} from './reaction.ts';
