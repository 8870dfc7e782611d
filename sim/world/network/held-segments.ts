/** Keeps a stream in order when a pause or a clog releases its segments. */
import type { EventHandle, EventQueue } from '../../kernel/event-queue.ts';
import { EventKind } from '../event-kind.ts';
import type { Link } from './link.ts';
import type { Node } from '../nodes/node.ts';
import { isPooled } from '../connections/pooled-connections.ts';

interface Segment {
  readonly handle: EventHandle;
  readonly index: number;
}

/**
 * Puts the segments that are due now into send order. Released segments are scheduled last, so one that arrives at the
 * instant of the release would otherwise overtake them.
 */
export function restoreSendOrder(receiver: Node, senders: readonly number[]): void {
  const { queue, nodes, now } = receiver.world;
  const streams = new Map<number, { readonly link: Link; readonly due: Segment[] }>();
  for (const sender of senders) {
    const link = nodes[sender]?.links.get(receiver.index);
    if (link?.law.transport === 'stream' && link.lastDelivery >= now) streams.set(sender, { link, due: [] });
  }
  if (streams.size === 0) return;
  queue.forEachPending((handle, at, kind, to, _message, from, index) => {
    if (at !== now || kind > EventKind.response || to !== receiver.index) return;
    const stream = streams.get(from);
    if (stream !== undefined && !isPooled(stream.link, kind)) stream.due.push({ handle, index });
  });
  for (const { due } of streams.values()) reschedule(queue, due);
}

function reschedule(queue: EventQueue, due: readonly Segment[]): void {
  const { now } = queue;
  const scheduled = due.toSorted((x, y) => queue.sequenceOf(x.handle) - queue.sequenceOf(y.handle));
  const sent = scheduled.toSorted((x, y) => x.index - y.index);
  if (sent.every((segment, i) => segment === scheduled[i])) return;
  const before = queue.currentCause;
  for (const { handle } of sent) {
    queue.take(handle, now);
    queue.currentCause = queue.cause;
    queue.push(now, queue.kind, queue.node, queue.a, queue.b, queue.c, queue.payload);
  }
  queue.currentCause = before;
}
