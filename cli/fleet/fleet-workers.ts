/**
 * Implements `Workers` by sending tasks to a fleet instead of local threads. After the user interrupts the search, the
 * remaining work runs locally, so that shutdown never waits for the fleet or an unavailable broker.
 */
import type { ExperimentRequest } from '../../sim/search/results/experiment-log.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { Uses } from '../../harness/load/uses.ts';
import { differencesText } from '../search/base/code-digest.ts';
import type { Repeated } from '../search/base/double-run.ts';
import { SearchPool } from '../search/coordinator/search-pool.ts';
import {
  Stop,
  type Experimented,
  type InvestigationListener,
  type Investigation,
  type Schedules,
  type SearchSetting,
} from '../search/base/search-task.ts';
import type { Observed } from '../../harness/search/run-observer.ts';
import type { InvestigationRequest } from '../../sim/search/tasks.ts';
import { LostWorker, type TimeoutSource } from '../../harness/threads/watchdog.ts';
import type { Workers } from '../search/base/workers.ts';
import type { Announcer } from './announcer.ts';
import { CodeVerifier } from './code-verifier.ts';
import { Members } from './members.ts';
import type { FleetTask } from './messages.ts';
import { PoisonTask, type TaskQueue } from './task-queue.ts';

export interface FleetWorkersOptions {
  readonly setting: SearchSetting;
  /** The files and versions that the coordinator's run without faults uses. */
  readonly baseline: Uses;
  readonly tasks: TaskQueue;
  readonly announcer: Announcer;
  /** The approximate maximum number of fleet threads that the search may use. */
  readonly most: number;
  readonly notify: (line: string) => void;
}

/** If no result has arrived after this many milliseconds, a hint explains how to start workers. */
const NO_WORKER_WARNING_MS = 5_000;

/** The timeout for disconnecting from the broker, in milliseconds. */
const LEAVE_MS = 2_000;

const observedIn = (batches: readonly Observed[]): Observed => ({
  uses: Object.fromEntries(batches.flatMap(({ uses = {} }) => Object.entries(uses))),
  warnings: batches.flatMap(({ warnings = [] }) => warnings),
});

export class FleetWorkers implements Workers {
  /** Batches are large because each task costs the coordinator a few milliseconds regardless of its size. */
  readonly portion = { time: 1_000, schedules: 512 };
  private readonly options: FleetWorkersOptions;
  private readonly stopFlag: Int32Array;
  private readonly members = new Members();
  /** Listeners that are called whenever the stop flag changes. */
  private readonly waiting = new Set<() => void>();
  private readonly noWorkerTimer: NodeJS.Timeout;
  private readonly verifier: CodeVerifier;
  /** The difference in the code of each rejected worker. */
  private readonly rejected: Record<string, string> = {};
  /** A local thread, started only to verify code, to confirm a failure, or after the search is interrupted. */
  private own: SearchPool | undefined;

  constructor(options: FleetWorkersOptions) {
    this.options = options;
    this.stopFlag = new Int32Array(options.setting.stop);
    this.verifier = new CodeVerifier(options.baseline, (task) => this.runHere(task));
    this.noWorkerTimer = setTimeout(
      () =>
        options.notify(
          'no worker has responded yet; run orrery worker on any machine with the same code (a worker with other code prints what differs)',
        ),
      NO_WORKER_WARNING_MS,
    );
  }

  get size(): number {
    return Math.max(1, Math.min(this.options.most, this.members.threads));
  }

  async schedules(indices: readonly number[], again: boolean, timeout: TimeoutSource): Promise<Schedules> {
    const task: FleetTask = { kind: 'schedules', indices, patience: timeout() };
    try {
      return await this.ask(task, (stop) => {
        if (!again) return stop < Stop.schedules ? undefined : { outcomes: [], took: 0 };
        return stop < Stop.everything ? undefined : this.here().schedules(indices, again, timeout);
      });
    } catch (error) {
      if (!(error instanceof PoisonTask)) throw error;
      if (indices.length === 1) throw new LostWorker('poison', error.message, 1);
      return this.oneByOne(indices, timeout);
    }
  }

  /** The fleet sends no intermediate results, so a local thread confirms a failure while the fleet shrinks it. */
  async investigate(
    inquiry: InvestigationRequest,
    timeout: TimeoutSource,
    listener?: InvestigationListener,
  ): Promise<Investigation> {
    let isPending = true;
    if (listener?.isReported === true && inquiry.minimiseRuns > 0) {
      const note: typeof listener.note = (news) => isPending && news.runs === undefined && listener.note(news);
      // The fleet's investigation reports any error.
      this.here()
        .investigate({ ...inquiry, minimiseRuns: 0, futures: 0 }, timeout, { ...listener, note })
        .catch(() => undefined);
    }
    const task: FleetTask = { kind: 'investigate', inquiry, patience: timeout() };
    try {
      return await this.ask<Investigation>(task, (stop) => {
        if (stop < Stop.everything) return undefined;
        return inquiry.minimiseRuns > 0 ? { begun: false, runs: 0 } : this.here().investigate(inquiry, timeout);
      });
    } catch (error) {
      throw error instanceof PoisonTask ? new LostWorker('poison', error.message, 1) : error;
    } finally {
      isPending = false;
    }
  }

