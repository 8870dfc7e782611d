/**
 * The history of a run: the invocations and completions that clients observed, numbered in one sequence.
 *
 * Events at the same virtual time are still ordered, so that ties do not look like concurrency and hide bugs.
 */
import { SimulationError } from '../base/errors.ts';
import { NEVER, type Micros } from '../base/time.ts';
import type { Operation, Outcome } from './operation.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The description of an operation that a client gives when it invokes it. */
export interface Invocation {
  /** The name of the operation, such as `read`, `write`, `cas` or `add`. */
  f: string;
  key?: string;
  input?: unknown;
  /**
   * The endpoint or route of the request. The summary, recovery checks and weak-point scans evaluate each separately.
   * @defaultValue No endpoint.
   */
  endpoint?: string;
  /**
   * The names of the shards that hold the key. Recovery checks and weak-point scans evaluate the keys of each separately.
   * @defaultValue None.
   */
  shards?: readonly string[];
  /**
   * The time at which the operation was meant to start, in µs on the client's monotonic clock. It must not be in the
   * future.
   * @defaultValue The current time.
   */
  intended?: Micros;
  /**
   * Marks a background job. Latency checks, recovery checks and experiments count only user requests.
   * @defaultValue `false`
   */
  background?: boolean;
  /**
   * Marks an operation that the shrinker never removes, such as a final read without which a check sees nothing.
   * @defaultValue `false`
   */
  essential?: boolean;
  /**
   * Marks an operation that inspects the system after the load has ended, such as a final read. It does not extend the
   * interval over which throughput is measured.
   * @defaultValue `false`
   */
  afterLoad?: boolean;
  /**
   * Marks an operation of an async node that may wait forever, such as a long poll or a subscription. It is never reported
   * as hanging.
   * @defaultValue `false`
   */
  longPoll?: boolean;
}

/** A history that may be dropped is kept whole up to this length. */
const KEPT_WHOLE = 2048;
/** After that, completed operations are dropped in batches of about this size, before they survive a garbage collection. */
const BATCH = 256;

export class History {
  /** Set if the operations were requested after some had been dropped. The run must then be repeated with its history. */
  isMissed = false;
  /** The operations that reports need even if the history is dropped. */
  readonly excerpt = new Set<Operation>();
  /** The operations from id `dropped` on. */
  private stored: Mutable<Operation>[] = [];
  private dropped = 0;
  /** The length of `stored` at which its completed prefix is dropped. */
  private dropAt = Infinity;
  private isKept = false;
  private readonly readers: ((operation: Operation) => void)[] = [];
  private sequence = 0;

  /**
   * All operations. Reading them makes the history keep them from then on.
   * @throws SimulationError if some have been dropped.
   */
  get operations(): Mutable<Operation>[] {
    this.keep();
    return this.stored;
  }

  get isDropped(): boolean {
    return this.dropped > 0;
  }

  /** Lets the history drop each operation once it and all earlier ones have completed and the readers have seen it. */
  allowDropping(): void {
    if (!this.isKept) this.dropAt = KEPT_WHOLE;
  }

  /** @throws SimulationError if operations have already been dropped. */
  keep(): void {
    this.isKept = true;
    this.dropAt = Infinity;
    if (this.dropped === 0) return;
    this.isMissed = true;
    throw new SimulationError('history', 'the history has been dropped');
  }

  /** Adds a reader. If the history is dropped, it gets all operations in order; otherwise it gets only some, or none. */
  follow(read: (operation: Operation) => void): void {
    this.readers.push(read);
  }

  /** Passes the remaining operations, including the pending ones, to the readers of a history that is being dropped. */
  close(): void {
    if (this.dropped > 0) this.drop(this.stored.length);
  }

  /** Continues with a copy, so that the operations which were read so far stay as they are. */
  detach(): void {
    this.stored = this.stored.map((operation) => (operation.outcome === 'pending' ? { ...operation } : operation));
  }

  private dropCompleted(): void {
    const { stored } = this;
    let count = 0;
    while (count < stored.length && (stored[count] as Operation).outcome !== 'pending') count++;
    // If a run has only background jobs, they are its workload and the checks read them from the history.
    if (this.dropped > 0 || stored.some(({ background }, i) => i < count && background !== true)) this.drop(count);
    if (!this.isKept) this.dropAt = Math.max(BATCH, 2 * stored.length);
  }

  private drop(count: number): void {
    for (const read of this.readers) for (let i = 0; i < count; i++) read(this.stored[i] as Operation);
    if (this.isKept) return;
    this.stored.splice(0, count);
    this.dropped += count;
  }

  /** Records an invocation and returns the operation's id. `late` is its delay after the intended start, in µs. */
  invoke(client: string, at: Micros, invocation: Invocation, late = 0): number {
    if (this.stored.length >= this.dropAt) this.dropCompleted();
    const id = this.dropped + this.stored.length;
    const operation: Mutable<Operation> = {
      id,
      client,
      f: invocation.f,
      key: invocation.key ?? '',
      input: invocation.input,
      output: undefined,
      outcome: 'pending',
      invoked: this.sequence++,
      completed: Number.MAX_SAFE_INTEGER,
      invokedAt: at,
      completedAt: NEVER,
    };
    if (invocation.endpoint !== undefined && invocation.endpoint !== '') operation.endpoint = invocation.endpoint;
    if (invocation.shards !== undefined) operation.shards = invocation.shards;
    if (late > 0) operation.intendedAt = Math.max(0, at - late);
    if (invocation.background === true) operation.background = true;
    if (invocation.afterLoad === true) operation.afterLoad = true;
    this.stored.push(operation);
    return id;
  }

  /**
   * Records the completion of an operation.
   * @throws SimulationError if it has already completed.
   */
  complete(id: number, at: Micros, outcome: Exclude<Outcome, 'pending'>, output: unknown, node?: string): Operation {
    const operation = this.stored[id - this.dropped];
    if (operation === undefined || operation.outcome !== 'pending') {
      throw new SimulationError('history', `operation ${id} has no open invocation: each completes exactly once`);
    }
    operation.outcome = outcome;
    operation.completedAt = at;
    if (outcome === 'ok') operation.output = output;
    else if (output !== undefined) operation.error = String(output);
    if (outcome !== 'info') operation.completed = this.sequence++;
    if (node !== undefined) operation.node = node;
    return operation;
  }
}
