/** The jobs of a run thread, and its messages. Plans and results are plain data, so that they can cross threads. */
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { logLines } from './log-lines.ts';
import { replayLog } from './replay-log.ts';
import { replayForEntry, runForEntry } from './run-one.ts';
import type { JobContext } from '../host/job-context.ts';
import type { Design } from '../../design/core/design.ts';
import type { ConfigError, SimulationError } from '../../sim/index.ts';

type Work<Subject, Plan, Result> = (subject: Subject, plan: Plan, context: JobContext) => Promise<Result>;

/** Loads the code of a job on first use, so that `orrery run` does not wait for it. */
const lazy =
  <S, P, R>(load: () => Promise<Work<S, P, R>>): Work<S, P, R> =>
  async (subject, plan, context) =>
    (await load())(subject, plan, context);

const JOBS = {
  run: runForEntry,
  replay: replayForEntry,
  log: logLines,
  replayLog,
  export: lazy(async () => (await import('./export-run.ts')).exportRun),
  sweep: lazy(async () => (await import('../experiment/jobs.ts')).runSweep),
  capacity: lazy(async () => (await import('../experiment/jobs.ts')).searchCapacity),
  compare: lazy(async () => (await import('../experiment/jobs.ts')).runComparison),
  baseline: lazy(async () => (await import('../experiment/jobs.ts')).runBaseline),
  fault: lazy(async () => (await import('../experiment/jobs.ts')).injectFault),
  remedy: lazy(async () => (await import('./remedy-trial.ts')).measureTrial),
  journey: lazy(async () => (await import('../experiment/journey-step.ts')).measureStep),
  predict: lazy(async () => (await import('../learn/run-prediction.ts')).runPrediction),
};

export type Job = keyof typeof JOBS;
/** A job works on a loaded scenario, or on a design from which it creates its own scenarios. */
export type SubjectOf<J extends Job> = Parameters<(typeof JOBS)[J]>[0];
/** `limit` is the wall-clock timeout of one run, in milliseconds. */
export type PlanOf<J extends Job> = Parameters<(typeof JOBS)[J]>[1] & { readonly limit: number };
export type ResultOf<J extends Job> = Awaited<ReturnType<(typeof JOBS)[J]>>;

/** Does a job on the current thread. */
export const perform = <J extends Job>(
  job: J,
  subject: SubjectOf<J>,
  plan: PlanOf<J>,
  context: JobContext,
): Promise<ResultOf<J>> => JOBS[job](subject as never, plan as never, context) as Promise<ResultOf<J>>;

export interface RunTask extends Pick<LoadedScenario, 'bundle' | 'given' | 'pageScript'> {
  readonly job: Job;
  readonly plan: PlanOf<Job>;
  /** The name of the scenario. `nth` counts the earlier scenarios with that name in the user's file. */
  readonly name: string;
  readonly nth: number;
  /** The subject, if it is not a scenario. */
  readonly design?: Design;
}

/** A message from a job in progress. `partial` describes the run in which the thread was halted. */
export type RunNote =
  | { readonly partial: readonly string[] }
  | { readonly progress: string }
  | { readonly isRecording: true };

export interface RunResponse {
  readonly result?: unknown;
  /** The error that ended the job. Its message has the location in the user's code. */
  readonly error?:
    | Pick<SimulationError, 'rule' | 'message'>
    | Pick<ConfigError, 'field' | 'value' | 'expected' | 'message'>;
  /** The files to write, in order. Their contents are bytes, which transfer between threads without a copy. */
  readonly files: readonly (readonly [path: string, parts: readonly Uint8Array[]])[];
  /** The output that the scenario's code printed. */
  readonly printed: readonly (readonly [stream: 'stdout' | 'stderr', text: string])[];
}
