/** The interface of strategies that choose the event order in each run of an exploration. */
import type { Alternative, OrderRules, Position } from '../../world/directed/director.ts';

/** Makes the decisions of one run, like `Director.choose`. */
export type Chooser = (alternatives: readonly Alternative[], position: Position) => number;

/** Statistics of a finished run, for the strategy. */
export interface Explored {
  /** The number of decisions in the run. */
  readonly choices: number;
  /** The number of causal chains in the run. */
  readonly chains: number;
  /** True if the run reached the limit on decisions, so that later orders were not explored. */
  readonly cut: boolean;
}

/** The state of a strategy during one exploration. */
export interface StrategyState {
  /** Returns the chooser for run `index` (0, 1, …), or undefined if no order is left to try. */
  begin(index: number): Chooser | undefined;
  /** Called when the run has finished. */
  end(run: Explored): void;
  /** True if every order that the rules allow, or an equivalent one, has been tried. */
  readonly complete: boolean;
  /** The number of distinct states at decision points, if the strategy tracks states. */
  readonly states?: number | undefined;
}

/** A strategy for exploring event orders, such as `pct`, `exhaustive` or `randomOrder`. */
export interface Strategy {
  /** A display name, such as `pct, depth 3`. */
  readonly name: string;
  /** The maximum number of runs. */
  readonly runs: number;
  /** The default of the rule `randomValues`. */
  readonly randomValues?: number;
  /** Starts an exploration. All random choices derive from `seed`. */
  start(seed: string, rules: OrderRules): StrategyState;
}
