/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `livenessStart`. */
  livenessStart as owedSince,
} from './liveness-start.ts';
export {
  /** @deprecated Use `evenlySpacedInstants`. */
  evenlySpacedInstants as evenly,
} from './inevitability.ts';
export type {
  /** @deprecated Use `StrategyState`. */
  StrategyState as Course,
} from './order-strategy.ts';
export type {
  /** @deprecated Use `FaultReach`. */
  FaultReach as Reach,
} from './coverage.ts';
export {
  /** @deprecated Use `replayOrder`. */
  replayOrder as following,
} from '../world/director.ts';
