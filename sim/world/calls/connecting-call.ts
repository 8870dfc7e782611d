/**
 * A call that first opens its own connection. Until the callee's machine has accepted that, a failure is definite, because
 * the request has not been sent. The kernel accepts a connection even if the process is paused or overloaded.
 *
 * Simplified: the request travels with the handshake, which so adds no latency. It is dropped unless the handshake's response
 * could return in time, over an open link that is as fast as the way there.
 */
import { NO_EVENT } from '../../kernel/event-queue.ts';
import { durationText, type Micros } from '../../base/time.ts';
import { CallError } from './call-error.ts';
import { CallOp } from './call.ts';
import type { Node } from '../nodes/node.ts';

export class ConnectingCall extends CallOp {
  private connection: 'opening' | 'open' | 'abandoned' = 'opening';
  private limit: Micros = 0;
  /** The time at which the whole call times out, while its alarm is that of the connection. */
  private dueAt: Micros | undefined = undefined;

  /** Sets the connect timeout. The timeout of the whole call includes it. */
  connectingWithin(limit: Micros): this {
    this.limit = Math.min(limit, this.timeout);
    this.to.world.hasConnectingCalls = true;
    return this;
  }

  protected override firstAlarm({ world }: Node): Micros {
    if (this.limit < this.timeout) this.dueAt = world.now + this.timeout;
    return this.limit;
  }

  /** Called when the request reaches the callee's machine. Returns false if it must be dropped. */
  connect(callee: Node): boolean {
    const { status, world } = callee;
    if (this.connection === 'opening' && (status === 'up' || status === 'paused')) {
      const isInTime = 2 * (world.now - this.sentAt) <= this.limit;
      this.connection = isInTime && !world.network.isBlocked(callee, this.callerNode as Node) ? 'open' : 'abandoned';
    }
    return this.connection !== 'abandoned';
  }

  override wake(): void {
    const { dueAt, callerNode: caller } = this;
    this.dueAt = undefined;
    if (this.connection !== 'open' || dueAt === undefined || caller === undefined) return super.wake();
    this.alarm = this.waiting ? caller.world.alarm(caller, Math.max(0, dueAt - caller.world.now), this) : NO_EVENT;
  }

  protected override timeoutError(): CallError {
    if (this.connection === 'open') return super.timeoutError();
    this.connection = 'abandoned';
    const message = `${this.to.id} did not accept a connection within ${durationText(this.limit)}`;
    return new CallError('timeout', 'timeout', message, true);
  }

  override answered(succeeded: boolean, value: unknown): void {
    if (this.connection === 'open' || !(value instanceof CallError)) return super.answered(succeeded, value);
    this.connection = 'abandoned';
    super.answered(false, new CallError(value.kind, value.code, value.message, true));
  }
}
