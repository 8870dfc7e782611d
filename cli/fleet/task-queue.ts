/**
 * The tasks of one search and their answers, as its coordinator sees them. Whatever is not answered is asked again, so a broker may forget everything, and an answer
 * that is not believed costs only time.
 */
import type { Queue, QueueEvents } from 'bullmq';
import type { Broker, Parcel } from './broker.ts';
import type { Entry } from './journal.ts';
import { HANDED_BACK, placeOf, queueOf, readAnswer, type Answer, type FleetTask } from './messages.ts';
import type { Seal } from './signature.ts';

export interface Received {
  readonly answer: Answer;
  readonly entry: Entry;
}

/** Every worker that had the task has died. */
export class DeadlyTask extends Error {}

/** Somebody waits for its answer. */
interface Open {
  readonly task: FleetTask;
  readonly asked: number;
  /** Answers that were not believed. */
  readonly refused: number;
  readonly settle: (received: Received) => void;
  readonly fail: (error: Error) => void;
}

export interface TaskQueueOptions {
  readonly broker: Broker;
  readonly seal: Seal;
  /** Name of the search among the members of the fleet. */
  readonly search: string;
  /** Seed of the search. */
  readonly seed: string;
  readonly tell: (line: string) => void;
}

/** Host time between two looks for answers whose events were lost, ms. */
const LOOK_MS = 2_000;

/** Answers to one task that may be refused before the search gives up. */
const REFUSALS = 10;

/** Finished jobs that the broker keeps, for a coordinator that was away. */
const KEPT = { count: 100 };

/** Times that the broker requeues a task that a leaving worker hands back. After that the coordinator sends it again. */
const ATTEMPTS = 50;

export class TaskQueue {
  private readonly options: TaskQueueOptions;
  private readonly queue: Queue<Parcel, string>;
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
    this.events.on('failed', ({ jobId, failedReason }) => this.fail(jobId, failedReason));
    this.timer = setInterval(() => void this.look(), LOOK_MS);
  }

  /** The answer. `dropped` ends the wait for it: then it never comes. Throws DeadlyTask. */
  ask(task: FleetTask, dropped: AbortSignal): Promise<Received> {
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

  /** A second time with the same id is none, as long as the broker knows the first. */
  private add(id: string, { task }: Open): void {
    const { seal, search } = this.options;
    const sealed = seal.close(placeOf(search, id, 'task'), task);
    // The end of a search waits for investigations, so they go first.
    const lifo = task.kind !== 'schedules';
    const options = { jobId: id, lifo, attempts: ATTEMPTS, removeOnComplete: KEPT, removeOnFail: KEPT };
    // Trouble of the broker is told where its connections are made, and what is lost is sent again.
    this.queue.add(task.kind, { sealed }, options).catch(() => undefined);
  }

  private drop(id: string): void {
    if (this.open.delete(id)) this.queue.remove(id).catch(() => undefined);
  }

  private take(id: string, sealed: unknown): void {
    const one = this.open.get(id);
    if (one === undefined) return;
    const { seal, search, seed, tell } = this.options;
    const place = placeOf(search, id, 'answer');
    const answer = readAnswer(seal.open(place, sealed), one.task, seed);
    this.open.delete(id);
    if (answer !== undefined) return one.settle({ answer, entry: { place, sealed: sealed as string } });
    const refused = one.refused + 1;
    if (refused >= REFUSALS) return one.fail(new Error(`${refused} answers to one task of the fleet were refused`));
    tell('refused an answer that was forged or damaged, and asked again');
    this.queue.remove(id).catch(() => undefined);
    this.send({ ...one, refused });
  }

  /** The broker has given up on the task. That is a finding only if its workers died, not if they shut down in order. */
  private fail(id: string, reason: string): void {
    const one = this.open.get(id);
    if (one === undefined) return;
    this.open.delete(id);
    if (reason === HANDED_BACK) this.send(one);
    else one.fail(new DeadlyTask('ended the process of every worker that ran it'));
  }

  /** An event may be lost with the connection, and a task with the broker. */
  private async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    const now = performance.now();
    const late = [...this.open].filter(([, { asked }]) => now - asked > LOOK_MS);
    try {
      await Promise.all(late.map(([id, one]) => this.lookFor(id, one)));
    } catch {
      // The next look comes anyway.
    } finally {
      this.isLooking = false;
    }
  }

  private async lookFor(id: string, one: Open): Promise<void> {
    const job = await this.queue.getJob(id);
    if (!this.open.has(id)) return;
    if (job === undefined) return this.add(id, one);
    if (job.finishedOn === undefined) return;
    // Only the state tells the outcome: a job that completed keeps the `failedReason` of an earlier attempt.
    const state = await job.getState();
    if (state === 'completed') this.take(id, job.returnvalue);
    else if (state === 'failed') this.fail(id, job.failedReason);
  }
}
