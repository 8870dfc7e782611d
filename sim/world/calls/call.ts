/** Remote procedure calls: a request, a timeout on the caller's clock, and the response. */
import { NO_EVENT } from '../../kernel/event-queue.ts';
import { durationText, s, type Micros } from '../../base/time.ts';
import { asResponse, CallError, reject, timeout } from './call-error.ts';
import { EventKind } from '../event-kind.ts';
import type { FlowEnd } from '../flows/flow.ts';
import type { Node } from '../nodes/node.ts';
import { skippedError } from '../clients/operation-limits.ts';
import { Op } from '../flows/op.ts';

/** The timeout of a call that does not specify one. */
export const DEFAULT_TIMEOUT: Micros = s(30);

/** The size of a message that does not specify one. */
export const DEFAULT_SIZE_BYTES = 512;

export class CallOp extends Op<unknown> implements FlowEnd {
  readonly to: Node;
  readonly message: string;
  readonly payload: unknown;
  readonly timeout: Micros;
  private readonly sizeBytes: number;
  /** The size of the response on the wire. */
  readonly replySizeBytes: number;
  /** True if the network duplicated the request. The copy may succeed even if this one is rejected. */
  doubled = false;
  /** True if the callee runs a bad version: the request is processed, but the caller gets an error. */
  spoilt = false;
  /** The trace row of the request, in a recorded run. */
  row = 0;
  sentAt: Micros = 0;
  private from: Node | undefined = undefined;

  constructor(to: Node, message: string, payload: unknown, timeout: Micros, sizeBytes: number, replySizeBytes: number) {
    super();
    this.to = to;
    this.message = message;
    this.payload = payload;
    this.timeout = timeout;
    this.sizeBytes = sizeBytes;
    this.replySizeBytes = replySizeBytes;
  }

  get callerNode(): Node | undefined {
    return this.from;
  }

  get caller(): Op<unknown> {
    return this;
  }

  protected override start(node: Node): void {
    const { world } = node;
    this.from = node;
    this.sentAt = world.now;
    world.traffic?.called(node.index, this.to.index, this);
    world.logs?.called(this);
    this.to.callObserver?.('sent', this, world.now);
    // Set the timeout first, so that a timeout of zero fires before any response.
    this.alarm = world.alarm(node, this.firstAlarm(node), this);
    world.network.send(
      node.index,
      this.to.index,
      EventKind.request,
      world.messages.of(this.message),
      this,
      this.sizeBytes,
    );
  }

  protected firstAlarm(_node: Node): Micros {
    return this.timeout;
  }

  protected timeoutError(): CallError {
    return timeout(`${this.to.id} did not answer ${this.message} within ${durationText(this.timeout)}`);
  }

  override wake(): void {
    this.alarm = NO_EVENT;
    // A timeout that a pause has held cannot be cancelled, so it may fire after the call has ended.
    if (!this.waiting) return;
    this.from?.world.trace?.timedOut(this.from, this);
    this.from?.world.traffic?.timedOut(this.from.index, this.to.index, this);
    const failure = this.timeoutError();
    this.from?.world.logs?.failed(this, failure);
    this.to.callObserver?.('failed', this, this.to.world.now, failure);
    this.noteOutcome(false, failure);
    this.fail(failure);
  }

  private noteOutcome(succeeded: boolean, value: unknown): void {
    const { from } = this;
    if (from?.guard === undefined) return;
    if (succeeded) from.hasSuccessfulCall = true;
    else if (value instanceof CallError) from.firstFailedCall ??= { at: from.world.now, error: value.message };
  }

  /** Called when the response arrives at the caller. */
  answered(succeeded: boolean, value: unknown): void {
    if (!this.waiting) return;
    this.stop();
    this.from?.world.traffic?.answered(this.from.index, this.to.index, succeeded, value, this);
    this.to.callObserver?.(succeeded ? 'succeeded' : 'failed', this, this.to.world.now, value);
    // A rejection is a response too.
    this.noteOutcome(succeeded || (value instanceof CallError && value.kind === 'rejected'), value);
    if (succeeded) this.succeed(value);
    else {
      this.from?.world.logs?.failed(this, value);
      this.fail(this.doubled ? indefinite(value) : value);
    }
  }

  override cancel(): void {
    if (this.waiting) this.to.callObserver?.('cancelled', this, this.to.world.now);
    super.cancel();
  }

  protected override stop(): void {
    if (this.alarm === NO_EVENT || this.from === undefined) return;
    this.from.world.queue.cancel(this.alarm);
    this.alarm = NO_EVENT;
  }

  /** Called at the callee when the handler has finished. */
  flowEnded(succeeded: boolean, value: unknown): void {
    const { to } = this;
    const { guard, world } = to;
    if (guard === undefined) world.respond(this, succeeded, value);
    else if (succeeded) world.respond(this, true, guard.result(to, this.message, value));
    else world.respond(this, false, guard.reply(to, this.message, value));
  }
}

