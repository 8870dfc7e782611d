/** Repeats a finished run to explain it. */
import { parseSchedule, replayOptionsOf, reproOf, run } from '../../sim/index.ts';
import type { RunOptions, RunResult, Scenario } from '../../sim/index.ts';

/** Returns undefined if the run ends with an error, which must not hide the failure that is being explained. */
export function rerun(result: RunResult, scenario: Scenario, changes: Partial<RunOptions> = {}): RunResult | undefined {
  const { seed, params, schedule } = result;
  const options = { ...replayOptionsOf(reproOf(result)), seed, params, faults: parseSchedule(schedule), ...changes };
  try {
    return run(scenario, options);
  } catch {
    return undefined;
  }
}
