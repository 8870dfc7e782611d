/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `latencySlo`. */
  latencySlo as answeredInTime,
} from './latency-slo.ts';
export {
  /** @deprecated Use `exactlyOnce`. */
  exactlyOnce as takesEffectOnce,
} from './exactly-once.ts';
export {
  /** @deprecated Use `goodputRecovers`. */
  goodputRecovers as goodputReturns,
} from './goodput.ts';
export {
  /** @deprecated Use `LATENCY_SLO`. */
  LATENCY_SLO as ANSWERED_IN_TIME,
} from './latency-slo.ts';
export type {
  /** @deprecated Use `LatencySloOptions`. */
  LatencySloOptions as AnsweredInTimeOptions,
} from './latency-slo.ts';
export {
  /** @deprecated Use `checkLinearizable`. */
  checkLinearizable as judgeLinearizable,
} from './linearizable.ts';
export type {
  /** @deprecated Use `ExactlyOnceOptions`. */
  ExactlyOnceOptions as EffectsOptions,
} from './exactly-once.ts';
export {
  /** @deprecated Use `viewMatchesLog`. */
  viewMatchesLog as viewIsFold,
} from './view-is-fold.ts';
export type {
  /** @deprecated Use `ViewMatchesLogOptions`. */
  ViewMatchesLogOptions as ViewIsFoldOptions,
} from './view-is-fold.ts';
export type {
  /** @deprecated Use `PredicateResult`. */
  PredicateResult as Answer,
} from './core/check.ts';
export type {
  /** @deprecated Use `CoordinatorState`. */
  CoordinatorState as Coordinated,
} from './invariants/atomic-commit.ts';
export type {
  /** @deprecated Use `InvariantOptions`. */
  InvariantOptions as ReadingOptions,
} from './invariants/shared-observer.ts';
export {
  /** @deprecated Use `ArrayLogView`. */
  ArrayLogView as ListedLog,
} from './invariants/log-trie.ts';
export type {
  /** @deprecated Use `ProtocolPeriods`. */
  ProtocolPeriods as OwnPeriods,
} from './invariants/swim-completeness.ts';

// Internal names that a release has exported. Other folders import them from sim/internal.ts.
export type { SideCall } from '../world/call-observer.ts';
export { backlogGrowth, type BacklogSample } from './steady-state/backlog-growth.ts';
export { isBacklogGauge, meanBetween } from './steady-state/backlog-trend.ts';
export { HORIZON } from './steady-state/forecast.ts';
export { checkIdOf, isCheckNamed } from './core/check-id.ts';
export { RECOVERY_SHARE } from './recovery-time.ts';
