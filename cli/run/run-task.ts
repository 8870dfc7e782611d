/** The jobs of a run thread, and its messages. Plans and results are plain data, so that they can cross threads. */
import type { LoadedScenario } from '../load/load-scenario.ts';
import { logLines } from './log-lines.ts';
import { replayLog } from './replay-log.ts';
import { replayForEntry, runForEntry, type Write } from './run-one.ts';

const JOBS = { run: runForEntry, replay: replayForEntry, log: logLines, replayLog };

export type Job = keyof typeof JOBS;
/** `limit` is the wall-clock timeout of one run, in milliseconds. */
export type PlanOf<J extends Job> = Parameters<(typeof JOBS)[J]>[1] & { readonly limit: number };
export type ResultOf<J extends Job> = Awaited<ReturnType<(typeof JOBS)[J]>>;

/** Does a job on the current thread. */
export const perform = <J extends Job>(
  job: J,
  one: LoadedScenario,
  plan: PlanOf<J>,
  write: Write,
): Promise<ResultOf<J>> => JOBS[job](one, plan as never, write) as Promise<ResultOf<J>>;

export interface RunTask extends Pick<LoadedScenario, 'bundle' | 'given' | 'pageScript'> {
  readonly job: Job;
  readonly plan: PlanOf<Job>;
  /** The name of the scenario. `nth` counts the earlier scenarios with that name in the user's file. */
  readonly name: string;
  readonly nth: number;
}

export interface RunResponse {
  readonly result?: unknown;
  /** The simulation error that ended the job. Its message has the location in the user's code. */
  readonly error?: { readonly rule: string; readonly message: string };
  /** The files to write, in order. Their contents are bytes, which transfer between threads without a copy. */
  readonly files: readonly (readonly [path: string, parts: readonly Uint8Array[]])[];
  /** The output that the scenario's code printed. */
  readonly printed: readonly (readonly [stream: 'stdout' | 'stderr', text: string])[];
}
