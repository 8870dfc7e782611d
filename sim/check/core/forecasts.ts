import type { Warning } from '../../base/diagnostics/warning.ts';
import type { Objective } from '../../slo/metric-limit.ts';
import type { SloEvidence } from './slo-course.ts';
import type { Verdict } from './verdict.ts';

/** Each method returns the verdict of a check that held, or an undecided one if a longer run would violate the check. */
export interface Forecasts {
  /** The longest outage that the scenario accepts, in µs. */
  readonly maxOutage?: number | undefined;
  /** `faults` are those that concern the checked component, by default all. */
  judge(
    held: Verdict,
    evidence: SloEvidence,
    faults?: readonly { readonly at: number; readonly until: number }[],
  ): Verdict;
  /** `gauges` are those of the run. */
  judgeMetric(held: Verdict, objective: Objective, gauges: readonly { scope: string; name: string }[]): Verdict;
  /** Returns the gaps about backlogs, unless a longer run has none. An audit calls it with the verdicts of the checks. */
  lasting(gaps: readonly Warning[], verdicts: readonly Verdict[]): readonly Warning[];
}
