/** The parts that the finders of hidden failures share. */
import type { Rerun, Verdict } from '../../sim/index.ts';

/** Called when a run has ended without a violation. Returns warnings. */
export type Finder = (verdicts: readonly Verdict[], rerun: Rerun) => readonly string[];

/** Fewer failures than this can be chance. */
export const LEAST_FAILURES = 5;

export interface Outcomes {
  total: number;
  failed: number;
}

/** Requests or calls that fail this often are broken for those who depend on them, whatever the SLO of all requests. */
export const isBroken = ({ total, failed }: Outcomes, share: number): boolean =>
  failed >= LEAST_FAILURES && failed >= share * total;
