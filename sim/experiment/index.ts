/**
 * Experiments: run metrics, parameter sweeps, design comparisons, capacity search and single points of failure.
 *
 * @module orrery/experiment
 */
export { capacity, type Capacity, type CapacityOptions, type Probe } from './capacity.ts';
export { compareDesigns, type ComparedFigure, type Comparison, type Design } from './compare.ts';
export {
  measureAvailability,
  type DataCentre,
  type Endurance,
  type EnduranceOptions,
  type FaultTrial,
  type PartCopies,
} from './measure-availability.ts';
export type { Estimate } from './estimate.ts';
export { figuresOf, type FigureOptions, type Figures } from './run-metrics.ts';
export { objectiveText, parseObjective, type Objective } from './objective.ts';
export type { Answers, Replicated, ReplicationOptions } from './replications.ts';
export {
  bySeverity,
  faultImpact,
  pairBlows,
  singleBlows,
  baselineRun,
  weakPoints,
  type Damage,
  type Unharmed,
  type WeakPointsOptions,
} from './weak-points.ts';
export { placesOf, sweep, type SweepOptions, type SweepPlace } from './sweep.ts';
export { BLOWS, type InjectedFault, type BlowKind, type SharedThing } from './injected-faults.ts';
export * from './deprecated.ts';
