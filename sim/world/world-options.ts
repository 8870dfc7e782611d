/** The options of a world. */
import type { Trace } from '../trace/trace.ts';
import type { OperationLimits } from './clients/operation-limits.ts';
import type { TrafficOptions } from './metrics/traffic.ts';
import type { ExperimentTask } from './clients/experiment.ts';
import type { RequestSequence } from './clients/request-sequence.ts';

export interface WorldOptions {
  /** The seed from which all randomness derives. */
  readonly seed: string;
  /**
   * The trace to record into.
   * @defaultValue No recording.
   */
  readonly trace?: Trace | undefined;
  /**
   * The maximum number of pending events.
   * @defaultValue 2^24 − 1
   */
  readonly maxPending?: number | undefined;
  /**
   * Whether network latencies are sampled (`drawn`) or fixed at their means (`nominal`).
   * @defaultValue `'drawn'`
   */
  readonly noise?: 'drawn' | 'nominal' | undefined;
  /**
   * Limits the operations that clients may start.
   * @defaultValue No limit.
   */
  readonly operations?: OperationLimits | undefined;
  /**
   * Whether to count calls and messages by link and time.
   * @defaultValue `false`
   */
  readonly traffic?: boolean | TrafficOptions | undefined;
  /**
   * The request sequences that exploring loads replay. With `explore`, they only look for sequences.
   * @internal
   */
  readonly sequences?: readonly RequestSequence[] | 'explore' | undefined;
  /**
   * The task that the load performs instead of its usual requests. The run has no faults and no other checks, and it
   * ends with the task.
   * @internal
   */
  readonly experiment?: ExperimentTask | undefined;
}
