/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `ConservationRule`. */
  ConservationRule as Books,
} from './world/actor.ts';
export type {
  /** @deprecated Use `LogPosition`. */
  LogPosition as LogPlace,
} from './world/logs.ts';
export type {
  /** @deprecated Use `LogBatch`. */
  LogBatch as LogPart,
} from './world/logs.ts';
export {
  /** @deprecated Use `replayOptionsOf`. */
  replayOptionsOf as variationOf,
} from './run/repro.ts';
export {
  /** @deprecated Use `latencyStart`. */
  latencyStart as awaitedFrom,
} from './metrics/latency-start.ts';
export {
  /** @deprecated Use `KeyedRandom`. */
  KeyedRandom as KeyedDraws,
} from './random/keyed-random.ts';
export {
  /** @deprecated Use `checkMethods`. */
  checkMethods as withFunctions,
} from './base/check-methods.ts';
export {
  /** @deprecated Use `checkFraction`. */
  checkFraction as shareOf,
} from './base/numbers.ts';
