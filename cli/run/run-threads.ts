/** Scenarios on threads of their own. */
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { SimulationError } from '../../sim/index.ts';
import { inPackage } from '../host/package-paths.ts';
import type { RunPlan } from './run-one.ts';
import { READY, type RunAnswer, type RunBroken, type RunTask } from './run-task.ts';
import { keepWorkersToTheirThreads } from '../host/worker-threads.ts';
import { TaskQueue } from '../host/task-queue.ts';

const WORKER = pathToFileURL(inPackage('dist/cli/run/run-worker.js'));

/** An error: the thread died of the scenario. Undefined: the main thread has to run it to find out. */
export type ThreadAnswer = RunAnswer | SimulationError | undefined;

class Thread {
  readonly #worker: Worker;
  #ready = false;
  #dead = false;
  #tell: (answer: ThreadAnswer) => void = () => undefined;

  constructor(plan: RunPlan) {
    this.#worker = new Worker(WORKER, { workerData: plan });
    this.#worker.on('message', (message: RunAnswer | RunBroken | typeof READY | undefined) => {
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

  run(task: RunTask): Promise<ThreadAnswer> {
    return new Promise((resolve) => {
      this.#tell = resolve;
      if (this.#dead) resolve(undefined);
      else this.#worker.postMessage(task);
    });
  }

  end(): Promise<unknown> {
    return this.#worker.terminate();
  }

  /** One that has never been ready is the host's fault, not the scenario's. */
  #die(why: string): void {
    this.#dead = true;
    this.#tell(
      this.#ready ? new SimulationError('thread', `its thread died in the middle of the run: ${why}`) : undefined,
    );
  }
}

export interface Threads {
  readonly count: number;
  /** For each task a word: those with the same one run much the same code. */
  readonly kins: readonly string[];
  readonly plan: RunPlan;
  /** Asked for each task when a thread takes it. */
  readonly taskOf: (i: number) => Promise<RunTask>;
}

/** The answers to the tasks in their order, each as soon as it and those before it are there. */
export async function* answersInOrder({ count, kins, plan, taskOf }: Threads): AsyncGenerator<ThreadAnswer> {
  keepWorkersToTheirThreads();
  const threads: Thread[] = [];
  const settle: ((answer: ThreadAnswer) => void)[] = [];
  const answers = Array.from(
    { length: kins.length },
    (_, i) => new Promise<ThreadAnswer>((resolve) => (settle[i] = resolve)),
  );
  const queue = new TaskQueue(kins);
  const work = async (lane: number): Promise<void> => {
    let thread: Thread | undefined;
    for (let i = queue.take(lane); i !== undefined; i = queue.take(lane)) {
      // Started before the task is there: both take a while.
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
    // An answer holds whole pages: none is kept.
    while (answers.length > 0) yield await answers.shift();
  } finally {
    queue.clear();
    await Promise.all(threads.map((thread) => thread.end()));
  }
}
