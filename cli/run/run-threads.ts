/** Runs the jobs of commands on watched threads, with one time limit and one response to signals. */
import { printable } from '../../explain/base/printable.ts';
import { SimulationError, ConfigError } from '../../sim/index.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import { runThread } from '../host/run-thread.ts';
import { isDebugged } from '../../harness/host/debugger.ts';
import { TaskQueue } from '../host/task-queue.ts';
import { LostWorker } from '../host/watchdog.ts';
import { WatchedThread } from '../host/watched-thread.ts';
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

/** The lanes that have a job. */
const busy = new Set<Lane>();

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Makes Ctrl-C and SIGTERM stop all runs on threads, whose jobs then never end. `interrupt` gets the lines that describe
 * them, and must end the command. Returns the function that restores the default.
 */
export function onInterruption(interrupt: (partial: readonly string[]) => unknown): () => Promise<void> {
  let interrupted: Promise<unknown> | undefined;
  const onSignal = (): void => {
    interrupted ??= Promise.all([...busy].map((lane) => lane.interrupt())).then((all) => interrupt(all.flat()));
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

/** A thread that is replaced when a run has ended it. */
class Lane {
  #thread = new WatchedThread(runThread());
  #name = '';
  /** The worker's description of the run in which it was halted. */
  #partial: readonly string[] = [];
  #isInterrupted = false;
  readonly #progress: JobContext['progress'];

  constructor(progress?: JobContext['progress']) {
    this.#progress = progress;
  }

  async run<J extends Job>(job: J, subject: SubjectOf<J>, plan: PlanOf<J>, nth = 0): Promise<Delivery<J>> {
    if (this.#thread.isDead) this.#thread = new WatchedThread(runThread());
    const task: RunTask = { ...sourceOf(subject), job, plan, nth };
    this.#name = task.name;
    this.#partial = [];
    let isRecording = false;
    this.#thread.onNote = (note: RunNote): void => {
      if ('partial' in note) this.#partial = note.partial;
      else if ('progress' in note) this.#progress?.(note.progress);
      else isRecording = true;
    };
    try {
      const { result, error, files, printed } = await this.#response(task);
      return async (write) => {
        for (const [stream, text] of printed) process[stream].write(text);
        for (const [path, text] of files) write(path, text);
        if (error !== undefined) throw errorFrom(error);
        return result as ResultOf<J>;
      };
    } catch (error) {
      if (error instanceof LostWorker) {
        // Ending the thread delivers its last note.
        await this.end();
        const reportError = `a run for it ${error.message}${error.advice}`;
        if (isRecording) return this.run<J>(job, subject, { ...plan, reportError } as PlanOf<J>, nth);
        const partial = this.#partial;
        return async () => {
          for (const line of partial) process.stderr.write(`${line}\n`);
          // The entry of a run names its scenario, and a comparison has two.
          throw error.toExit(job === 'run' || job === 'compare' ? undefined : task.name);
        };
      }
      // The result or the error cannot cross threads, or the host cannot start one.
      return (write) => perform(job, subject, plan, { write, progress: this.#progress });
    }
  }

  async #response(task: RunTask): Promise<RunResponse> {
    busy.add(this);
    try {
      return await this.#thread.run<RunResponse>(task, () => task.plan.limit);
    } finally {
      busy.delete(this);
      if (this.#isInterrupted) await new Promise(() => undefined);
    }
  }

  async interrupt(): Promise<readonly string[]> {
    this.#isInterrupted = true;
    const place = await this.#thread.interrupt(YIELD_MS);
    return this.#partial.length > 0 || !place ? this.#partial : [printable(`? ${this.#name}  stopped${place}`)];
  }

  end(): Promise<void> {
    return this.#thread.end();
  }
}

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
  const lanes: Lane[] = [];
  const idle: Lane[] = [];
  const waiting: ((lane: Lane) => void)[] = [];
  let hasEnded = false;
  const acquire = (): Lane | Promise<Lane> => {
    if (idle.length > 0 || lanes.length === count)
      return idle.pop() ?? new Promise((resolve) => void waiting.push(resolve));
    const lane = new Lane(progress);
    lanes.push(lane);
    return lane;
  };
  const onLane: Execute = async <J extends Job>(
    job: J,
    subject: SubjectOf<J>,
    plan: PlanOf<J>,
  ): Promise<ResultOf<J>> => {
    const lane = await acquire();
    const deliver = await lane.run(job, subject, plan);
    if (hasEnded) throw new Error('the job was cancelled');
    const result = deliver(writeAtomically);
    // After an error, the waiting jobs do not start.
    await result;
    const next = waiting.shift();
    if (next === undefined) idle.push(lane);
    else next(lane);
    return result;
  };
  let restore: (() => Promise<void>) | undefined;
  const interruption = new Promise<never>((_, reject) => {
    restore = onInterruption((partial) =>
      reject(new Exit(ExitCode.interrupted, ['interrupted', ...partial].join('\n'))),
    );
  });
  try {
    return await Promise.race([work(onLane), interruption]);
  } finally {
    hasEnded = true;
    progress?.('');
    await Promise.all(lanes.map((lane) => lane.end()));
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
  const settle = new Map<number, (result: Delivery<'run'>) => void>();
  const results = groups.map((_, i) => new Promise<Delivery<'run'>>((resolve) => void settle.set(i, resolve)));
  const queue = new TaskQueue(groups);
  const lanes = groups.slice(0, count).map(() => new Lane());
  const work = async (lane: Lane, index: number): Promise<void> => {
    for (let i = queue.take(index); i !== undefined; i = queue.take(index)) {
      const result = await scenarioAt(i).then(
        ({ one, nth }) => lane.run('run', one, plan, nth),
        (error: Error) => () => Promise.reject(error),
      );
      settle.get(i)?.(result);
      settle.delete(i);
    }
  };
  for (const [index, lane] of lanes.entries()) void work(lane, index);
  try {
    // Results contain whole reports, so each one is released after use.
    for (let next = results.shift(); next !== undefined; next = results.shift()) yield await next;
  } finally {
    queue.clear();
    await Promise.all(lanes.map((lane) => lane.end()));
  }
}
