/** A worker's part in one search: takes its tasks, does them with threads of this process, and answers. */
import type { Worker } from 'bullmq';
import { Exit } from '../host/exit-codes.ts';
import { SearchPool } from '../search/search-pool.ts';
import type { SearchSetting } from '../search/search-task.ts';
import { LostWorker } from '../search/watchdog.ts';
import type { Broker, Parcel } from './broker.ts';
import { HANDED_BACK, placeOf, queueOf, readTask, type Answer, type FleetTask, type Result } from './messages.ts';
import type { Seal } from './signature.ts';

export interface ParticipationOptions {
  readonly broker: Broker;
  readonly seal: Seal;
  /** Name of the search, and of this worker, among the members of the fleet. */
  readonly search: string;
  readonly worker: string;
  readonly setting: SearchSetting;
  readonly threads: number;
}

/** After so long without a sign of life a worker's task goes to another one, ms. */
const LOCK_MS = 6_000;

/** Workers that may die of one task. */
const DEATHS = 10;

/** Seconds that a worker waits in one go for a task. */
const WAIT_S = 2;

interface Threads {
  readonly pool: SearchPool;
  /** Tasks that they are at. */
  busy: number;
}

export class Participation {
  private readonly options: ParticipationOptions;
  private readonly worker: Worker<Parcel, string>;
  private threads: Threads;
  private isLeaving = false;

  constructor(options: ParticipationOptions) {
    const { broker, search, threads } = options;
    this.options = options;
    this.threads = this.begin(threads);
    this.worker = broker.worker(queueOf(search), ({ id = '', data }) => this.answer(id, data), {
      concurrency: threads,
      lockDuration: LOCK_MS,
      stalledInterval: LOCK_MS / 2,
      maxStalledCount: DEATHS,
      drainDelay: WAIT_S,
    });
  }

  /** Has so many threads from now on; what is under way ends on the old ones. */
  resize(threads: number): void {
    if (this.threads.pool.size === threads) return;
    const old = this.threads;
    this.threads = this.begin(threads);
    this.worker.concurrency = threads;
    this.endIfIdle(old);
  }

  /** What is under way goes back, for others to do. */
  async leave(): Promise<void> {
    this.isLeaving = true;
    // First of all it takes nothing new, or what it gives back could come to it again.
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

  private async answer(id: string, { sealed }: Parcel): Promise<string> {
    const { seal, search, worker } = this.options;
    const task = readTask(seal.open(placeOf(search, id, 'task'), sealed));
    // No answer that anybody believes: who has asked asks again.
    if (task === undefined) return '';
    const { threads } = this;
    threads.busy++;
    try {
      const answer: Answer = { worker, threads: threads.pool.size, result: await this.resultOf(task, threads.pool) };
      return seal.close(placeOf(search, id, 'answer'), answer);
    } finally {
      threads.busy--;
      this.endIfIdle(threads);
    }
  }

  private async resultOf(task: FleetTask, pool: SearchPool): Promise<Result> {
    try {
      return await resultOf(task, pool);
    } catch (error) {
      // The broker gives the task to another worker.
      if (this.isLeaving) throw new Error(HANDED_BACK, { cause: error });
      if (error instanceof LostWorker) return { kind: 'lost', why: error.message, begun: error.begun };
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
    case 'repeat':
      return { kind: task.kind, done: await pool.repeat(task.index) };
  }
}
