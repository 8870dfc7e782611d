/**
 * Connection pools: on a stream link with `connections: 'pooled'`, each call has a connection to itself, as with HTTP/1.1 or a database
 * driver. A lost request or response is retransmitted on its own schedule and delays no other message. One-way messages stay on the
 * link's ordered stream.
 *
 * A caller that stops waiting closes its connection, which ends the retransmissions. Simplified: the pool has no size limit, and opening
 * a connection takes no time.
 */
import { ms, s, type Micros } from '../../base/time.ts';
import { giveUpSegment, RESET_AFTER } from './broken-connection.ts';
import type { CallOp, Response } from '../calls/call.ts';
import { credit } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import type { Link } from '../network/link.ts';
import type { Envelope } from '../network/network.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

const FIRST_RETRANSMISSION = ms(200);
const LONGEST_RETRANSMISSION = s(3);

/** Returns the delay before the next retransmission, given the number of earlier ones. */
export const retransmissionDelay = (attempts: number): Micros =>
  Math.min(LONGEST_RETRANSMISSION, FIRST_RETRANSMISSION * (1 << Math.min(attempts, 10)));

/** Returns true if a message of this event kind travels on its own connection. */
export function isPooled({ law, from, to }: Pick<Link, 'law' | 'from' | 'to'>, kind: number): boolean {
  if (!law.pooled) return false;
  if (kind === EventKind.request) return from.multiplexed?.has(to.index) !== true;
  return kind === EventKind.response && to.multiplexed?.has(from.index) !== true;
}

function isAwaited({ kind, payload }: Envelope): boolean {
  const call = kind === EventKind.request ? (payload as CallOp) : (payload as Response).call;
  return call.waiting && call.life === (call.callerNode as Node).life;
}

/** Retransmits a lost request or response until it gets through, its call ends, or the connection is reset. */
export function retransmitAlone(world: World, link: Link, envelope: Envelope): void {
  const { network } = world;
  const since = world.now;
  const pending = (link.retransmitting ??= new Set());
  let attempts = 0;
  const isNeeded = (): boolean => pending.has(envelope) && isAwaited(envelope);
  function schedule(): void {
    const wait = retransmissionDelay(attempts++);
    network.backoffs.wait(envelope, link, world.now + wait, isNeeded);
    world.after(wait, { fire });
  }
  function fire(): void {
    if (!isNeeded()) network.backoffs.cancel(envelope);
    // A crash of the sender or a reset has dropped it already.
    if (!pending.has(envelope)) return;
    if (!isAwaited(envelope) || world.now - since >= RESET_AFTER) {
      pending.delete(envelope);
      network.backoffs.resume(envelope);
      giveUpSegment(world, link, envelope);
      world.drain();
      return;
    }
    network.refresh(link);
    credit(link.holds);
    if (link.holds.length === 0 && network.sendSegment(link, envelope, attempts)) {
      pending.delete(envelope);
      network.backoffs.resume(envelope);
    } else schedule();
  }
  pending.add(envelope);
  schedule();
}
