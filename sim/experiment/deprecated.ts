/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `InjectedFault`. */
  InjectedFault as Blow,
} from './injected-faults.ts';
export {
  /** @deprecated Use `baselineRun`. */
  baselineRun as unharmed,
} from './weak-points.ts';
export {
  /** @deprecated Use `faultImpact`. */
  faultImpact as damageOf,
} from './weak-points.ts';
export {
  /** @deprecated Use `measureAvailability`. */
  measureAvailability as endurance,
} from './measure-availability.ts';
export {
  /** @deprecated Use `INJECTED_FAULT_KINDS`. */
  INJECTED_FAULT_KINDS as BLOWS,
} from './injected-faults.ts';
export type {
  /** @deprecated Use `InjectedFaultKind`. */
  InjectedFaultKind as BlowKind,
} from './injected-faults.ts';
export type {
  /** @deprecated Use `SharedResource`. */
  SharedResource as SharedThing,
} from './injected-faults.ts';
export {
  /** @deprecated Use `singleFaults`. */
  singleFaults as singleBlows,
} from './weak-points.ts';
export {
  /** @deprecated Use `pairFaults`. */
  pairFaults as pairBlows,
} from './weak-points.ts';
export type {
  /** @deprecated Use `FaultImpact`. */
  FaultImpact as Damage,
} from './weak-points.ts';
export type {
  /** @deprecated Use `BaselineRun`. */
  BaselineRun as Unharmed,
} from './weak-points.ts';
export type {
  /** @deprecated Use `AvailabilityResult`. */
  AvailabilityResult as Endurance,
} from './measure-availability.ts';
export type {
  /** @deprecated Use `MeasureAvailabilityOptions`. */
  MeasureAvailabilityOptions as EnduranceOptions,
} from './measure-availability.ts';
export type {
  /** @deprecated Use `ComponentInstances`. */
  ComponentInstances as PartCopies,
} from './measure-availability.ts';
export {
  /** @deprecated Use `runMetrics`. */
  runMetrics as figuresOf,
} from './run-metrics.ts';
export type {
  /** @deprecated Use `RunMetrics`. */
  RunMetrics as Figures,
} from './run-metrics.ts';
export type {
  /** @deprecated Use `RunMetricsOptions`. */
  RunMetricsOptions as FigureOptions,
} from './run-metrics.ts';
export type {
  /** @deprecated Use `ComparedMetric`. */
  ComparedMetric as ComparedFigure,
} from './compare.ts';
export {
  /** @deprecated Use `sweepPoints`. */
  sweepPoints as placesOf,
} from './sweep.ts';
export type {
  /** @deprecated Use `SweepPoint`. */
  SweepPoint as SweepPlace,
} from './sweep.ts';
export type {
  /** @deprecated Use `StatusCounts`. */
  StatusCounts as Answers,
} from './replications.ts';

// Internal names that a release has exported. Other folders import them from sim/internal.ts.
export { bySeverity } from './weak-points.ts';
