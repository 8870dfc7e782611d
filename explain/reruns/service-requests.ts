/** Gets the decoded requests and the call log of a run with programs, which only a recorded run has. */
import { run, type RunOptions, type RunResult, type Scenario } from '../../sim/index.ts';
import { withCallLog, type StackFocus } from '../../programs/os/base/explained.ts';
import { hasPrograms } from '../base/programs.ts';
import { repeatRecorded } from './repeat-run.ts';

/** Runs a scenario and records `serviceRequests` and `callLog`. By default, it keeps no trace rows. */
export const runExplained = (scenario: Scenario, options: RunOptions, focus?: StackFocus): RunResult =>
  withCallLog(scenario, (watched) => run(watched, { record: { maxRows: 0 }, ...options }), focus);

/**
 * Returns the result with the requests and the call log of `recorded`, the same run with a trace. Without it, a run that
 * needs an explanation is repeated.
 */
export function withServiceRequests(result: RunResult, scenario: Scenario, recorded: RunResult | undefined): RunResult {
  const { serviceRequests, callLog, digest } =
    recorded ?? (needsExplanation(result) ? repeatRecorded(result, scenario) : result);
  if (digest !== result.digest) return result;
  return { ...result, ...(serviceRequests && { serviceRequests }), ...(callLog && { callLog }) };
}

const needsExplanation = (result: RunResult): boolean =>
  !result.expectation.met && result.status === 'violated' && result.callLog === undefined && hasPrograms(result);
