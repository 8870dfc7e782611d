/**
 * Options that several fault constructors share. Nodes are given by name or reference, and durations in µs or as
 * strings.
 */
import type { Duration } from '../../base/time.ts';

/** A node, given by name or by reference. */
export type Target = string | { /** The name of the node. */ readonly id: string };
/** One or more nodes, or '*' for all. */
export type Targets = Target | readonly Target[];

/** The options of every fault. */
export interface Instant {
  /** The start time, measured from the start of the run: `s(4)` or `'4s'`. */
  readonly at: Duration;
  /**
   * A unique id that names the fault in results and seeds its random streams: 1 to 64 letters, digits, `_`, `-`, `.` or
   * `:`.
   * @defaultValue F1, F2, … in order of start time.
   */
  readonly id?: string;
}

/** The options of a fault that has a duration. */
export interface Timed extends Instant {
  /**
   * The duration of the fault, above 0.
   * @defaultValue Until the end of the run, in which case liveness is not required.
   */
  readonly for?: Duration;
  /**
   * Makes the fault last until the end of the run while still requiring liveness. Use it for faults that a correct
   * design tolerates, such as the loss of a minority of nodes. Recovery is measured from when this fault has started
   * and all others have ended. It cannot be combined with `for`.
   * @defaultValue Not set.
   */
  readonly stays?: true;
}

/** The options of an instantaneous fault on one node. */
export interface InstantOnNode extends Instant {
  /** The affected node, by name or reference. */
  readonly node: Target;
}

/** The options of a fault on one node that has a duration. */
export interface TimedOnNode extends Timed {
  /** The affected node, by name or reference. */
  readonly node: Target;
}

interface OnLinks {
  /**
   * The senders on the affected links.
   * @defaultValue All nodes.
   */
  readonly from?: Targets;
  /**
   * The receivers on the affected links.
   * @defaultValue All nodes.
   */
  readonly to?: Targets;
}

/** The options of an instantaneous fault on the links between two sets of nodes. */
export interface InstantOnLinks extends Instant, OnLinks {}

/** The options of a fault that has a duration, on the links between two sets of nodes. */
export interface TimedOnLinks extends Timed, OnLinks {}