/** Returns the failure for a request of which another copy may have taken effect. */
export const indefinite = (failure: unknown): unknown =>
  failure instanceof CallError && failure.definite
    ? new CallError(failure.kind, failure.code, failure.message, false, failure.detail)
    : failure;

/** A response in flight. */
export class Response {
  readonly call: CallOp;
  readonly succeeded: boolean;
  readonly value: unknown;

  constructor(call: CallOp, succeeded: boolean, value: unknown) {
    this.call = call;
    this.succeeded = succeeded;
    this.value = value;
  }
}

/** Creates the response to a call. A custom actor chooses the kinds of its errors itself. */
export function responseTo(call: CallOp, succeeded: boolean, value: unknown): Response {
  if (succeeded) return call.spoilt ? badVersionResponse(call) : new Response(call, true, value);
  const { id, guard } = call.to;
  const isConverted = value instanceof CallError && guard === undefined;
  // A model that resets its own connection names itself in `detail`.
  return new Response(call, false, isConverted && value.detail !== id ? asResponse(value) : value);
}

/** Creates the error response of a bad version. The caller cannot tell whether the request took effect. */
function badVersionResponse(call: CallOp): Response {
  const why = call.to.release.errorInjections.some(({ isBrownOut }) => isBrownOut)
    ? 'is browned out'
    : 'runs a bad version';
  return new Response(call, false, reject('error', `${call.to.id} ${why}`, undefined, false));
}

/** The operation of `ctx.sleep(d)`: waits for `d` on the node's clock. */
export class SleepOp extends Op<void> {
  readonly delay: Micros;
  private host: Node | undefined = undefined;

  constructor(delay: Micros) {
    super();
    this.delay = delay;
  }

  protected override start(node: Node): void {
    this.host = node;
    this.alarm = node.world.alarm(node, this.delay, this);
  }

  override wake(): void {
    this.alarm = NO_EVENT;
    this.succeed(undefined);
  }

  protected override stop(): void {
    if (this.alarm !== NO_EVENT) this.host?.world.queue.cancel(this.alarm);
  }
}

/** A call of an operation that shrinking has removed. It is rejected after the delay, without being sent. */
export class SkippedCall extends SleepOp {
  override wake(): void {
    this.alarm = NO_EVENT;
    this.fail(skippedError());
  }
}

/** The operation of `ctx.wait(signal)`: waits until the signal is raised on this node, or until the timeout. */
export class SignalOp extends Op<unknown> {
  private readonly signal: string;
  private readonly timeout: Micros;
  private host: Node | undefined = undefined;

  constructor(signal: string, timeout: Micros) {
    super();
    this.signal = signal;
    this.timeout = timeout;
  }

  protected override start(node: Node): void {
    this.host = node;
    this.alarm = node.world.alarm(node, this.timeout, this);
    const waiting = node.signals.get(this.signal);
    if (waiting === undefined) node.signals.set(this.signal, [this]);
    else waiting.push(this);
  }

  signalled(value: unknown): void {
    if (!this.waiting) return;
    this.quiet();
    this.succeed(value);
  }

  override wake(): void {
    this.alarm = NO_EVENT;
    this.leave();
    this.fail(timeout(`no signal ${this.signal} within ${durationText(this.timeout)}`));
  }

  private quiet(): void {
    if (this.alarm !== NO_EVENT) this.host?.world.queue.cancel(this.alarm);
    this.alarm = NO_EVENT;
  }

  private leave(): void {
    const waiting = this.host?.signals.get(this.signal);
    const at = waiting?.indexOf(this) ?? -1;
    if (at >= 0) waiting?.splice(at, 1);
  }

  protected override stop(): void {
    this.quiet();
    this.leave();
  }
}

/** Wakes every flow that waits for a signal. */
export function wakeAll(node: Node, signal: string, value: unknown): void {
  // Avoid hashing a newly built string if nothing is waiting.
  if (node.signals.size === 0) return;
  const waiting = node.signals.get(signal);
  if (waiting === undefined) return;
  node.signals.delete(signal);
  for (const op of waiting) node.world.later(node, () => op.signalled(value));
}

/** Wakes the flows that wait for a signal one at a time, in order and each at most once, while `isNeeded` holds. */
export function wakeWhile(node: Node, signal: string, isNeeded: () => boolean): void {
  const count = node.signals.get(signal)?.length ?? 0;
  if (count === 0) return;
  node.world.later(node, () => {
    const { life } = node;
    for (let i = 0; i < count && node.life === life && isNeeded(); i++)
      node.signals.get(signal)?.shift()?.signalled(undefined);
  });
}
