/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `optimalBitsPerKey`. */
  optimalBitsPerKey as sharedBits,
  /** @deprecated Use `falsePositivesUniform`. */
  falsePositivesUniform as falseReadsEven,
  /** @deprecated Use `falsePositivesOptimal`. */
  falsePositivesOptimal as falseReadsShared,
} from './filter-bits.ts';
export {
  /** @deprecated Use `downsample`. */
  downsample as downsampled,
} from './time-series-query.ts';
export type {
  /** @deprecated Use `RejectedSample`. */
  RejectedSample as RefusedAppend,
} from './time-series-store.ts';
export type {
  /** @deprecated Use `EngineMetrics`. */
  EngineMetrics as EngineFigures,
} from './engine.ts';
