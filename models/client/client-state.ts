/** The state of a client, which is lost in a crash. */
import type { Micros } from '../../sim/index.ts';
import type { PolicyStates } from '../resilience/chain.ts';
import type { RetriesInProgress } from '../resilience/retry-concurrency.ts';

export interface ClientState extends RetriesInProgress {
  /** The number of the next operation. */
  next: number;
  /** The number of operations that may still start. */
  left: number;
  /** The scheduled time of the next operation, in unrounded µs on the client's clock. */
  due: number;
  /** The number of operations in progress. */
  open: number;
  /** The number of sessions created so far. `free` lists the idle ones. The operations of one session never overlap. */
  sessions: number;
  free: number[];
  /** The operations that are due but wait for a free connection. */
  backlog: ScheduledOperation[];
  /** The time at which the last write of each key succeeded, if the requests state that. */
  wroteAt?: Map<string, number>;
  /** The state of the arrival process, if it has any. */
  arrivals?: unknown;
  /** The state of the `TargetLocator`, if the client has one. */
  locator?: unknown;
  /** The index of the target that responded last. */
  preferred: number;
  /** The balance of the retry budget, in thousandths of a token. */
  budget: number;
  /** The state of the client's resilience policies, if it has any. */
  policies?: PolicyStates;
}

/** An operation that has been scheduled. */
export interface ScheduledOperation {
  readonly n: number;
  /** The intended start time. */
  readonly at: Micros;
  /** The index of the trace entry that the operation replays. */
  readonly entry?: number;
  /** In a closed loop, the index of the user who sends it. */
  readonly user?: number;
}
