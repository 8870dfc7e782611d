/** Keeps a stream in order when a pause or a clog releases its segments. */
import { Behaviour } from '../base/behaviour.ts';
import type { EventHandle } from '../kernel/event-queue.ts';
import { EventKind } from './event-kind.ts';
import type { Link } from './link.ts';
import { isPooled } from './pooled-connections.ts';

/**
 * Puts the segments that are due now into send order. Released segments are scheduled last, so one that arrives at the
 * instant of the release would otherwise overtake them.
 */
export function restoreSendOrder(link: Link): void {
  const { queue, now, behaviour } = link.from.world;
  if (link.law.transport !== 'stream' || link.lastDelivery < now || behaviour <= Behaviour.v0_6) return;
  const due: { readonly handle: EventHandle; readonly index: number }[] = [];
  queue.forEachPending((handle, at, kind, to, _message, from, index) => {
    const isOnLink = kind <= EventKind.response && from === link.from.index && to === link.to.index;
    if (isOnLink && at === now && !isPooled(link, kind)) due.push({ handle, index });
  });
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
