/** Runs the jobs of commands on watched threads, with one time limit and one response to signals. */
import { printable } from '../../explain/base/printable.ts';
import { SimulationError, ConfigError } from '../../sim/index.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import { runThread } from '../host/run-thread.ts';
import { isDebugged } from '../../harness/host/debugger.ts';
import { exitIfLost, lossText } from '../host/lost-runs.ts';
import { ThreadPool } from '../../harness/threads/thread-pool.ts';
import { LostWorker } from '../../harness/threads/watchdog.ts';
import { WatchedThread } from '../../harness/threads/watched-thread.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { Write } from './run-one.ts';
import {
  perform,
  type Job,
  type PlanOf,
  type ResultOf,
  type RunResponse,
  type RunTask,
  type RunNote,
  type SubjectOf,
} from './run-task.ts';
import type { JobContext } from '../host/job-context.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';

/** Prints a job's output, writes its files, and returns its result or throws its error. */
export type Delivery<J extends Job> = (write: Write) => Promise<ResultOf<J>>;

/** The time for which an interruption waits until a run's code yields, in milliseconds. */
const YIELD_MS = 3_000;

const busy = new Set<RunningJob>();

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Makes Ctrl-C and SIGTERM stop all runs on threads, whose jobs then never end. `interrupt` gets the lines that describe
 * them, and must end the command. Returns the function that restores the default.
 */
