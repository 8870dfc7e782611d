/** A pool of local threads that implements `Workers`. */
import { pathToFileURL } from 'node:url';
import { Tinypool } from 'tinypool';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { inPackage } from '../host/package-paths.ts';
import { disableHelperThreads } from '../host/worker-threads.ts';
import { compareRecordings, type Repeated } from './double-run.ts';
import type {
  InvestigationRequest,
  Investigation,
  Observed,
  OrderResult,
  OrderRequest,
  Recording,
  WorkerError,
  ScheduleJson,
  Schedules,
  SearchSetting,
  SearchTask,
} from './search-task.ts';
import { LostWorker, Heartbeat, watch, type TimeoutSource } from './watchdog.ts';
import type { Workers } from './workers.ts';

const WORKER = pathToFileURL(inPackage('dist/cli/search/search-worker.js')).href;

type Thread = Tinypool['threads'][number];

const exitText = (code: number): string =>
  `a worker exited with code ${code} during a task; check whether the scenario calls process.exit`;

/** Thrown when a worker exits unexpectedly. */
class WorkerExit extends Exit {}

/** Returns the cause if the error means that a run killed its worker. */
function deathOf(error: unknown): string | undefined {
  if (error instanceof WorkerExit) return 'ended its process';
  const isFull = (error as NodeJS.ErrnoException | undefined)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
  return isFull ? 'used up the memory of its worker' : undefined;
}

export class SearchPool implements Workers {
  readonly size: number;
  readonly portion = { time: 200, schedules: 64 };
  private readonly setting: SearchSetting;
  private readonly pool: Tinypool;
  /** A pool of single-use workers. It is created when the first schedule is repeated. */
  private fresh: SearchPool | undefined;
  /** The reject callbacks of the pending tasks. */
  private readonly waiting = new Set<(error: unknown) => void>();
  private readonly watched = new WeakSet<Thread>();
  /** The heartbeats of finished tasks. They are reused, because shared memory is slow to be garbage collected. */
  private readonly spare: Heartbeat[] = [];

  /** With `fresh`, each worker runs one task and is then discarded, so that no state carries over. */
  constructor(setting: SearchSetting, threads: number, { fresh = false }: { readonly fresh?: boolean } = {}) {
    disableHelperThreads();
    this.size = threads;
    this.setting = setting;
    this.pool = new Tinypool({
      filename: WORKER,
      runtime: 'worker_threads',
      minThreads: fresh ? 0 : threads,
      maxThreads: threads,
      isolateWorkers: fresh,
      workerData: setting,
    });
    // This is an error of an idle worker. Tasks may be queued for it, so all pending tasks fail.
    this.pool.on('error', (error) => {
      for (const tell of this.waiting) tell(error);
    });
  }

  schedules(indices: readonly number[], again = false, patience: TimeoutSource = () => Infinity): Promise<Schedules> {
    return this.askWatched((pulse) => ({ kind: 'schedules', pulse, indices, again }), patience);
  }

  investigate(inquiry: InvestigationRequest, patience: TimeoutSource): Promise<Investigation> {
    return this.askWatched((pulse) => ({ kind: 'investigate', pulse, ...inquiry }), patience);
  }

  /**
   * Runs the scenario without faults, to learn what it uses.
   * @throws LostWorker if the worker dies or hangs.
   */
  baseline(patience: TimeoutSource): Promise<Observed> {
    return this.askWatched((pulse) => ({ kind: 'baseline', pulse }), patience);
  }

  async repeat(index: number): Promise<Repeated> {
    this.fresh ??= new SearchPool(this.setting, 1, { fresh: true });
    const worn = await this.record(index);
    // A pilot run would change the state of the fresh worker, and could hide a difference.
    return compareRecordings(worn, await this.fresh.record(index, worn.schedule));
  }

  /** Does nothing, because the threads read the stop flag themselves. */
  heedStop(): void {}

  /**
   * Runs an order search.
   * @throws LostWorker if the worker dies or hangs.
   */
  orders(inquiry: Omit<OrderRequest, 'pulse'>, patience: TimeoutSource): Promise<OrderResult> {
    return this.askWatched((pulse) => ({ kind: 'orders', pulse, ...inquiry }), patience);
  }

  async end(): Promise<void> {
    await Promise.all([this.pool.destroy(), this.fresh?.end()]);
  }

  private record(index: number, schedule?: ScheduleJson): Promise<Recording> {
    return this.ask({ kind: 'record', index, schedule });
  }

  private async askWatched<T extends object>(
    taskFor: (pulse: SharedArrayBuffer) => SearchTask,
    patience: TimeoutSource,
  ): Promise<T> {
    const pulse = this.spare.pop() ?? new Heartbeat();
    pulse.reset();
    const watchdog = new AbortController();
    const done = watch(pulse, patience, () => watchdog.abort());
    try {
      const answer = await this.ask<T>(taskFor(pulse.buffer), watchdog.signal);
      const timeout = done();
      if (timeout !== undefined) throw timeout;
      this.spare.push(pulse);
      return answer;
    } catch (error) {
      const timeout = done();
      const why = deathOf(error);
      throw why === undefined || pulse.beats === 0
        ? (timeout ?? error)
        : new LostWorker(why, pulse.begun, pulse.schedule);
    }
  }

  private async ask<T extends object>(task: SearchTask, signal?: AbortSignal): Promise<T> {
    const answer = await this.answerTo<T | WorkerError>(task, signal);
    if ('refused' in answer) throw new Exit(ExitCode.usage, answer.refused);
    return answer;
  }

  private async answerTo<T>(task: SearchTask, signal?: AbortSignal): Promise<T> {
    let tell: (error: unknown) => void = () => undefined;
    try {
      return await new Promise<T>((resolve, reject) => {
        tell = reject;
        this.waiting.add(tell);
        (this.pool.run(task, signal === undefined ? {} : { signal }) as Promise<T>).then(resolve, reject);
        this.watch();
      });
    } finally {
      this.waiting.delete(tell);
      this.watch();
    }
  }

  /**
   * Turns a worker's exit into an error, because Tinypool would wait for its result forever. Workers that the pool
   * terminated are no longer in its list.
   */
  private watch(): void {
    for (const thread of this.pool.threads) {
      if (this.watched.has(thread)) continue;
      this.watched.add(thread);
      thread.on('exit', (code: number) => {
        if (!this.pool.threads.includes(thread)) return;
        thread.emit('error', new WorkerExit(ExitCode.usage, exitText(code)));
        this.watch();
      });
    }
  }
}
