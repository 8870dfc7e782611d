/** Repeats a run with the recording that its reports need. */
import {
  parseSchedule,
  replayOptionsOf,
  reproOf,
  run,
  s,
  type RunOptions,
  type RunResult,
  type Scenario,
  type TraceOptions,
} from '../../sim/index.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';
import { chooseRecordingWindow } from '../facts/recording.ts';
import { withCallLog } from '../../programs/os/base/explained.ts';
import { orAborted } from '../../sim/run/aborted-run.ts';

/** A run with more events is traced only in its most relevant window, and the report says so. */
export const WHOLE_RUN_EVENTS = 250_000;
const WINDOW_EVENTS = 100_000;
/** The maximum number of trace rows. An event takes two or three. */
const MAX_ROWS = 800_000;

/** Records the whole run. */
export const WHOLE: TraceOptions = { maxRows: MAX_ROWS };

/** Records the durations of calls, for the dashboard. */
export const TIMED = { latency: true } as const;

/** Returns the part of a run to record for its report. */
export function recordingOf(result: RunResult): TraceOptions {
  if (result.engine.events <= WHOLE_RUN_EVENTS) return WHOLE;
  const span = Math.max(s(1), Math.round((result.engine.reached * WINDOW_EVENTS) / result.engine.events));
  return { ...chooseRecordingWindow(result, span), maxRows: MAX_ROWS };
}

/** The call log of programs explains a failure. */
export const needsCallLog = ({ expectation, status }: RunResult): boolean => !expectation.met || status === 'violated';

/** Like `run`, but if an actor's exception has ended `earlier`, it returns the run up to such an exception. */
export const runLike = (earlier: RunResult, scenario: Scenario, options: RunOptions): RunResult =>
  earlier.error === undefined ? run(scenario, options) : orAborted(() => run(scenario, options));

export const repeatOptionsOf = (result: RunResult): RunOptions => ({
  ...replayOptionsOf(reproOf(result)),
  seed: result.seed,
  params: result.params,
  faults: parseSchedule(result.schedule),
});

/** The recording includes the call log if the run needs it. */
export function repeatRecorded(
  result: RunResult,
  scenario: Scenario,
  recording: Pick<RunOptions, 'record' | 'traffic'> = { record: { maxRows: 0 } },
): RunResult {
  const options = (): RunOptions => ({ ...repeatOptionsOf(result), record: false, ...recording });
  if (!needsCallLog(result)) return runLike(result, scenario, options());
  const explained = withCallLog(scenario, (watched) => runLike(result, watched, options()));
  // A program that inspects Node's internals can notice the recording. The log would then describe another run.
  return explained.callLog === undefined || explained.digest === result.digest
    ? explained
    : runLike(result, scenario, options());
}

/** Returns the result as it would be without tracing. */
export const unrecorded = ({ trace: _trace, traffic: _traffic, ...result }: RunResult): RunResult => result;

/** The runs with fewer faults that explain a result, by its list of operations, which all its annotated copies share. */
const explaining = new WeakMap<object, TrialRuns>();

/** Returns a runner that all explanations of one result share, so that none repeats another's run. */
export function trialRunsOf({ operations }: RunResult, scenario: Scenario): TrialRuns {
  const runs = explaining.get(operations) ?? new TrialRuns(scenario);
  explaining.set(operations, runs);
  return runs;
}