  async experiment(request: ExperimentRequest, timeout: TimeoutSource, dropped: AbortSignal): Promise<Experimented> {
    const withdraw = (): void => this.propagateStop();
    dropped.addEventListener('abort', withdraw);
    try {
      const task: FleetTask = { kind: 'experiment', request, patience: timeout() };
      return await this.ask<Experimented>(task, () => (dropped.aborted ? { outcome: {} } : undefined));
    } catch (error) {
      throw error instanceof PoisonTask ? new LostWorker('poison', error.message, 1) : error;
    } finally {
      dropped.removeEventListener('abort', withdraw);
    }
  }

  repeat(index: number): Promise<Repeated> {
    return this.ask<Repeated>({ kind: 'repeat', index }, () => undefined);
  }

  propagateStop(): void {
    for (const notify of this.waiting) notify();
  }

  async end(): Promise<void> {
    clearTimeout(this.noWorkerTimer);
    const { tasks, announcer } = this.options;
    const leaving = Promise.all([tasks.end(), announcer.end()]).catch(() => undefined);
    let timer: NodeJS.Timeout | undefined;
    const enough = new Promise((done) => (timer = setTimeout(done, LEAVE_MS)));
    await Promise.all([Promise.race([leaving, enough]), this.own?.end()]);
    clearTimeout(timer);
  }

  /** Runs the schedules separately to find out which of them crashed the worker processes. */
  private async oneByOne(indices: readonly number[], timeout: TimeoutSource): Promise<Schedules> {
    const done: Schedules[] = [];
    for (const [i, index] of indices.entries()) {
      try {
        done.push(await this.schedules([index], true, timeout));
      } catch (error) {
        throw error instanceof LostWorker ? error.at(i + 1) : error;
      }
    }
    return {
      outcomes: done.flatMap(({ outcomes }) => outcomes),
      took: done.reduce((sum, { took }) => sum + took, 0),
      ...observedIn(done),
    };
  }

  private async runHere(task: FleetTask): Promise<Observed> {
    if (task.kind === 'repeat') return {};
    const timeout = (): number => task.patience;
    if (task.kind === 'experiment') return this.here().experiment(task.request, timeout);
    return task.kind === 'schedules'
      ? this.here().schedules(task.indices, true, timeout)
      : this.here().investigate(task.inquiry, timeout);
  }

  private here(): SearchPool {
    this.own ??= new SearchPool(this.options.setting, 1);
    return this.own;
  }

  /**
   * Sends a task and returns its result, of type T. When the stop level changes, `instead` returns a local substitute
   * for the result, or undefined to keep waiting.
   */
  private async ask<T>(task: FleetTask, instead: (stop: number) => T | Promise<T> | undefined): Promise<T> {
    const dropped = new AbortController();
    let onStop: () => void = () => undefined;
    const stopped = new Promise<T>((resolve) => {
      onStop = () => {
        const other = instead(Atomics.load(this.stopFlag, 0));
        if (other === undefined) return;
        this.waiting.delete(onStop);
        dropped.abort();
        resolve(other);
      };
    });
    this.waiting.add(onStop);
    onStop();
    try {
      return await (dropped.signal.aborted
        ? stopped
        : Promise.race([stopped, this.answerTo(task, dropped.signal) as Promise<T>]));
    } finally {
      this.waiting.delete(onStop);
    }
  }

  private async answerTo(task: FleetTask, dropped: AbortSignal): Promise<unknown> {
    const { tasks, notify } = this.options;
    const { worker, threads, result } = await tasks.ask({ ...task, rejected: this.rejected }, dropped);
    clearTimeout(this.noWorkerTimer);
    if (this.members.hear(worker, threads)) notify(`fleet: ${this.members.text}`);
    switch (result.kind) {
      case 'lost':
        throw new LostWorker(result.code, result.why, result.begun, result.schedule);
      case 'refused':
        throw new Exit(ExitCode.usage, result.why);
      case 'failed':
        throw new Error(`a fleet worker failed: ${result.why}`);
    }
    const names = result.kind === 'repeat' ? [] : await this.verifier.differences(task, result.done);
    // The caller has stopped waiting, and the local run may have been cut short.
    if (dropped.aborted) return new Promise(() => undefined);
    if (names.length === 0) return result.done;
    if (!Object.hasOwn(this.rejected, worker)) notify(`rejected worker ${worker}: ${differencesText(names)}`);
    this.rejected[worker] = differencesText(names);
    return this.answerTo(task, dropped);
  }
}
