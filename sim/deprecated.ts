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

// Internal names that a release has exported. Other folders import them from sim/internal.ts.
export { defineModel } from './world/actor.ts';
export { World } from './world/world.ts';
export { clientGroups, userRequests } from './history/client-groups.ts';
export { TRACE_KINDS } from './trace/trace.ts';
export { REPLICA_GROUP } from './faults/nemesis/topology.ts';
export { REPLICATED } from './faults/core/replicated.ts';
export { SERVICE_NAME } from './trace/service-requests.ts';
export { Digest, textDigest } from './trace/digest.ts';
export { nearest } from './base/nearest.ts';
export { renamedTo, type RenamedOption } from './base/options.ts';
export { findParam, hasOpenParams, withOpenParams, type NamedParam, type OpenParams } from './run/params.ts';
export { runUntil } from './kernel/engine.ts';
export { SIMULATION_GAP, type ReportsGaps } from './check/core/gaps.ts';
export { SET_UP_PROBLEMS, type ReportsSetUp } from './check/core/set-up-problems.ts';
export { START_UP_FAILURE, type ReportsStartUp } from './check/core/start-up.ts';
