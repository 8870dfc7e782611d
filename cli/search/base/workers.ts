/**
 * The interface of the workers that run a search: local threads (search-pool.ts) or a fleet of machines
 * (../../fleet/fleet-workers.ts).
 */
import type { ExperimentRequest } from '../../../sim/search/results/experiment-log.ts';
import type { Repeated } from './double-run.ts';
import type {
  Batch,
  Experimented,
  InvestigationListener,
  Investigation,
  Schedules,
  SearchSetting,
} from './search-task.ts';
import type { InvestigationRequest } from '../../../sim/search/tasks.ts';
import type { TimeoutSource } from '../../../harness/threads/watchdog.ts';
import type { SearchPlan } from '../../../harness/search/search-plan.ts';

/** The target size of one batch. */
export interface BatchSize {
  /** The wall-clock time, in milliseconds. */
  readonly time: number;
  readonly schedules: number;
}

export interface Workers {
  /** The number of tasks that can run concurrently. For a fleet, it varies over time. */
  readonly size: number;
  readonly portion: BatchSize;
  /**
   * Runs these schedules. It runs fewer once the search is stopping, unless `again` is set, and may end at a failure
   * with `bail`.
   * @throws LostWorker if the worker dies, or starts no run within `timeout`.
   */
  schedules(
    indices: readonly number[],
    again: boolean,
    timeout: TimeoutSource,
    options?: Pick<Batch, 'bail'>,
  ): Promise<Schedules>;
  /**
   * Reproduces and shrinks a failure.
   * @throws LostWorker if the worker dies or hangs.
   */
  investigate(
    inquiry: InvestigationRequest,
    timeout: TimeoutSource,
    listener?: InvestigationListener,
  ): Promise<Investigation>;
  /**
   * Makes one run of the experiments. Once `dropped` aborts, the run is abandoned and its result is meaningless.
   * @throws LostWorker if the worker dies, or makes no progress within `timeout`.
   */
  experiment(request: ExperimentRequest, timeout: TimeoutSource, dropped: AbortSignal): Promise<Experimented>;
  /** Runs a schedule twice: in a used worker and in a fresh one. */
  repeat(index: number): Promise<Repeated>;
  /** Called whenever the stop flag changes. */
  propagateStop(): void;
  /** Terminates the workers, even if they are busy. */
  end(): Promise<void>;
}

export interface PlanWithWorkers extends SearchPlan {
  /**
   * Creates the workers.
   * @defaultValue `jobs` local threads.
   */
  readonly workersFor?: ((setting: SearchSetting) => Workers) | undefined;
}
