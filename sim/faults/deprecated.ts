/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `KnownTargets`. */
  KnownTargets as Known,
} from './core/targets.ts';
export type {
  /** @deprecated Use `NodeLocation`. */
  NodeLocation as Place,
} from './core/targets.ts';
export type {
  /** @deprecated Use `ObservedPhase`. */
  ObservedPhase as Sighting,
} from './inject/phase-coverage.ts';
export {
  /** @deprecated Use `generateSchedule`. */
  generateSchedule as drawSchedule,
} from './nemesis/generate-schedule.ts';

// Internal names that a release has exported. Other folders import them from sim/internal.ts.
export { STEP_VERBS } from './core/fault-step.ts';
export { Injector } from './inject/injector.ts';
