/** A worker's involvement in one search: it takes tasks, runs them on local threads and returns the results. */
import type { Job, Worker } from 'bullmq';
import { Exit } from '../host/exit-codes.ts';
import { SearchPool } from '../search/coordinator/search-pool.ts';
import type { SearchSetting } from '../search/base/search-task.ts';
import { LostWorker } from '../../harness/threads/watchdog.ts';
import type { Broker, JobPayload } from './broker.ts';
import {
  HANDED_BACK,
  signatureContext,
  queueOf,
  readTask,
  SURVIVED,
  type TaskResponse,
  type FleetTask,
  type Result,
} from './messages.ts';
import type { Signer } from './signature.ts';

export interface ParticipationOptions {
  readonly broker: Broker;
  readonly seal: Signer;
  /** The id of the search in the fleet. `worker` is the id of this worker. */
  readonly search: string;
  readonly worker: string;
  readonly setting: SearchSetting;
  readonly threads: number;
  readonly notify: (line: string) => void;
}

/** A task is reassigned if its worker does not renew the lock for this many milliseconds. */
const LOCK_MS = 6_000;

/** The maximum number of workers that one task may crash. */
const DEATHS = 10;

/** The long-polling timeout for tasks, in seconds. */
const WAIT_S = 2;

/** BullMQ counts a lost lock as a stall, like the death of a worker. Reporting progress needs no lock. */
const markSurvived = (job: Job): void => void job.updateProgress(SURVIVED).catch(() => undefined);

interface Threads {
  readonly pool: SearchPool;
  /** The number of tasks in progress. */
  busy: number;
}

export class Participation {
  private readonly options: ParticipationOptions;
  private readonly worker: Worker<JobPayload, string>;
  /** The jobs in progress. This worker can have one several times, if it has lost its lock. */
  private readonly jobs = new Set<Job>();
  private threads: Threads;
  private isLeaving = false;

  constructor(options: ParticipationOptions) {
    const { broker, search, threads } = options;
    this.options = options;
    this.threads = this.begin(threads);
    this.worker = broker.worker(queueOf(search), (job) => this.process(job), {
      concurrency: threads,
      lockDuration: LOCK_MS,
      stalledInterval: LOCK_MS / 2,
      maxStalledCount: DEATHS,
      drainDelay: WAIT_S,
    });
    this.worker.on('lockRenewalFailed', (ids) => {
      for (const job of this.jobs) if (ids.includes(job.id ?? '')) markSurvived(job);
    });
  }

  /** Changes the number of threads. Tasks in progress finish on the old threads. */
  resize(threads: number): void {
    if (this.isLeaving || this.threads.pool.size === threads) return;
    const old = this.threads;
    this.threads = this.begin(threads);
    this.worker.concurrency = threads;
    this.endIfIdle(old);
  }

  /** Stops working on the search and returns unfinished tasks to the queue. */
  async leave(): Promise<void> {
    if (this.isLeaving) return;
    this.isLeaving = true;
    // Stop taking tasks first, or this worker could receive the tasks that it returns.
    const closed = this.worker.close();
    await this.threads.pool.end();
    await closed;
  }

  private begin(threads: number): Threads {
    return { pool: new SearchPool(this.options.setting, threads), busy: 0 };
  }

  private endIfIdle(threads: Threads): void {
    if (threads !== this.threads && threads.busy === 0) void threads.pool.end();
  }

  private async process(job: Job<JobPayload, string>): Promise<string> {
    const began = performance.now();
    this.jobs.add(job);
    try {
      return await this.answer(job.id ?? '', job.data);
    } finally {
      this.jobs.delete(job);
      // The lock may have expired since its last renewal.
      if (performance.now() - began > LOCK_MS / 2) markSurvived(job);
    }
  }

  private async answer(id: string, { sealed }: JobPayload): Promise<string> {
    const { seal, search, worker, setting, notify } = this.options;
    const task = readTask(seal.open(signatureContext(search, id, 'task'), sealed));
    // The coordinator rejects an empty response and sends the task again.
    if (task === undefined) return '';
    const difference = task.rejected?.[worker];
    if (difference !== undefined) {
      if (!this.isLeaving) notify(`leaving the search of ${setting.scenario}: ${difference}`);
      void this.leave().catch(() => undefined);
      throw new Error(HANDED_BACK);
    }
    const { threads } = this;
    threads.busy++;
    try {
      const answer: TaskResponse = {
        worker,
        threads: threads.pool.size,
        result: await this.resultOf(task, threads.pool),
      };
      return seal.close(signatureContext(search, id, 'answer'), answer);
    } finally {
      threads.busy--;
      this.endIfIdle(threads);
    }
  }

  private async resultOf(task: FleetTask, pool: SearchPool): Promise<Result> {
    try {
      return await resultOf(task, pool);
    } catch (error) {
      // The broker reassigns the task to another worker.
      if (this.isLeaving) throw new Error(HANDED_BACK, { cause: error });
      if (error instanceof LostWorker)
        return { kind: 'lost', why: error.message, begun: error.begun, schedule: error.schedule, code: error.code };
      return { kind: error instanceof Exit ? 'refused' : 'failed', why: (error as Error).message };
    }
  }
}

async function resultOf(task: FleetTask, pool: SearchPool): Promise<Result> {
  switch (task.kind) {
    case 'schedules':
      return { kind: task.kind, done: await pool.schedules(task.indices, true, () => task.patience) };
    case 'investigate':
      return { kind: task.kind, done: await pool.investigate(task.inquiry, () => task.patience) };
    case 'experiment':
      return { kind: task.kind, done: await pool.experiment(task.request, () => task.patience) };
    case 'repeat':
      return { kind: task.kind, done: await pool.repeat(task.index) };
  }
}
