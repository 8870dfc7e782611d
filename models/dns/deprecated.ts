/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `RegionMatrix`. */
  RegionMatrix as Between,
} from './routing-policies.ts';
