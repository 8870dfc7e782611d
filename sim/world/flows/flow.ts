/**
 * Runs flows. A flow is a generator that runs until it waits for an operation, and resumes when that settles.
 *
 * A crash drops a node's flows without running `finally` blocks, because a crashed process cannot clean up. A cancelled
 * flow, such as the loser of a race, does run them so that it can release its resources. They cannot wait.
 */
import { SimulationError } from '../../base/errors.ts';
import type { Flow } from '../actors/actor.ts';
import { CallError } from '../calls/call-error.ts';
import { noteFailure } from './dead-flows.ts';
import type { Node } from '../nodes/node.ts';
import { Op, type Waiter } from './op.ts';
import { OperationWithheld } from '../clients/operation-limits.ts';

/** Checks the argument of `ctx.spawn` while its caller is on the stack. */
export function flowFrom(given: Flow<unknown> | (() => Flow<unknown>)): Flow<unknown> {
  const flow = typeof given === 'function' ? given() : given;
  if (typeof flow?.next === 'function') return flow;
  throw new TypeError('ctx.spawn expects a generator: write ctx.spawn(function* () { … }), and wait with yield*');
}

/** Receives the outcome of a flow. */
export interface FlowEnd {
  flowEnded(succeeded: boolean, value: unknown): void;
  /** The remote call that this flow handles, if any. It gets a reset if the node crashes. */
  readonly caller?: Op<unknown> | undefined;
}

export class FlowRun implements Waiter {
  readonly node: Node;
  /** The receiver of the outcome, or undefined for a background flow. */
  readonly end: FlowEnd | undefined;
  readonly generator: Flow<unknown>;
  private readonly sender: number;
  private current: Op<unknown> | undefined = undefined;
  private running = false;
  /** The flow's last trace row, in a recorded run. */
  row = 0;
  /** The number of waits so far, and the number of the last one that failed. */
  waits = 0;
  lastFailed = 0;
  hasReturned = false;
  /** Whether it has started while its node was booting. */
  readonly isOfBoot: boolean;
  previous: FlowRun | undefined = undefined;
  next: FlowRun | undefined = undefined;

  constructor(node: Node, generator: Flow<unknown>, end: FlowEnd | undefined, sender: number = node.world.sender) {
    this.sender = sender;
    this.node = node;
    this.generator = generator;
    this.end = end;
    this.isOfBoot = node.world.booting === node;
    node.flows.add(this);
  }

  opSettled(op: Op<unknown>): void {
    if (!op.succeeded) this.lastFailed = this.waits;
    if (op === this.current && !this.running) this.advance();
  }

  /** Runs the flow until its next wait or its end. */
  advance(): void {
    const { world } = this.node;
    const { trace, runningFlow: outer, sender } = world;
    world.sender = this.sender;
    world.runningFlow = this;
    if (trace === undefined) this.proceed();
    else trace.advance(this);
    world.runningFlow = outer;
    world.sender = sender;
  }

  /** Like `advance`, but unseen by the tracer. */
  proceed(): void {
    this.running = true;
    for (;;) {
      let step: IteratorResult<Op<unknown>, unknown>;
      try {
        step = this.generator.next();
      } catch (failure) {
        this.finish(false, failure);
        return;
      }
      if (step.done === true) {
        this.hasReturned = true;
        this.finish(true, step.value);
        return;
      }
      const op = step.value;
      if (!(op instanceof Op)) {
        throw new SimulationError(
          'flow',
          `a flow of ${this.node.id} yielded something that is not an operation: use yield*`,
        );
      }
      this.current = op;
      this.waits++;
      // `yield*` has called `next`, which sets the value.
      if (op.value !== op) this.node.guard?.waits.yieldedWithoutStar(op);
      op.begin(this);
      if (!op.settled) break;
    }
    this.running = false;
  }

  /** Cancels the flow without reporting an outcome. */
  cancel(): void {
    this.current?.cancel();
    this.current = undefined;
    this.node.flows.remove(this);
    if (!this.running && this.generator.return(undefined).done !== true) {
      throw new SimulationError(
        'flow',
        `a cancelled flow of ${this.node.id} waits in its finally block: use ctx.spawn for clean-up that must wait`,
      );
    }
  }

  private finish(succeeded: boolean, value: unknown): void {
    this.current = undefined;
    this.node.flows.remove(this);
    if (!succeeded && !(value instanceof CallError)) {
      // A flow whose operation is withheld stops silently.
      if (value instanceof OperationWithheld) return;
      throw value;
    }
    if (this.end !== undefined) this.end.flowEnded(succeeded, value);
    else if (!succeeded) noteFailure(this, value as CallError);
  }
}

/** The flows of one node, in an intrusive linked list: a crash can find them all, and removal takes constant time. */
export class FlowList {
  count = 0;
  private head: FlowRun | undefined = undefined;

  add(flow: FlowRun): void {
    flow.next = this.head;
    if (this.head !== undefined) this.head.previous = flow;
    this.head = flow;
    this.count++;
  }

  remove(flow: FlowRun): void {
    if (flow.previous !== undefined) flow.previous.next = flow.next;
    else if (this.head === flow) this.head = flow.next;
    else return;
    if (flow.next !== undefined) flow.next.previous = flow.previous;
    flow.previous = undefined;
    flow.next = undefined;
    this.count--;
  }

  /** Removes all flows and returns them in the order they started. */
  drop(): FlowRun[] {
    const dropped: FlowRun[] = [];
    for (let flow = this.head; flow !== undefined; flow = flow.next) dropped.push(flow);
    this.head = undefined;
    this.count = 0;
    return dropped.reverse();
  }
}

/** Wraps a flow as an operation, for `all`, `any` and `quorum`. */
export class FlowOp<T> extends Op<T> implements FlowEnd {
  private readonly generator: Flow<T>;
  private run: FlowRun | undefined = undefined;

  constructor(generator: Flow<T>) {
    super();
    this.generator = generator;
  }

  protected override start(node: Node): void {
    this.run = new FlowRun(node, this.generator, this);
    this.run.advance();
  }

  flowEnded(succeeded: boolean, value: unknown): void {
    if (succeeded) this.succeed(value as T);
    else this.fail(value);
  }

  protected override stop(): void {
    this.run?.cancel();
  }
}
