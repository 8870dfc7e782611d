/** Repeats a finished run to explain it. */
import { parseSchedule, replayOptionsOf, reproOf } from '../../sim/index.ts';
import type { RunOptions, RunResult, Scenario } from '../../sim/index.ts';
import { trialOf } from '../../sim/search/trials/trial-runs.ts';
import type { Trial } from '../../sim/search/trials/trial.ts';
import { runLike, trialRunsOf } from './repeat-run.ts';

/** Returns undefined if the run ends with an error, which must not hide the failure that is being explained. */
export function rerun(result: RunResult, scenario: Scenario, changes: Partial<RunOptions> = {}): RunResult | undefined {
  const { seed, params, schedule } = result;
  const options = { ...replayOptionsOf(reproOf(result)), seed, params, faults: parseSchedule(schedule), ...changes };
  try {
    return runLike(result, scenario, options);
  } catch {
    return undefined;
  }
}

/** Like `rerun`, but reuses the runs of the checks and of other explanations, which is worthwhile for programs. */
export function sharedRerun(result: RunResult, scenario: Scenario, changes: Partial<Trial>): RunResult | undefined {
  try {
    return trialRunsOf(result, scenario).of({ ...trialOf(result), ...changes }).result;
  } catch {
    return undefined;
  }
}
