/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `livenessStart`. */
  livenessStart as owedSince,
} from './trials/liveness-start.ts';
export {
  /** @deprecated Use `evenlySpacedInstants`. */
  evenlySpacedInstants as evenly,
} from './results/inevitability.ts';
export type {
  /** @deprecated Use `StrategyState`. */
  StrategyState as Course,
} from './orders/order-strategy.ts';
export type {
  /** @deprecated Use `FaultReach`. */
  FaultReach as Reach,
} from './coverage/coverage.ts';
export {
  /** @deprecated Use `replayOrder`. */
  replayOrder as following,
} from '../world/director.ts';
