/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `meetsRpo`. */
  meetsRpo as lossWithin,
} from './objectives.ts';
export {
  /** @deprecated Use `meetsRto`. */
  meetsRto as returnWithin,
} from './objectives.ts';
