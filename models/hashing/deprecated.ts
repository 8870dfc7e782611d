/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `firstWithCapacity`. */
  firstWithCapacity as firstWithRoom,
} from './bounded-loads.ts';
