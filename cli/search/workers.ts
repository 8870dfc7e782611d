/** Who runs the schedules of a search: threads of this process (search-pool.ts), or a fleet of machines (../fleet/fleet-workers.ts). */
import type { Repeated } from './double-run.ts';
import type { Inquiry, Investigation, Schedules } from './search-task.ts';
import type { Patience } from './watchdog.ts';

/** How much one task should hold. */
export interface Portion {
  /** Host time, ms. */
  readonly time: number;
  readonly schedules: number;
}

export interface Workers {
  /** Number of tasks that they can do at once. A fleet's changes. */
  readonly size: number;
  readonly portion: Portion;
  /**
   * Runs these schedules; fewer of them once the search is to stop, but with `again` all of them. Throws LostWorker when the worker dies, or begins no
   * further schedule for longer than `patience` says.
   */
  schedules(indices: readonly number[], again: boolean, patience: Patience): Promise<Schedules>;
  /** Throws LostWorker, too. */
  investigate(inquiry: Inquiry, patience: Patience): Promise<Investigation>;
  /** Runs a schedule twice: in a worker that has run others before, and in a fresh one. */
  repeat(index: number): Promise<Repeated>;
  /** Told each time that the stop flag of the setting has changed. */
  heedStop(): void;
  /** Ends the workers, whatever they are doing. */
  end(): Promise<void>;
}
