/**
 * Searches for failures over random fault schedules and event orders, then shrinks and explains them.
 *
 * @module orrery/search
 */
export {
  coverageOf,
  mergeCoverage,
  neverFired,
  NO_COVERAGE,
  unexercised,
  type Coverage,
  type FaultReach,
  type UnexercisedCell,
} from './coverage.ts';
export type { CallCoverage, CallFailure, CallResult } from './call-coverage.ts';
export type { UndecidedReason } from './undecided-reasons.ts';
export { checkDeterminism, firstDivergence, type Divergence, type EventText } from './determinism.ts';
export { explore, type ExploreOptions, type SearchEvent } from './explore.ts';
export {
  evenlySpacedInstants,
  inevitability,
  type Inevitability,
  type InevitabilityOptions,
  type InevitabilityPoint,
} from './inevitability.ts';
export { investigate, type InvestigateOptions, type Investigated } from './investigate.ts';
export { minimise, type Minimised, type MinimiseOptions } from './minimise.ts';
export { livenessStart } from './liveness-start.ts';
export { necessity, type NecessityOptions, type NecessityRow } from './necessity.ts';
export { exhaustive, type ExhaustiveOptions } from './exhaustive-orders.ts';
export {
  exploreOrders,
  searchOrders,
  type ExploreOrdersOptions,
  type OrderOutcome,
  type OrderSummary,
} from './explore-orders.ts';
export type { OrderFinding } from './order-finding.ts';
export { pct, pctBound, type PctOptions } from './pct.ts';
export { randomOrder, type RandomOrderOptions } from './random-order.ts';
export type { Chooser, StrategyState, Explored, Strategy } from './order-strategy.ts';
export { searchSchedules, SearchSpace, type SearchOptions, type SearchOutcome } from './search.ts';
export type { SearchStrategy } from './strategy.ts';
export type { RegressionTest } from './regression.ts';
export type { SearchRestrictions } from './restrictions.ts';
export {
  mergeSummaries,
  SEARCH_SCHEMA_VERSION,
  type ExperimentSummary,
  type FaultSeverity,
  type Finding,
  type SearchSummary,
  type Trigger,
} from './summary.ts';
export type { Aftermath } from '../run/aftermath.ts';
export { ENDS_WITHOUT_ERROR, type ErrorText, type Trial } from './trial.ts';
export { wilson, type Proportion } from './wilson.ts';
export {
  replayOrder,
  orderRules,
  type Alternative,
  type ChosenOrder,
  type Director,
  type OrderOptions,
  type OrderRules,
  type Position,
} from '../world/director.ts';
export * from './deprecated.ts';
