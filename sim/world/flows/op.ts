/**
 * Operations: the things that a flow can wait for, similar to lazy promises.
 *
 * `yield* op` returns the operation's result, or throws its failure inside the flow. An operation starts when it is
 * awaited, and settles at most once. It is its own iterator and iterator result, so waiting allocates nothing.
 */
import { SimulationError } from '../../base/errors.ts';
import { NO_EVENT, type EventHandle } from '../../kernel/event-queue.ts';
import type { Node } from '../nodes/node.ts';
import { CANCELLED, FAILED, NEW, SUCCEEDED, WAITING } from './op-stage.ts';

/** The flow, combinator or reply that waits for an operation. */
export interface Waiter {
  /** The node on which the operation runs. */
  readonly node: Node;
  /** Called once when `op` settles, unless the node has crashed. */
  opSettled(op: Op<unknown>): void;
}

/** An operation that a flow can wait for with `yield*`, such as a call, a sleep or an fsync. */
export abstract class Op<T> implements Iterable<Op<unknown>, T, unknown> {
  /** Iterator protocol: true once the result has been taken. */
  done = false;
  /** Iterator protocol: the operation itself while it waits, then its result. */
  value: unknown = undefined;
  /** The node's incarnation when the wait started. Events of earlier incarnations are ignored. */
  life = -1;
  protected waiter: Waiter | undefined = undefined;
  /** The pending timer event of this operation, if any. */
  protected alarm: EventHandle = NO_EVENT;
  private stage = NEW;
  private failure: unknown = undefined;

  [Symbol.iterator](): Iterator<Op<unknown>, T, unknown> {
    return this as unknown as Iterator<Op<unknown>, T, unknown>;
  }

  next(): this {
    if (this.stage === SUCCEEDED) this.done = true;
    else if (this.stage === FAILED) throw this.failure;
    else this.value = this;
    return this;
  }

  /** Starts the operation for `waiter`. It may settle immediately. */
  begin(waiter: Waiter): void {
    if (this.stage !== NEW) {
      throw new SimulationError('flow', 'an operation can be awaited only once: create a new one for each wait');
    }
    this.stage = WAITING;
    this.waiter = waiter;
    this.life = waiter.node.life;
    this.start(waiter.node);
  }

  protected abstract start(node: Node): void;

  /** Called when an event that this operation scheduled is due. */
  wake(_code: number): void {}

  /** Called with the new handle when the timer event is rescheduled, for example because the clock's rate changed. */
  alarmMoved(alarm: EventHandle): void {
    this.alarm = alarm;
  }

  /** Cancels the operation, which releases its timers and queue positions. */
  cancel(): void {
    if (this.stage !== WAITING) return;
    this.stage = CANCELLED;
    this.stop();
  }

  protected stop(): void {}

  /** The flow or combinator that waits for this operation, once it has started. */
  get awaitedBy(): Waiter | undefined {
    return this.waiter;
  }

  /** @internal True until the operation starts. */
  get isNew(): boolean {
    return this.stage === NEW;
  }

  get settled(): boolean {
    return this.stage === SUCCEEDED || this.stage === FAILED;
  }

  get waiting(): boolean {
    return this.stage === WAITING;
  }

  get succeeded(): boolean {
    return this.stage === SUCCEEDED;
  }

  /** The failure, if the operation failed. */
  get error(): unknown {
    return this.failure;
  }

  /** Settles with a result. It does nothing if the operation is already settled or cancelled. */
  succeed(value: T): void {
    if (this.stage !== WAITING) return;
    this.stage = SUCCEEDED;
    this.value = value;
    this.waiter?.opSettled(this);
  }

  /** Settles with a failure. It does nothing if the operation is already settled or cancelled. */
  fail(failure: unknown): void {
    if (this.stage !== WAITING) return;
    this.stage = FAILED;
    this.failure = failure;
    this.waiter?.opSettled(this);
  }
}
