/** The workers of a search as threads of this process. */
import { pathToFileURL } from 'node:url';
import { Tinypool } from 'tinypool';
import { durationText } from '../../sim/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { inPackage } from '../host/package-paths.ts';
import { keepWorkersToTheirThreads } from '../host/worker-threads.ts';
import { compareRecordings, type Repeated } from './double-run.ts';
import type {
  Inquiry,
  Investigation,
  OrderAnswer,
  OrderInquiry,
  Recording,
  Refusal,
  Schedules,
  SearchSetting,
  SearchTask,
} from './search-task.ts';
import { LostWorker, Pulse, watch, type Patience } from './watchdog.ts';
import type { Workers } from './workers.ts';

const WORKER = pathToFileURL(inPackage('dist/cli/search/search-worker.js')).href;

type Thread = Tinypool['threads'][number];

const exitText = (code: number): string =>
  `a worker ended with exit code ${code} in the middle of its work: does the scenario call process.exit?`;

/** A worker has ended by itself. */
class WorkerExit extends Exit {}

/** Why a worker died of a run, if that is what the error says. */
function deathOf(error: unknown): string | undefined {
  if (error instanceof WorkerExit) return 'ended its process';
  const isFull = (error as NodeJS.ErrnoException | undefined)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
  return isFull ? 'used up the memory of its worker' : undefined;
}

const secondsText = (ms: number): string => durationText(Math.round(ms) * 1_000);

export class SearchPool implements Workers {
  readonly size: number;
  readonly portion = { time: 200, schedules: 64 };
  private readonly setting: SearchSetting;
  private readonly pool: Tinypool;
  /** Its workers do one task each; there once a schedule has been repeated. */
  private fresh: SearchPool | undefined;
  /** How to tell those who wait for an answer that there will be none. */
  private readonly waiting = new Set<(error: unknown) => void>();
  private readonly watched = new WeakSet<Thread>();

  /** `fresh`: a worker does one task and is thrown away, so that nothing of it is left for the next. */
  constructor(setting: SearchSetting, threads: number, { fresh = false }: { readonly fresh?: boolean } = {}) {
    keepWorkersToTheirThreads();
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
    // Of a worker without a task; others may be queued for it.
    this.pool.on('error', (error) => {
      for (const tell of this.waiting) tell(error);
    });
  }

  schedules(indices: readonly number[], again = false, patience: Patience = () => Infinity): Promise<Schedules> {
    return this.askWatched((pulse) => ({ kind: 'schedules', pulse, indices, again }), patience);
  }

  investigate(inquiry: Inquiry, patience: Patience): Promise<Investigation> {
    return this.askWatched((pulse) => ({ kind: 'investigate', pulse, ...inquiry }), patience);
  }

  async repeat(index: number): Promise<Repeated> {
    this.fresh ??= new SearchPool(this.setting, 1, { fresh: true });
    return compareRecordings(...(await Promise.all([this.record(index), this.fresh.record(index)])));
  }

  /** Threads read the flag themselves. */
  heedStop(): void {}

  /** Throws LostWorker as the others do. */
  orders(inquiry: Omit<OrderInquiry, 'pulse'>, patience: Patience): Promise<OrderAnswer> {
    return this.askWatched((pulse) => ({ kind: 'orders', pulse, ...inquiry }), patience);
  }

  async end(): Promise<void> {
    await Promise.all([this.pool.destroy(), this.fresh?.end()]);
  }

  private record(index: number): Promise<Recording> {
    return this.ask({ kind: 'record', index });
  }

  private async askWatched<T extends object>(
    taskFor: (pulse: SharedArrayBuffer) => SearchTask,
    patience: Patience,
  ): Promise<T> {
    const pulse = new Pulse();
    const watchdog = new AbortController();
    const done = watch(pulse, patience, () => watchdog.abort());
    try {
      return await this.ask<T>(taskFor(pulse.buffer), watchdog.signal);
    } catch (error) {
      const why = watchdog.signal.aborted ? `did not end within ${secondsText(patience())}` : deathOf(error);
      throw why === undefined || pulse.begun === 0 ? error : new LostWorker(why, pulse.begun);
    } finally {
      done();
    }
  }

  private async ask<T extends object>(task: SearchTask, signal?: AbortSignal): Promise<T> {
    const answer = await this.answerTo<T | Refusal>(task, signal);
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

  /** The pool waits for ever for the answer of a worker that exits: it has to be told. One that it ended itself is no longer in it. */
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
