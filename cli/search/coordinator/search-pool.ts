/** Implements `Workers` with a pool of local threads. */
import type { ExperimentRequest } from '../../../sim/search/results/experiment-log.ts';
import type { FindingEntry } from '../../../reports/index.ts';
import { IS_REUSED } from '../../host/caller.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import { startProgramsThread, startThread } from '../../host/run-thread.ts';
import { WatchedThread } from '../../../harness/threads/watched-thread.ts';
import { ThreadPool, type Placement } from '../../../harness/threads/thread-pool.ts';
import { exitIfLost } from '../../host/lost-runs.ts';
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
import { LostWorker, type TimeoutSource } from '../../../harness/threads/watchdog.ts';
import type { Workers } from '../base/workers.ts';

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
  private readonly threads: ThreadPool;

  /** The pool takes over the threads of `built`, which have only built the same scenario. */
  constructor(setting: SearchSetting, threads: number, built?: SearchPool) {
    disableHelperThreads();
    this.size = threads;
    this.setting = setting;
    this.threads = new ThreadPool(threads, (isFresh) => this.start(isFresh), built?.threads);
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
        if (error instanceof LostWorker) throw exitIfLost(error, this.setting.scenario);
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
    // Investigations go first, so that a failure is reported at once.
    const placement = { isUrgent: true, group: runNameOf(inquiry) };
    return this.ask({ kind: 'investigate', ...inquiry }, timeout, placement, listener?.note);
  }

  experiment(request: ExperimentRequest, timeout: TimeoutSource, dropped?: AbortSignal): Promise<Experimented> {
    // Only the watchdog can end a run, and it does so at the next event.
    const timeoutUntilDropped = (): number => (dropped?.aborted === true ? 0 : timeout());
    return this.ask({ kind: 'experiment', request }, timeoutUntilDropped, { group: request.name });
  }

  /**
   * Runs the scenario without faults, to learn what it uses.
   * @throws LostWorker if the worker dies or hangs.
   */
  baseline(timeout: TimeoutSource, time: number = Infinity): Promise<Baseline> {
    return this.ask({ kind: 'baseline', time }, timeout);
  }

  report(request: ReportRequest, timeout: TimeoutSource): Promise<FindingEntry> {
    // The thread that has investigated the schedule or made the proof has the recordings that the report needs.
    return this.ask({ kind: 'report', ...request }, timeout, { group: runNameOf(request.finding.finding) });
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

  end(): Promise<void> {
    return this.threads.end((thread) => this.retire(thread));
  }

  private async retire(thread: WatchedThread): Promise<void> {
    if (spares.has(thread)) return;
    const resetting =
      IS_REUSED && thread.isIdle && thread.run<Reset>([this.setting, { kind: 'reset' }], () => Infinity);
    const reset = resetting && (await resetting.catch(() => undefined));
    if (reset && reset.isReusable) spares.add(thread);
    else await thread.end();
  }

  private start(isFresh: boolean): WatchedThread {
    const start = runsPrograms(this.setting.source ?? {}) ? startProgramsThread : startThread;
    return (isFresh ? undefined : takeSpare()) ?? new WatchedThread(start('search/worker/search-worker'));
  }

  private ask<T extends object>(
    task: SearchTask,
    timeout: TimeoutSource = () => Infinity,
    placement?: Placement,
    onNote?: InvestigationListener['note'],
  ): Promise<T> {
    return this.threads.use(async (thread) => {
      thread.onNote = onNote;
      const answer = await thread.run<T | WorkerError>([this.setting, task], timeout, this.setting.base);
      if ('refused' in answer) throw new Exit(answer.diverged ? ExitCode.diverged : ExitCode.usage, answer.refused);
      return answer;
    }, placement);
  }
}
