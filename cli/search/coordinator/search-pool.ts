/** A pool of local threads that implements `Workers`. */
import type { ExperimentRequest } from '../../../sim/search/results/experiment-log.ts';
import type { FindingEntry } from '../../../reports/index.ts';
import { IS_REUSED } from '../../host/caller.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import { startProgramsThread, startThread } from '../../host/run-thread.ts';
import { WatchedThread } from '../../host/watched-thread.ts';
import { disableHelperThreads } from '../../host/worker-threads.ts';
import { compareRecordings, type Repeated } from '../base/double-run.ts';
import { runsPrograms } from '../../../harness/load/loaded-scenario.ts';
import type { BisectionRequest } from '../../../sim/search/results/timing-failure.ts';
import type { AimRequest, AimResult } from '../../../sim/search/results/aimed-timing.ts';
import type { Stress } from '../../../sim/search/strategies/stressed-timing.ts';
import type {
  BatchOptions,
  Bisected,
  WallReaders,
  Experimented,
  InvestigationListener,
  Investigation,
  Baseline,
  OrderResult,
  OrderRequest,
  Recording,
  ReportRequest,
  Reset,
  WorkerError,
  Schedules,
  SearchSetting,
  SearchTask,
} from '../base/search-task.ts';
import { runNameOf } from '../../../harness/search/result-files.ts';
import type { InvestigationRequest } from '../../../sim/search/tasks.ts';
import { LostWorker, type TimeoutSource } from '../../host/watchdog.ts';
import type { Workers } from '../base/workers.ts';

type Waiter = (thread: WatchedThread | undefined) => void;

/** The threads of earlier searches, which have optimised the simulator's code. Only a process that is reused keeps any. */
const spares = new Set<WatchedThread>();

function takeSpare(): WatchedThread | undefined {
  const spare = [...spares].find(({ isIdle }) => isIdle);
  return spare && spares.delete(spare) ? spare : undefined;
}

export class SearchPool implements Workers {
  readonly size: number;
  readonly portion = { time: 200, schedules: 64 };
  private readonly setting: SearchSetting;
  private readonly threads = new Set<WatchedThread>();
  /** The free places of the pool. A place gets a thread when a task needs one. */
  private readonly free: (WatchedThread | undefined)[];
  /** The tasks that wait for a place. Investigations go first, so that a failure is reported at once. */
  private readonly waiting = { investigations: [] as Waiter[], others: [] as Waiter[] };
  /** The thread that has investigated each schedule or made each proof. It has the recordings that the reports need. */
  private readonly investigators = new Map<string, WatchedThread>();
  private hasEnded = false;

  /** The pool takes over the threads of `built`, which have only built the same scenario. */
  constructor(setting: SearchSetting, threads: number, built?: SearchPool) {
    disableHelperThreads();
    this.size = threads;
    this.setting = setting;
    for (const thread of built?.threads ?? []) this.threads.add(thread);
    this.free = [...Array<undefined>(threads - this.threads.size), ...this.threads];
  }

  /**
   * Builds the scenario's world. If that ends here, it also ends on the main thread, which then reports any error.
   * Returns whether it succeeded.
   * @throws Exit if the worker dies or hangs.
   */
  async build(limit: number): Promise<boolean> {
    return this.ask({ kind: 'build' }, () => limit).then(
      () => true,
      (error: unknown) => {
        if (error instanceof LostWorker) throw error.toExit(this.setting.scenario);
        return false;
      },
    );
  }

  schedules(
    indices: readonly number[],
    again = false,
    timeout: TimeoutSource = () => Infinity,
    options: BatchOptions = {},
  ): Promise<Schedules> {
    return this.ask({ kind: 'schedules', indices, again, ...options }, timeout);
  }

  bisect(request: BisectionRequest & { readonly timing: Stress }, timeout: TimeoutSource): Promise<Bisected> {
    return this.ask({ ...request, kind: 'bisect' }, timeout);
  }

  aim(request: AimRequest & { readonly timing: Stress }, timeout: TimeoutSource): Promise<AimResult> {
    return this.ask({ ...request, kind: 'aim' }, timeout);
  }

  wallReaders(timeout: TimeoutSource): Promise<WallReaders> {
    return this.ask({ kind: 'wall readers' }, timeout);
  }

  investigate(
    inquiry: InvestigationRequest,
    timeout: TimeoutSource,
    listener?: InvestigationListener,
  ): Promise<Investigation> {
    return this.ask({ kind: 'investigate', ...inquiry }, timeout, listener);
  }