export function onInterruption(interrupt: (partial: readonly string[]) => unknown): () => Promise<void> {
  let interrupted: Promise<unknown> | undefined;
  const onSignal = (): void => {
    interrupted ??= Promise.all([...busy].map((job) => job.interrupt())).then((all) => interrupt(all.flat()));
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  return async () => {
    // `timeout`, npm and shells signal both the process and its group, so the handler stays for a second signal.
    if (interrupted !== undefined) await interrupted;
    else for (const signal of SIGNALS) process.off(signal, onSignal);
  };
}

function sourceOf(subject: SubjectOf<Job>): Omit<RunTask, 'job' | 'plan' | 'nth'> {
  if (!('scenario' in subject)) return { name: subject.name, design: subject };
  // The plan of a Compose project has functions, which cannot cross threads.
  const { scenario, compose: _compose, ...source } = subject;
  return { ...source, name: scenario.name };
}

const errorFrom = (error: NonNullable<RunResponse['error']>): Error =>
  'rule' in error
    ? new SimulationError(error.rule, error.message)
    : Object.assign(new ConfigError(error.field, error.value, error.expected), { message: error.message });

const newThread = (): WatchedThread => new WatchedThread(runThread());

/** A job on its thread, with what the worker has said about it so far. */
class RunningJob {
  /** The worker's description of the run in which it was halted. */
  partial: readonly string[] = [];
  /** Whether the run has ended, and only its report is missing. */
  isRecording = false;
  readonly #thread: WatchedThread;
  readonly #task: RunTask;
  #isInterrupted = false;

  constructor(thread: WatchedThread, task: RunTask, progress: JobContext['progress']) {
    this.#thread = thread;
    this.#task = task;
    thread.onNote = (note: RunNote): void => {
      if ('partial' in note) this.partial = note.partial;
      else if ('progress' in note) progress?.(note.progress);
      else this.isRecording = true;
    };
  }

  async response(): Promise<RunResponse> {
    busy.add(this);
    try {
      return await this.#thread.run<RunResponse>(this.#task, () => this.#task.plan.limit);
    } finally {
      busy.delete(this);
      if (this.#isInterrupted) await new Promise(() => undefined);
    }
  }

  async interrupt(): Promise<readonly string[]> {
    this.#isInterrupted = true;
    const place = await this.#thread.interrupt(YIELD_MS);
    return this.partial.length > 0 || !place ? this.partial : [printable(`? ${this.#task.name}  stopped${place}`)];
  }
}

interface JobRequest<J extends Job> {
  readonly job: J;
  readonly plan: PlanOf<J>;
  readonly group?: string;
  readonly progress?: JobContext['progress'];
  /** Called when a thread takes the job. `nth` distinguishes the scenarios of a file that have the same name. */
  readonly prepare: () => Promise<{ readonly one: SubjectOf<J>; readonly nth: number }>;
}

async function runJob<J extends Job>(pool: ThreadPool, request: JobRequest<J>, isUrgent = false): Promise<Delivery<J>> {
  const { job, plan, group, progress, prepare } = request;
  const attempt = async (thread: WatchedThread): Promise<Delivery<J> | LostWorker> => {
    const { one, nth } = await prepare();
    const task: RunTask = { ...sourceOf(one), job, plan, nth };
    const running = new RunningJob(thread, task, progress);
    try {
      return deliveryOf(await running.response());
    } catch (error) {
      // The result or the error cannot cross threads, or the host cannot start one.
      if (!(error instanceof LostWorker)) return (write) => perform(job, one, plan, { write, progress });
      // Ending the thread delivers its last note.
      await thread.end();
      if (running.isRecording) return error;
      return async () => {
        for (const line of running.partial) process.stderr.write(`${line}\n`);
        // The entry of a run names its scenario, and a comparison has two.
        throw exitIfLost(error, job === 'run' || job === 'compare' ? undefined : task.name);
      };
    }
  };
  const outcome = await pool.use(attempt, { group, isUrgent });
  if (!(outcome instanceof LostWorker)) return outcome;
  const reportError = `a run for it ${lossText(outcome)}`;
  return runJob<J>(pool, { ...request, plan: { ...plan, reportError } as PlanOf<J> }, true);
}

const deliveryOf =
  <J extends Job>({ result, error, files, printed }: RunResponse): Delivery<J> =>
  async (write) => {
    for (const [stream, text] of printed) process[stream].write(text);
    for (const [path, text] of files) write(path, text);
    if (error !== undefined) throw errorFrom(error);
    return result as ResultOf<J>;
  };

type Execute = <J extends Job>(job: J, subject: SubjectOf<J>, plan: PlanOf<J>) => Promise<ResultOf<J>>;

/**
 * Lets `work` do jobs on up to `count` threads. Under a debugger they run on the main thread, where every debugger can
 * stop them.
 * @throws Exit if a run exceeds its time limit, or a signal interrupts the command.
 */
export async function withThreads<T>(
  count: number,
  progress: JobContext['progress'],
  work: (execute: Execute) => Promise<T>,
): Promise<T> {
  if (isDebugged()) return work((job, subject, plan) => perform(job, subject, plan, { write: writeAtomically }));
  const pool = new ThreadPool(count, newThread);
  let hasEnded = false;
  const onThread = async <J extends Job>(job: J, one: SubjectOf<J>, plan: PlanOf<J>): Promise<ResultOf<J>> => {
    const deliver = await runJob<J>(pool, { job, plan, progress, prepare: async () => ({ one, nth: 0 }) });
    if (hasEnded) throw new Error('the job was cancelled');
    return deliver(writeAtomically);
  };
  let restore: (() => Promise<void>) | undefined;
  const interruption = new Promise<never>((_, reject) => {
    restore = onInterruption((partial) =>
      reject(new Exit(ExitCode.interrupted, ['interrupted', ...partial].join('\n'))),
    );
  });
  try {
    return await Promise.race([work(onThread), interruption]);
  } finally {
    hasEnded = true;
    progress?.('');
    await pool.end();
    await restore?.();
  }
}

/** Does one job on a thread of its own. */
export const execute = <J extends Job>(
  job: J,
  subject: SubjectOf<J>,
  plan: PlanOf<J>,
  progress?: JobContext['progress'],
): Promise<ResultOf<J>> => withThreads(1, progress, (onThread) => onThread(job, subject, plan));

export interface Threads {
  readonly count: number;
  /** The affinity group of each scenario. Those in one group run mostly the same code. */
  readonly groups: readonly string[];
  readonly plan: PlanOf<'run'>;
  /** Prepares a scenario when a thread takes it. */
  readonly scenarioAt: (i: number) => Promise<{ readonly one: LoadedScenario; readonly nth: number }>;
}

/** Yields the results in scenario order, each as soon as it and all earlier ones are ready. */
export async function* resultsInOrder({ count, groups, plan, scenarioAt }: Threads): AsyncGenerator<Delivery<'run'>> {
  const pool = new ThreadPool(count, newThread);
  const results = groups.map((group, i) =>
    runJob(pool, { job: 'run', plan, group, prepare: () => scenarioAt(i) }).catch(
      (error: Error) => () => Promise.reject(error),
    ),
  );
  try {
    // Results contain whole reports, so each one is released after use.
    for (let next = results.shift(); next !== undefined; next = results.shift()) yield await next;
  } finally {
    await pool.end();
  }
}
