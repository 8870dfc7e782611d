/** The number of runs that shrinking may use. It never depends on host time, so findings are deterministic. */
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';

export const FULL_BUDGET = 300;
const PROGRAM_BUDGET = 30;

export const hasPrograms = ({ nodes }: NemesisTopology): boolean => nodes.some(({ hasProcess }) => hasProcess === true);

export const defaultBudget = (topology: NemesisTopology): number =>
  hasPrograms(topology) ? PROGRAM_BUDGET : FULL_BUDGET;

/** Runs of programs are expensive, so only a raised budget is spent on the times, severities and load too. */
export const onlyRemovesFaults = (topology: NemesisTopology, budget: number): boolean =>
  hasPrograms(topology) && budget <= PROGRAM_BUDGET;
