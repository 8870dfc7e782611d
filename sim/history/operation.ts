import type { Micros } from '../base/time.ts';

/**
 * The outcome of an operation as its client knows it. `ok`: it happened. `fail`: it definitely did not. `info`: it is
 * unknown, so the operation is concurrent with all later ones. `pending`: it has not completed.
 */
export type Outcome = 'ok' | 'fail' | 'info' | 'pending';

/** One operation by one client on one object, with its interval (in events and in virtual time) and its result. */
export interface Operation {
  /** The index of the operation in the history, in invocation order. */
  readonly id: number;
  /**
   * The name of a sequential session. Its operations never overlap, except that one with the outcome `info` stays open
   * for ever.
   */
  readonly client: string;
  /** The operation's name: 'read', 'write', 'cas', 'add', 'acquire' and so on. */
  readonly f: string;
  /** The key of the object, or '' if there is only one. */
  readonly key: string;
  /** The endpoint or route that the request names, such as `checkout` or `GET /items/:id`. */
  readonly endpoint?: string;
  /** The shards and log partitions that hold its key, one for each sharded component that the client can reach. */
  readonly shards?: readonly string[];
  /** The argument: the value for a write, `[from, to]` for a compare-and-set, and undefined for a read. */
  readonly input: unknown;
  /**
   * The result: the value for a read, or undefined if it is unknown. For a failed operation, it may be the error code.
   */
  readonly output: unknown;
  readonly outcome: Outcome;
  /** The sequence number of the invocation among all events of the history. */
  readonly invoked: number;
  /** The sequence number of the completion, or Number.MAX_SAFE_INTEGER if the outcome is `info` or `pending`. */
  readonly completed: number;
  /** The virtual time of the invocation. */
  readonly invokedAt: Micros;
  /**
   * The time at which the client intended to invoke the operation, if that is before `invokedAt`: for example, because
   * it had no free connection or its previous response was late.
   */
  readonly intendedAt?: Micros;
  /**
   * The virtual time of the completion. It is NEVER for `pending`, and the time at which the client gave up for `info`.
   */
  readonly completedAt: Micros;
  /** The node that responded, if known. */
  readonly node?: string;
  readonly error?: string;
  /** Set for a background job, such as a worker processing a message. No user waits for it. */
  readonly background?: true;
  /** Set for an operation after the end of the load, such as a final read. Throughput does not include it. */
  readonly afterLoad?: true;
}

/** The error code of a compare-and-set that was rejected because the value differed. */
export const PRECONDITION_FAILED = 'precondition-failed';

/** Returns whether the server rejected a compare-and-set because the register held a different value. */
export const isRejectedCas = (operation: Operation): boolean =>
  operation.outcome === 'fail' && (operation.output === PRECONDITION_FAILED || operation.error === PRECONDITION_FAILED);

/** Returns the micro-operations of a transaction. The output of one that did not succeed can be an error code. */
export const transactionSteps = <Step = unknown[]>({ input, output, outcome }: Operation): readonly Step[] =>
  (outcome === 'ok' ? (output ?? input) : input) as readonly Step[];
