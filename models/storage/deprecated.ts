/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `optimalHashCount`. */
  optimalHashCount as bestHashes,
} from './bloom-filter.ts';
