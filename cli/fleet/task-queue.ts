/**
 * The coordinator's queue of tasks for one search. Tasks without a valid result are sent again, so the search survives
 * the broker losing its data, and an invalid result only costs time.
 */
import type { Job, Queue, QueueEvents } from 'bullmq';
import type { Broker, JobPayload } from './broker.ts';
import {
  HANDED_BACK,
  signatureContext,
  queueOf,
  readResponse,
  SURVIVED,
  type TaskResponse,
  type FleetTask,
  type Seeding,
} from './messages.ts';
import type { Signer } from './signature.ts';

/** Thrown when a task has crashed every worker that ran it. */
export class PoisonTask extends Error {}

/** A task whose result is pending. */
interface Open {
  readonly task: FleetTask;
  readonly asked: number;
  /** The number of invalid results received. */
  readonly refused: number;
  readonly settle: (answer: TaskResponse) => void;
  readonly fail: (error: Error) => void;
}

export interface TaskQueueOptions extends Seeding {
  readonly broker: Broker;
  readonly seal: Signer;
  /** The id of the search in the fleet. */
  readonly search: string;
  readonly notify: (line: string) => void;
}

/** The interval for polling results whose events were lost, in milliseconds. */
const LOOK_MS = 2_000;

/** The number of invalid results for one task after which the search fails. */
const REFUSALS = 10;

/** The number of finished jobs that the broker retains for a disconnected coordinator. */
const KEPT = { count: 100 };

/**
 * How often the broker requeues a task that workers hand back on shutdown. After that, the coordinator sends it again.
 */
const ATTEMPTS = 50;

export class TaskQueue {
  private readonly options: TaskQueueOptions;
  private readonly queue: Queue<JobPayload, string>;
  private readonly events: QueueEvents;
  private readonly open = new Map<string, Open>();
  private readonly timer: NodeJS.Timeout;
  private isLooking = false;
  private count = 0;

  constructor(options: TaskQueueOptions) {
    const { broker, search } = options;
    this.options = options;
    this.queue = broker.queue(queueOf(search));
    this.events = broker.events(queueOf(search));
    this.events.on('completed', ({ jobId, returnvalue }) => this.take(jobId, returnvalue));
    // The next poll retries after an error.
    this.events.on('failed', ({ jobId }) => void this.lookFor(jobId).catch(() => undefined));
    this.timer = setInterval(() => void this.look(), LOOK_MS);
  }

  /**
   * Sends a task and returns its result. If `dropped` aborts, the promise never settles.
   * @throws PoisonTask if the task crashes every worker.
   */
  ask(task: FleetTask, dropped: AbortSignal): Promise<TaskResponse> {
    return new Promise((settle, fail) => {
      const id = this.send({ task, asked: performance.now(), refused: 0, settle, fail });
      dropped.addEventListener('abort', () => this.drop(id), { once: true });
    });
  }

  async end(): Promise<void> {
    clearInterval(this.timer);
    this.open.clear();
    await this.queue.obliterate({ force: true });
    await Promise.all([this.queue.close(), this.events.close()]);
  }

  private send(one: Open): string {
    const id = `t${++this.count}`;
    this.open.set(id, one);
    this.add(id, one);
    return id;
  }

  /** Enqueues a task. This is idempotent while the broker still has a job with the same id. */
  private add(id: string, { task }: Open): void {
    const { seal, search } = this.options;
    const sealed = seal.close(signatureContext(search, id, 'task'), task);
    // Investigations and proofs go first, because the search cannot end without them.
    const lifo = task.kind === 'experiment' ? task.request.proves !== undefined : task.kind !== 'schedules';
    const options = { jobId: id, lifo, attempts: ATTEMPTS, removeOnComplete: KEPT, removeOnFail: KEPT };
    // The connection's error handler reports broker errors. Lost tasks are sent again.
    this.queue.add(task.kind, { sealed }, options).catch(() => undefined);
  }

  private drop(id: string): void {
    if (this.open.delete(id)) this.queue.remove(id).catch(() => undefined);
  }

  private take(id: string, sealed: unknown): void {
    const one = this.open.get(id);
    if (one === undefined) return;
    const { seal, search, notify } = this.options;
    const place = signatureContext(search, id, 'answer');
    const answer = readResponse(seal.open(place, sealed), one.task, this.options);
    this.open.delete(id);
    if (answer !== undefined) return one.settle(answer);
    const refused = one.refused + 1;
    if (refused >= REFUSALS) return one.fail(new Error(`the fleet returned ${refused} invalid results for one task`));
    notify('rejected a forged or corrupt result and sent the task again');
    this.queue.remove(id).catch(() => undefined);
    this.send({ ...one, refused });
  }

  /**
   * Handles a task that the broker has given up on. This is a finding only if its workers crashed, not if they shut
   * down gracefully or lost their locks, as on a slow network.
   */
  private fail(id: string, { failedReason, progress }: Job): void {
    const one = this.open.get(id);
    if (one === undefined) return;
    this.open.delete(id);
    if (failedReason === HANDED_BACK || progress === SURVIVED) this.send(one);
    else one.fail(new PoisonTask('ended the process of every worker that ran it'));
  }

  /** Polls overdue tasks. A dropped connection can lose an event, and a broker restart can lose a task. */
  private async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    const now = performance.now();
    const late = [...this.open].filter(([, { asked }]) => now - asked > LOOK_MS);
    try {
      await Promise.all(late.map(([id]) => this.lookFor(id)));
    } catch {
      // The next poll retries.
    } finally {
      this.isLooking = false;
    }
  }

  private async lookFor(id: string): Promise<void> {
    const job = await this.queue.getJob(id);
    const one = this.open.get(id);
    if (one === undefined) return;
    if (job === undefined) return this.add(id, one);
    if (job.finishedOn === undefined) return;
    // Only the state shows the outcome: a completed job keeps the `failedReason` of an earlier attempt.
    const state = await job.getState();
    if (state === 'completed') this.take(id, job.returnvalue);
    else if (state === 'failed') this.fail(id, job);
  }
}
