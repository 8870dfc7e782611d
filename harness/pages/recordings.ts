/**
 * Repeats runs of programs with a trace and a call log, which is two or three times as expensive as a plain run. The
 * last recordings are kept, so that one run confirms a finding and then provides its evidence and its report.
 */
import { canonicalJson } from '../../sim/base/values/json.ts';
import {
  parseSchedule,
  replayOptionsOf,
  run,
  type Repro,
  type RunOptions,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';
import { withCallLog } from '../../programs/os/base/explained.ts';
import { conflictingUses } from '../load/uses.ts';
import { recordingOf, repeatRecorded, TIMED, WHOLE, WHOLE_RUN_EVENTS } from '../../explain/reruns/repeat-run.ts';
import { orAborted } from '../../sim/run/aborted-run.ts';

type RunIdentity = Pick<Repro, 'seed' | 'digest' | 'owedFrom'> & Pick<RunResult, 'scenario' | 'params' | 'schedule'>;

/** A recording can take tens of megabytes. */
const MAX_KEPT = 6;

const kept = new Map<string, RunResult>();

const keyOf = ({ scenario, seed, params, schedule, owedFrom, digest }: RunIdentity): string =>
  canonicalJson({ scenario, seed, params, schedule, owedFrom, digest });

function keep(key: string, recorded: RunResult): void {
  kept.set(key, recorded);
  for (const oldest of [...kept.keys()].slice(0, -MAX_KEPT)) kept.delete(oldest);
}

/** Runs with a recording at the first attempt, which suits a run that will probably fail and then need a report. */
export function recordedRun(scenario: Scenario, options: RunOptions): RunResult {
  const result = withCallLog(scenario, (watched) => run(watched, { ...options, record: WHOLE, traffic: TIMED }));
  if (result.status === 'violated' && result.engine.events <= WHOLE_RUN_EVENTS) keep(keyOf(result), result);
  return result;
}

/** Returns the recording of a result or a repro, if this thread has one. */
export const keptRecording = (run: RunIdentity): RunResult | undefined => kept.get(keyOf(run));

/**
 * Replays a repro with its recording at once. Returns undefined if that cannot stand for a plain replay: if the run is too
 * long to record in full, or if the same files give another digest, because a program may have noticed the recording.
 */
export function recordedReplay(scenario: Scenario, repro: Repro): RunResult | undefined {
  const { seed, params, schedule, digest, order, uses } = repro;
  if (order !== undefined) return undefined;
  const faults = parseSchedule(schedule);
  const options = { ...replayOptionsOf(repro), seed, params, faults, record: WHOLE, traffic: TIMED };
  const result = withCallLog(scenario, (watched) => orAborted(() => run(watched, options)));
  const isFaithful =
    result.digest === digest || (result.error === undefined && conflictingUses(uses, result.uses).length > 0);
  return isFaithful && result.engine.events <= WHOLE_RUN_EVENTS ? result : undefined;
}

/** Returns an independent repetition of `result`, or undefined if that ends with an error. */
export function recordAgain(result: RunResult, scenario: Scenario): RunResult | undefined {
  try {
    const recorded =
      keptRecording(result) ?? repeatRecorded(result, scenario, { record: recordingOf(result), traffic: TIMED });
    if (recorded.digest === result.digest) keep(keyOf(result), recorded);
    return recorded;
  } catch {
    return undefined;
  }
}
