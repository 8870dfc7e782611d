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
} from './coverage/coverage.ts';
export type { CallCoverage, CallFailure, CallResult } from './coverage/call-coverage.ts';
export type { UndecidedReason } from './coverage/undecided-reasons.ts';
export { checkDeterminism, firstDivergence, type Divergence, type EventText } from './trials/determinism.ts';
export { explore, type ExploreOptions, type SearchEvent } from './explore.ts';
export {
  evenlySpacedInstants,
  inevitability,
  type Inevitability,
  type InevitabilityOptions,
  type InevitabilityPoint,
} from './results/inevitability.ts';
export { investigate, type InvestigateOptions, type Investigated } from './results/investigate.ts';
export type { FindingIdentity, KnownFinding, KnownSummary } from './known/known-finding.ts';
export type { TriagedOutcome } from './known/triage.ts';
export { minimise, type Minimised, type MinimiseOptions } from './shrinking/minimise.ts';
export { livenessStart } from './trials/liveness-start.ts';
export { necessity, type NecessityOptions, type NecessityRow } from './shrinking/necessity.ts';
export { exhaustive, type ExhaustiveOptions } from './orders/exhaustive-orders.ts';
export {
  exploreOrders,
  searchOrders,
  type ExploreOrdersOptions,
  type OrderOutcome,
  type OrderSummary,
} from './orders/explore-orders.ts';
export type { OrderFinding } from './orders/order-finding.ts';
export { pct, pctBound, type PctOptions } from './orders/pct.ts';
export { randomOrder, type RandomOrderOptions } from './orders/random-order.ts';
export type { Chooser, StrategyState, Explored, Strategy } from './orders/order-strategy.ts';
export type { SearchOutcome } from './coverage/outcome.ts';
export type { SearchOptions } from './strategies/search-options.ts';
export { searchSchedules, SearchSpace } from './strategies/search.ts';
export type { SearchStrategy } from './strategies/strategy.ts';
export type { RegressionTest } from './shrinking/regression.ts';
export type { SearchRestrictions } from './strategies/restrictions.ts';
export {
  mergeSummaries,
  SEARCH_SCHEMA_VERSION,
  type ExperimentSummary,
  type FaultSeverity,
  type Finding,
  type SearchSummary,
  type Trigger,
} from './results/summary.ts';
export type { Aftermath } from '../run/aftermath.ts';
export { ENDS_WITHOUT_ERROR, type ErrorText, type Trial } from './trials/trial.ts';
export { wilson, type Proportion } from './results/wilson.ts';
export {
  replayOrder,
  orderRules,
  type Alternative,
  type ChosenOrder,
  type Director,
  type OrderOptions,
  type OrderRules,
  type Position,
} from '../world/directed/director.ts';
