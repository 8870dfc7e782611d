/**
 * The engine for Orrery's other folders: the public API and the internal names below. The package does not export this
 * module, so a name that is added here does not become public.
 */
export * from './index.ts';

export { SetUpError } from './base/errors.ts';
export { requireWith } from './base/options.ts';
export { disableFunctionGuards } from './run/guarded-functions.ts';
export { nearest } from './base/nearest.ts';
export { checkIdOf, isCheckNamed } from './check/core/check-id.ts';
export { SIMULATION_GAP, type ReportsGaps } from './check/core/gaps.ts';
export { SET_UP_PROBLEMS, type ReportsSetUp } from './check/core/set-up-problems.ts';
export { START_UP_FAILURE, type ReportsStartUp } from './check/core/start-up.ts';
export { disturbedSpan, withDisturbances } from './check/planned-disturbances.ts';
export { undecidedIfHeld } from './check/core/not-evaluated.ts';
export { advice } from './check/steady-state/forecast.ts';
export { hangLimit } from './metrics/hang-limit.ts';
export { RECOVERY_SHARE } from './check/recovery-time.ts';
export { backlogGrowth, type BacklogSample } from './check/steady-state/backlog-growth.ts';
export { isBacklogGauge, meanBetween } from './check/steady-state/backlog-trend.ts';
export { HORIZON } from './check/steady-state/forecast.ts';
export { bySeverity } from './experiment/weak-points.ts';
export { STEP_VERBS } from './faults/core/fault-step.ts';
export { REPLICATED } from './faults/core/replicated.ts';
export { Injector } from './faults/inject/injector.ts';
export { REPLICA_GROUP } from './faults/nemesis/topology.ts';
export { clientGroups, userRequests } from './history/client-groups.ts';
export { runUntil } from './kernel/engine.ts';
export { isWithin } from './metrics/within-limit.ts';
export {
  findParam,
  hasOpenParams,
  readParams,
  withOpenParams,
  type NamedParam,
  type OpenParams,
} from './run/params.ts';
export { Digest, textDigest } from './trace/digest.ts';
export { SERVICE_NAME } from './trace/service-requests.ts';
export { TRACE_KINDS } from './trace/trace.ts';
export { defineModel, wrapActor } from './world/actors/actor.ts';
export { indefinite } from './world/calls/call.ts';
export { definiteIfRefused, isPassedOn } from './world/calls/call-error.ts';
export { withOutage } from './check/core/slo-outage.ts';
export { affectedNodes } from './search/trials/signature.ts';
export type { SideCall } from './world/calls/call-observer.ts';
export type { ClientPlan, KeptOperation } from './world/clients/kept-operations.ts';
export { World } from './world/world.ts';
export { transactionSteps } from './history/operation.ts';
export type { Change, ChangeResult, Price, Remedies, Remedy, RequestOutcome } from './experiment/remedies.ts';
export type { Origins, Tier } from './faults/nemesis/dependencies.ts';
export { withIdleWorld } from './run/world-of.ts';
