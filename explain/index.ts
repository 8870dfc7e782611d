/** Works out why a run failed. It analyses the run's recording, and repeats the run where only that can tell. */
import type { Micros, RunResult, Scenario, Verdict } from '../sim/index.ts';
import { withEvidence, type EvidenceOptions } from './reruns/passing-run.ts';
import { leadingVerdict } from './facts/headline.ts';
import { violationTime } from './facts/violation-time.ts';
import { withDatedLoss } from './reruns/date-loss.ts';
import { withSteps } from './reruns/recorded-steps.ts';
import { withServiceRequests } from './reruns/service-requests.ts';
import { withUnneededFaults } from './reruns/unneeded-faults.ts';

export interface ExplainOptions extends EvidenceOptions {
  /** Returns the same run with a trace, if the caller needs one anyway. It gets the result with the time of its loss. */
  readonly record?: (result: RunResult) => RunResult | undefined;
  /** Whether to select the steps, which can cost a run. The default is true. */
  readonly hasSteps?: boolean;
}

export interface Explanation {
  /** The run with its steps, its evidence, the event that lost a write, and marks on the faults that do not matter. */
  readonly result: RunResult;
  /** The verdict that is explained, and the time of its violation. */
  readonly verdict: Verdict | undefined;
  readonly at: Micros | undefined;
  /** The result of `record`. */
  readonly recorded: RunResult | undefined;
}

export function explain(run: RunResult, scenario: Scenario, options: ExplainOptions = {}): Explanation {
  const { finding, mayRerun = true, hasSteps = true } = options;
  let result = finding === undefined ? run : { ...run, leadingCheck: finding.property };
  if (mayRerun && (finding !== undefined || !run.expectation.met)) {
    result = withDatedLoss(result, scenario);
  }
  // Shrinking has already removed the faults that a finding does not need.
  if (mayRerun && finding === undefined && (hasSteps || !run.expectation.met))
    result = withUnneededFaults(result, scenario);
  const recorded = options.record?.(result);
  result = withEvidence(withServiceRequests(result, scenario, recorded), scenario, options);
  if (hasSteps) result = withSteps(result, scenario, recorded, options);
  const verdict = result.verdicts.find(({ check }) => check === finding?.property) ?? leadingVerdict(result);
  const step = result.experiment === undefined ? result.steps?.find(({ kind }) => kind === 'violation') : undefined;
  const at = verdict?.witness && (step?.at ?? violationTime(verdict, result));
  return { result, verdict, at, recorded };
}
