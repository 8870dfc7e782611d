/**
 * Fault injection: fault constructors, schedules, random schedule generation (the nemesis) and the injector.
 *
 * @module orrery/faults
 */
export * from './constructors/index.ts';
export { FAULT_KINDS, parseFault, type Fault, type FaultKind, type FaultOf } from './core/fault.ts';
export type * from './kinds/node.ts';
export type * from './kinds/network.ts';
export type * from './kinds/clock.ts';
export type * from './kinds/disk.ts';
export type * from './kinds/place.ts';
export type * from './kinds/load.ts';
export type * from './kinds/process.ts';
export type * from './kinds/release.ts';
export type * from './kinds/point.ts';
export type * from './kinds/step.ts';
export {
  faultText,
  healedAt,
  parseSchedule,
  schedule,
  scheduleJson,
  targetsOf,
  withoutFault,
  type FaultSchedule,
} from './core/schedule.ts';
export type { ObservedPhase } from './inject/phase-coverage.ts';
export type { KnownTargets, NodeLocation } from './core/targets.ts';
export { generateSchedule, scheduleStream } from './nemesis/generate-schedule.ts';
export { FAULT_FAMILIES, type FaultFamily } from './core/family.ts';
export type { NemesisLimits } from './nemesis/limits.ts';
export type { NemesisProfile } from './nemesis/profile.ts';
export { PROFILES, profileNamed } from './nemesis/profiles.ts';
export type { NemesisNode, NemesisTopology } from './nemesis/topology.ts';