  experiment(request: ExperimentRequest, timeout: TimeoutSource, dropped?: AbortSignal): Promise<Experimented> {
    // Only the watchdog can end a run, and it does so at the next event.
    return this.ask({ kind: 'experiment', request }, () => (dropped?.aborted === true ? 0 : timeout()));
  }

  /**
   * Runs the scenario without faults, to learn what it uses.
   * @throws LostWorker if the worker dies or hangs.
   */
  baseline(timeout: TimeoutSource, time: number = Infinity): Promise<Baseline> {
    return this.ask({ kind: 'baseline', time }, timeout);
  }

  report(request: ReportRequest, timeout: TimeoutSource): Promise<FindingEntry> {
    // A task takes the last free place.
    const at = this.free.indexOf(this.investigators.get(runNameOf(request.finding.finding)));
    if (at >= 0 && this.free[at] !== undefined) this.free.push(...this.free.splice(at, 1));
    return this.ask({ kind: 'report', ...request }, timeout);
  }

  async repeat(index: number): Promise<Repeated> {
    const reused = await this.ask<Recording>({ kind: 'record', index });
    // A pilot run would change the state of the fresh worker, and could hide a difference.
    const again = await this.ask<Recording>({ kind: 'record', index, schedule: reused.schedule }, undefined, {
      isFresh: true,
    });
    return compareRecordings(reused, again);
  }

  /** Does nothing, because the threads read the stop flag themselves. */
  propagateStop(): void {}

  /**
   * Runs an order search.
   * @throws LostWorker if the worker dies or hangs.
   */
  orders(inquiry: OrderRequest, timeout: TimeoutSource): Promise<OrderResult> {
    return this.ask({ kind: 'orders', ...inquiry }, timeout);
  }

  async end(): Promise<void> {
    this.hasEnded = true;
    await Promise.all([...this.threads].map((thread) => this.retire(thread)));
  }

  private async retire(thread: WatchedThread): Promise<void> {
    if (spares.has(thread)) return;
    const resetting =
      IS_REUSED && thread.isIdle && thread.run<Reset>([this.setting, { kind: 'reset' }], () => Infinity);
    const reset = resetting && (await resetting.catch(() => undefined));
    if (reset && reset.isReusable) spares.add(thread);
    else await thread.end();
  }

  private start(isFresh = false): WatchedThread {
    if (this.hasEnded) throw new Error('the pool has ended');
    const start = runsPrograms(this.setting.source ?? {}) ? startProgramsThread : startThread;
    const thread = (isFresh ? undefined : takeSpare()) ?? new WatchedThread(start('search/worker/search-worker'));
    this.threads.add(thread);
    return thread;
  }

  /** Runs a task at the next free place. With `isFresh`, it gets a thread of its own, so that no state carries over. */
  private async ask<T extends object>(
    task: SearchTask,
    timeout: TimeoutSource = () => Infinity,
    { isFresh = false, note }: Partial<InvestigationListener> & { readonly isFresh?: boolean } = {},
  ): Promise<T> {
    const queue = this.waiting[task.kind === 'investigate' ? 'investigations' : 'others'];
    let kept =
      this.free.length > 0
        ? this.free.pop()
        : await new Promise<WatchedThread | undefined>((take) => void queue.push(take));
    let thread: WatchedThread | undefined;
    try {
      thread = isFresh ? this.start(true) : (kept ??= this.start());
      thread.onNote = note;
      if (task.kind === 'investigate') this.investigators.set(runNameOf(task), thread);
      if (task.kind === 'experiment') this.investigators.set(task.request.name, thread);
      const answer = await thread.run<T | WorkerError>([this.setting, task], timeout, this.setting.base);
      if ('refused' in answer) throw new Exit(answer.diverged ? ExitCode.diverged : ExitCode.usage, answer.refused);
      return answer;
    } finally {
      if (isFresh) await thread?.end();
      if (thread?.isDead === true) this.threads.delete(thread);
      if (kept?.isDead === true) kept = undefined;
      // The caller sees the result before the next batch starts, because it may stop the search or investigate.
      if (this.waiting.others.length > 0) setImmediate(() => this.release(kept));
      else this.release(kept);
    }
  }

  private release(place: WatchedThread | undefined): void {
    const take = this.waiting.investigations.shift() ?? this.waiting.others.shift();
    if (take === undefined) this.free.push(place);
    else take(place);
  }
}
