/** The number of runs that shrinking may use. It never depends on host time, so findings are deterministic. */
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';

export const FULL_BUDGET = 300;
const PROGRAM_BUDGET = 30;

/** The budget for finding out which faults of a schedule trigger its failure. */
export const TRIGGER_BUDGET = 24;

/** From this number of events, a run takes long enough for a user to notice hundreds of them. */
const LONG_RUN = 5_000;

/** Returns the budget for an example whose trigger is known. One fault in a long run leaves little to gain. */
export const exampleBudget = (budget: number, faults: number, events: number): number =>
  faults <= 1 && events >= LONG_RUN ? Math.min(budget, Math.max(FULL_BUDGET / 3, Math.floor(budget / 3))) : budget;

/** The number of runs that the analysis of one failure may have made in total at the end of each of its phases. */
export interface RunLimits {
  readonly secondSearch: number;
  readonly shrinking: number;
  /** For the necessity table, the timing, the regression test and the recovery. */
  readonly explaining: number;
  /** For the entry that accepts the finding. */
  readonly identifying: number;
}

/** Even the smallest budget leaves this many runs for explaining a failure, and then for identifying it. */
const RESERVE = 8;

/** `used` is the number of runs that it took to repeat the failure, and to tell it from the known ones. */
export function runLimitsOf(budget: number, used: number): RunLimits {
  const shrinking = used + Math.floor(1.75 * budget);
  const explaining = Math.max(used + 2 * budget, shrinking + RESERVE);
  return { secondSearch: used + Math.floor(0.75 * budget), shrinking, explaining, identifying: explaining + RESERVE };
}

export const hasPrograms = ({ nodes }: Pick<NemesisTopology, 'nodes'>): boolean =>
  nodes.some(({ hasProcess }) => hasProcess === true);

export const defaultBudget = (topology: NemesisTopology): number =>
  hasPrograms(topology) ? PROGRAM_BUDGET : FULL_BUDGET;

/** Runs of programs are expensive, so only a raised budget is spent on the times, severities and load too. */
export const onlyRemovesFaults = (topology: NemesisTopology, budget: number): boolean =>
  hasPrograms(topology) && budget <= PROGRAM_BUDGET;
