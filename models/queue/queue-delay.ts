/**
 * Measures how long the messages of a queue wait for their first delivery, on the broker's monotonic clock.
 *
 * The enqueue times are measurements, not node state: they are not digested, and they survive a crash of the broker.
 */
import type { Micros, NodeRef } from '../../sim/index.ts';
import type { QueueContext } from './queue-state.ts';

/** The enqueue times of the messages that were never delivered, oldest first. */
class EnqueueTimes extends Map<string, Micros> {
  /** A new iterator would have to skip the holes that the delivered messages left. */
  private readonly cursor = this.keys();
  private oldest: string | undefined;

  /** Returns the first time, or 0 if there is none. Call it after every change. */
  first(): Micros {
    if (this.size === 0) this.oldest = undefined;
    else if (this.oldest === undefined || !this.has(this.oldest)) this.oldest = this.cursor.next().value;
    return this.oldest === undefined ? 0 : (this.get(this.oldest) as Micros);
  }
}

export class QueueDelay {
  /** A node belongs to one run. */
  private readonly brokers = new WeakMap<NodeRef, EnqueueTimes>();

  enqueued(id: string, ctx: QueueContext): void {
    const times = this.timesOf(ctx);
    times.set(id, ctx.clock.monotonic);
    ctx.count('queue.enqueued');
    report(times, ctx);
  }

  /** A redelivery is not measured. */
  delivered(id: string, ctx: QueueContext): void {
    const times = this.timesOf(ctx);
    const enqueuedAt = times.get(id);
    if (enqueuedAt === undefined) return;
    ctx.observe('queue.delay', ctx.clock.monotonic - enqueuedAt);
    times.delete(id);
    report(times, ctx);
  }

  /** Forgets the messages that a crash has lost. */
  recovered(kept: ReadonlySet<string>, ctx: QueueContext): void {
    const times = this.timesOf(ctx);
    for (const id of times.keys()) if (!kept.has(id)) times.delete(id);
    report(times, ctx);
  }

  private timesOf(ctx: QueueContext): EnqueueTimes {
    let times = this.brokers.get(ctx.self);
    if (times !== undefined) return times;
    this.brokers.set(ctx.self, (times = new EnqueueTimes()));
    ctx.includeOpenWaits('queue.delay', times);
    return times;
  }
}

function report(times: EnqueueTimes, ctx: QueueContext): void {
  ctx.gauge('queue.undelivered', times.size);
  ctx.gauge('queue.oldestAt', times.first());
}
