/**
 * Combinators that wait for several operations: all, any (first success), race (first to settle) and quorum (first `k`
 * successes).
 */
import type { Flow } from '../actors/actor.ts';
import { CallError } from '../calls/call-error.ts';
import { FlowOp } from './flow.ts';
import type { Node } from '../nodes/node.ts';
import { Op, type Waiter } from './op.ts';

/** An operation or a flow that a combinator can wait for. Flows run concurrently. */
export type Waitable<T> = Op<T> | Flow<T>;

const asOp = <T>(part: Waitable<T>): Op<T> => (part instanceof Op ? part : new FlowOp(part));

abstract class Combined<T, R> extends Op<R> implements Waiter {
  readonly parts: readonly Op<T>[];
  private starting = true;

  constructor(parts: readonly Waitable<T>[]) {
    super();
    this.parts = parts.map(asOp);
  }

  get node(): Node {
    return (this.waiter as Waiter).node;
  }

  protected override start(_node: Node): void {
    for (const part of this.parts) part.begin(this);
    this.starting = false;
    this.judge();
  }

  opSettled(op: Op<unknown>): void {
    this.note(op as Op<T>);
    // Decide only after all operations have started, so that every request is sent even if the first settles
    // immediately.
    if (!this.starting) this.judge();
  }

  protected abstract note(op: Op<T>): void;
  protected abstract judge(): void;

  protected override stop(): void {
    for (const part of this.parts) part.cancel();
  }

  protected conclude(value: R): void {
    this.succeed(value);
    this.stop();
  }

  protected giveUp(failure: unknown): void {
    this.fail(failure);
    this.stop();
  }
}

/** Returns all results in the given order. The first failure cancels the rest. */
export class AllOp<T> extends Combined<T, T[]> {
  private open = this.parts.length;
  private failed: Op<T> | undefined = undefined;

  protected override note(op: Op<T>): void {
    this.open--;
    if (!op.succeeded) this.failed ??= op;
  }

  protected override judge(): void {
    if (this.failed !== undefined) this.giveUp(this.failed.error);
    else if (this.open === 0) this.conclude(this.parts.map((part) => part.value as T));
  }
}

/** Settles like the first operation that settles, and cancels the rest. */
export class RaceOp<T> extends Combined<T, T> {
  private first: Op<T> | undefined = undefined;

  protected override note(op: Op<T>): void {
    this.first ??= op;
  }

  protected override judge(): void {
    if (this.first === undefined) return;
    if (this.first.succeeded) this.conclude(this.first.value as T);
    else this.giveUp(this.first.error);
  }
}

/**
 * Returns the first `needed` successes in order of arrival, and fails as soon as that number is out of reach. The
 * remaining operations are cancelled, but their requests have been sent: a quorum write still goes to every replica.
 */
export class QuorumOp<T> extends Combined<T, T[]> {
  private readonly needed: number;
  private readonly results: T[] = [];
  private readonly failures: unknown[] = [];

  constructor(needed: number, parts: readonly Waitable<T>[]) {
    super(parts);
    this.needed = needed;
  }

  protected override note(op: Op<T>): void {
    if (op.succeeded) this.results.push(op.value as T);
    else this.failures.push(op.error);
  }

  protected override judge(): void {
    if (this.settled) return;
    if (this.results.length >= this.needed) {
      this.succeed(this.results.slice(0, Math.max(this.needed, 0)));
      this.stop();
    } else if (this.parts.length - this.failures.length < this.needed) {
      // An operation that is pending or has succeeded may have taken effect.
      const definite =
        this.failures.length === this.parts.length && this.failures.every((f) => f instanceof CallError && f.definite);
      const message = `${this.results.length} of ${this.needed} answers, ${this.failures.length} of ${this.parts.length} failed`;
      this.giveUp(new CallError('quorum', 'no-quorum', message, definite, this.failures.map(String)));
    }
  }
}

/** Returns the first success, and fails if every operation fails. */
export class AnyOp<T> extends Combined<T, T> {
  private winner: Op<T> | undefined = undefined;
  private failures = 0;

  protected override note(op: Op<T>): void {
    if (op.succeeded) this.winner ??= op;
    else this.failures++;
  }

  protected override judge(): void {
    if (this.settled) return;
    if (this.winner !== undefined) this.conclude(this.winner.value as T);
    else if (this.failures === this.parts.length) {
      const errors = this.parts.map((part) => part.error);
      const definite = errors.every((f) => f instanceof CallError && f.definite);
      this.giveUp(
        new CallError('quorum', 'all-failed', `all ${this.parts.length} attempts failed`, definite, errors.map(String)),
      );
    }
  }
}
