/** The data that names a step of a node, at which a fault starts or ends. */
import type { Micros } from '../../base/time.ts';

/** What a node does in a step. Give exactly one of these fields. In a name, `*` matches any text. */
export type StepActions = {
  /** The node receives a message or request with this name. */
  readonly receives?: string;
  /** The node sends a message or request with this name. */
  readonly sends?: string;
  /** The node responds to a request with this name. */
  readonly replies?: string;
  /** The node responds with an error to a request with this name. */
  readonly rejects?: string;
  /** The node receives the response to its request with this name. */
  readonly resumes?: string;
  /** The node's timer with this name fires. */
  readonly fires?: string;
  /** The node writes to the file with this name. */
  readonly writes?: string;
  /** The node's writes to the file with this name become durable. */
  readonly syncs?: string;
  /** A node with this role starts, or starts again. */
  readonly boots?: string;
  /** The node enters the phase with this name. */
  readonly becomes?: string;
  /** The node calls `ctx.mark`, given as `name=state`. */
  readonly marks?: string;
  /** The `sometimes` check with this name is met for the first time. */
  readonly reaches?: string;
};

/** The data of a fault's `after` or `until`. */
export type FaultStep = StepActions & {
  /** The nodes that may take the step. */
  readonly node?: string | readonly string[];
  /** The role of the node that takes the step. */
  readonly role?: string;
  /** The nodes that may be at the other end of the message. */
  readonly peer?: string | readonly string[];
  /** Which of the matching steps is meant. */
  readonly nth?: number;
  /** The time from which steps count, or `<id> starts` or `<id> ends`. */
  readonly since?: Micros | string;
  /** The time from the step to the start or end of the fault. */
  readonly delay?: Micros;
  /** The time before which the step must occur. Otherwise the fault is left out (`after`), or ends at this time (`until`). */
  readonly deadline?: Micros;
};
