/** Gets the decoded requests and the call log of a run with programs, which only a recorded run has. */
import {
  parseSchedule,
  replayOptionsOf,
  reproOf,
  run,
  type RunOptions,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';
import { withCallLog } from '../../programs/os/base/explained.ts';

/** Runs a scenario and records `serviceRequests` and `callLog`. By default, it keeps no trace rows. */
export const runExplained = (scenario: Scenario, options: RunOptions): RunResult =>
  withCallLog(scenario, (watched) => run(watched, { record: { maxRows: 0 }, ...options }));

/** Repeats a run with a recording. If the run has failed, this includes the call log. */
export function repeatRecorded(
  result: RunResult,
  scenario: Scenario,
  recording: Pick<RunOptions, 'record' | 'traffic'> = { record: { maxRows: 0 } },
): RunResult {
  const options = (): RunOptions => ({
    ...replayOptionsOf(reproOf(result)),
    seed: result.seed,
    params: result.params,
    faults: parseSchedule(result.schedule),
    record: false,
    ...recording,
  });
  if (result.expectation.met && result.status !== 'violated') return run(scenario, options());
  const explained = runExplained(scenario, options());
  // A program that inspects Node's internals can notice the recording. The log would then describe another run.
  return explained.callLog === undefined || explained.digest === result.digest ? explained : run(scenario, options());
}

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

const needsExplanation = ({ expectation, status, nodes, callLog }: RunResult): boolean =>
  !expectation.met &&
  status === 'violated' &&
  callLog === undefined &&
  nodes.some(({ role, service }) => role === 'program' || service !== undefined);
