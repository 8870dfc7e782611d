/**
 * Options that several fault constructors share. Nodes are given by name or reference, and durations in µs or as
 * strings.
 */
import type { Duration } from '../../base/time.ts';
import type { StepActions } from '../kinds/step.ts';

/** A node, given by name or by reference. */
export type Target = string | { /** The name of the node. */ readonly id: string };
/** One or more nodes, or '*' for all. */
export type Targets = Target | readonly Target[];

/** A step of a node, for `after` and `until`: `{ node: 'n2', sends: 'vote', nth: 3 }`. */
export interface FaultStepOptions extends StepActions {
  /**
   * The node that takes the step, or a list of which any may.
   * @defaultValue Any node.
   */
  readonly node?: Target | readonly Target[];
  /**
   * The role of the node that takes the step, instead of `node`.
   * @defaultValue Any role.
   */
  readonly role?: string;
  /**
   * The node at the other end of the message, or a list of which any may be.
   * @defaultValue Any node.
   */
  readonly peer?: Target | readonly Target[];
  /**
   * Which of the matching steps is meant. A broadcast is one step.
   * @defaultValue `1`
   */
  readonly nth?: number;
  /**
   * The time from which steps count: `'2s'`, or a fault's id as in `'F1 starts'` or `'F1 ends'`.
   * @defaultValue The start of the run. For `until`, the start of the fault.
   */
  readonly since?: Duration;
  /**
   * The time from the step to the start or end of the fault, above 0.
   * @defaultValue `'1us'`
   */
  readonly delay?: Duration;
  /**
   * The time before which the step must occur. Otherwise the fault is left out (`after`), or ends at this time (`until`).
   * @defaultValue None: the run is undecided if the step never occurs.
   */
  readonly deadline?: Duration;
}

/** The options of every fault. It needs either `at` or `after`. */
export interface Instant {
  /**
   * The start time, measured from the start of the run: `s(4)` or `'4s'`.
   * @defaultValue The time of `after`.
   */
  readonly at?: Duration;
  /**
   * The step after which the fault starts. Its node and peer can be targets, as `'$node'` and `'$peer'`.
   * @defaultValue The fault starts at `at`.
   */
  readonly after?: FaultStepOptions;
  /**
   * A unique id that names the fault in results and seeds its random streams: 1 to 64 letters, digits, `_`, `-`, `.` or
   * `:`.
   * @defaultValue F1, F2, … in order of start time. Faults with `after` come last.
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
   * The step after which the fault ends, instead of `for`.
   * @defaultValue The fault ends after `for`.
   */
  readonly until?: FaultStepOptions;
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
