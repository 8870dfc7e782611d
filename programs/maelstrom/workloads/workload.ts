/**
 * The interface of a workload. A workload is pure: it generates operations, validates replies and checks the history.
 * The cluster decides when clients act, delivers their requests and records their operations.
 */
import type { Check, Micros, Operation, RandomStream } from '../../../sim/index.ts';
import type { Body } from '../protocol/message.ts';

/** The options of a test that affect workloads. An undefined option has Maelstrom's default. */
export interface WorkloadOptions {
  /** The ids of the nodes under test. */
  readonly nodes: readonly string[];
  /** The number of client slots. Slot `i` sends its requests to `nodes[i % nodes.length]`. */
  readonly concurrency: number;
  /** The mean network latency. */
  readonly latency: Micros;
  readonly topology?: string | undefined;
  readonly consistencyModels?: readonly string[] | undefined;
  readonly keyCount?: number | undefined;
  readonly maxTxnLength?: number | undefined;
  readonly maxWritesPerKey?: number | undefined;
}

/** A request to the client's node. The cluster adds `msg_id` to the body. */
export interface Rpc {
  readonly body: Body;
  readonly timeout: Micros;
}

/** Yields requests one at a time. It is resumed with the body of each reply, or with undefined after a timeout. */
export type Exchange<T> = Generator<Rpc, T, Body | undefined>;

/** The end of an operation. Pass `output` to the history for every outcome: it is the error unless the outcome is `ok`. */
export interface Completion {
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly output: unknown;
}

/** An operation of a client. Record `invocation` in the history, run `exchange`, and record its result. */
export interface ClientOperation {
  readonly invocation: { readonly f: string; readonly key?: string; readonly input?: unknown };
  readonly exchange: Exchange<Completion>;
  /** Set if the operation sends no request and only simulates a crash of the client. The history omits it. */
  readonly isCrash?: true;
}

/**
 * The client in one slot. It performs one operation at a time. After an operation with the outcome `info`, keep using
 * this object, but record its operations under a new client name, as Jepsen does.
 */
export interface WorkloadClient {
  /** Returns the next operation of the main phase. `now` is the time since the start of the run. */
  next(now: Micros): ClientOperation;
  /**
   * Returns the next operation of the final phase, or undefined if the client is done. Call it again after each
   * operation, until `FINAL_PHASE_LIMIT` has passed. Wait for the operation's `delay` before invoking it.
   */
  final?(now: Micros): (ClientOperation & { readonly delay?: Micros }) | undefined;
}

/** A workload with its options applied. It has no state, so runs can share it. */
export interface Workload {
  /** Whether the test ends with healing, 10 s without operations, and the clients' final operations. */
  readonly hasFinalPhase: boolean;
  /**
   * Prepares a node. Run it once for each node, whatever the number of clients, after `init` and before any operation.
   * The test cannot start unless the outcome is `ok`.
   */
  setup?(): Exchange<Completion>;
  /** Creates the clients of one run, one for each slot. They may share state. */
  clients(random: RandomStream): readonly WorkloadClient[];
  /** Returns the checks of the history, including that replies are well-formed. Availability is not among them. */
  checks(): readonly Check[];
  /** Returns the workload's metrics by name, such as `stable latency p50`. Latencies are in µs. */
  metrics(operations: readonly Operation[]): Readonly<Record<string, number | undefined>>;
}

/**
 * Applies the options to a workload.
 * @throws ConfigError if an option is invalid for the workload.
 */
export type WorkloadFactory = (options: WorkloadOptions) => Workload;

/** No final operation starts later than this after the start of the final phase. */
export const FINAL_PHASE_LIMIT: Micros = 10_000_000;
