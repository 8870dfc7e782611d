/** Runs scenarios on worker threads. */
import type { Worker } from 'node:worker_threads';
import { SimulationError } from '../../sim/index.ts';
import { runThread } from '../host/run-thread.ts';
import type { RunPlan } from './run-one.ts';
import { READY, type RunResponse, type RunBroken, type RunTask } from './run-task.ts';
import { TaskQueue } from '../host/task-queue.ts';

/**
 * An error means that the scenario failed or crashed the thread. Undefined means that the main thread must run the
 * scenario itself.
 */
export type ThreadResult = RunResponse | SimulationError | undefined;

class Thread {
  readonly #worker: Worker;
  #ready = false;
  #dead = false;
  #tell: (answer: ThreadResult) => void = () => undefined;

  constructor(plan: RunPlan) {
    this.#worker = runThread();
    this.#worker.postMessage(plan);
    this.#worker.on('message', (message: RunResponse | RunBroken | typeof READY | undefined) => {
      if (message === READY) this.#ready = true;
      else
        this.#tell(
          message !== undefined && 'rule' in message ? new SimulationError(message.rule, message.message) : message,
        );
    });
    this.#worker.on('error', ({ message }: Error) => this.#die(message));
    this.#worker.on('exit', (code) => this.#die(`exit code ${code}`));
  }

  get isDead(): boolean {
    return this.#dead;
  }

  run(task: RunTask): Promise<ThreadResult> {
    return new Promise((resolve) => {
      this.#tell = resolve;
      if (this.#dead) resolve(undefined);
      else this.#worker.postMessage(task);
    });
  }

  end(): Promise<unknown> {
    return this.#worker.terminate();
  }

  /** If the thread died before it was ready, the host is at fault and not the scenario. */
  #die(why: string): void {
    this.#dead = true;
    this.#tell(
      this.#ready ? new SimulationError('thread', `the worker thread died during the run: ${why}`) : undefined,
    );
  }
}

export interface Threads {
  readonly count: number;
  /** The affinity group of each task. Tasks in one group run mostly the same code. */
  readonly kins: readonly string[];
  readonly plan: RunPlan;
  /** Builds a task when a thread takes it. */
  readonly taskOf: (i: number) => Promise<RunTask>;
}

/** Yields the results in task order, each as soon as it and all earlier ones are ready. */
export async function* resultsInOrder({ count, kins, plan, taskOf }: Threads): AsyncGenerator<ThreadResult> {
  const threads: Thread[] = [];
  const settle: ((answer: ThreadResult) => void)[] = [];
  const answers = Array.from(
    { length: kins.length },
    (_, i) => new Promise<ThreadResult>((resolve) => (settle[i] = resolve)),
  );
  const queue = new TaskQueue(kins);
  const work = async (lane: number): Promise<void> => {
    let thread: Thread | undefined;
    for (let i = queue.take(lane); i !== undefined; i = queue.take(lane)) {
      // Start the thread before building the task, because both take time.
      if (thread === undefined || thread.isDead) threads.push((thread = new Thread(plan)));
      const own = thread;
      settle[i]?.(
        await taskOf(i).then(
          (task) => own.run(task),
          () => undefined,
        ),
      );
    }
  };
  for (let i = 0; i < Math.min(count, kins.length); i++) void work(i);
  try {
    // Results contain whole reports, so each one is released after use.
    while (answers.length > 0) yield await answers.shift();
  } finally {
    queue.clear();
    await Promise.all(threads.map((thread) => thread.end()));
  }
}
