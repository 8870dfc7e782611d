/**
 * Measurements: run metrics, parameter sweeps, design comparisons, capacity search and single points of failure.
 *
 * @module orrery/experiment
 */
export { capacity, type Capacity, type CapacityOptions, type Probe } from './capacity.ts';
export { compareDesigns, type ComparedMetric, type Comparison, type Design } from './compare.ts';
export {
  measureAvailability,
  type DataCentre,
  type AvailabilityResult,
  type MeasureAvailabilityOptions,
  type FaultTrial,
  type ComponentInstances,
} from './measure-availability.ts';
export type { Estimate } from './estimate.ts';
export { runMetrics, type RunMetricsOptions, type RunMetrics } from './run-metrics.ts';
export { objectiveText, parseObjective, type Objective } from './objective.ts';
export type { StatusCounts, Replicated, ReplicationOptions } from './replications.ts';
export {
  faultImpact,
  pairFaults,
  singleFaults,
  baselineRun,
  weakPoints,
  type FaultImpact,
  type BaselineRun,
  type WeakPointsOptions,
} from './weak-points.ts';
export { stabilitySweep, type Stability, type StabilityCell, type StabilityMap } from './stability.ts';
export { sweepPoints, sweep, type SweepOptions, type SweepPoint } from './sweep.ts';
export {
  INJECTED_FAULT_KINDS,
  type InjectedFault,
  type InjectedFaultKind,
  type SharedResource,
} from './injected-faults.ts';
export type { DataLoss } from './data-loss.ts';
