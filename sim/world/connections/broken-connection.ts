/**
 * Connection resets on stream links. Calls that wait on a broken connection fail with `reset`. A connection breaks
 * when:
 *
 * - the peer does not acknowledge for too long, or the sender crashes. Unsent data is lost.
 * - the peer's process is down, or ends during the call. Its machine resets the connection at once if it is running, and
 *   otherwise when it has booted again.
 * - a middlebox forgets the connection while both ends keep running: `breakConnections`.
 *
 * Datagram links report no failures. Simplified: a rebooted machine resets all calls that still wait for it, although TCP
 * does so only when the caller next sends or retransmits on that connection.
 */
import { s } from '../../base/time.ts';
import { connectionRefused, connectionReset, type CallError } from '../calls/call-error.ts';
import { CallOp, Response } from '../calls/call.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import { EventKind } from '../event-kind.ts';
import { Segment } from '../event-loop.ts';
import type { Link } from '../network/link.ts';
import type { Envelope } from '../network/network.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

/** A connection is reset after this long without progress. */
export const RESET_AFTER = s(15);
const RESET_SIZE_BYTES = 64;

const isStream = (world: World, from: Node, to: Node): boolean =>
  world.network.link(from, to).law.transport === 'stream';

/** Drops the stream's backlog of unsent messages. */
export function giveUpStream(world: World, link: Link): void {
  for (const envelope of world.network.takeBacklog(link)) giveUpSegment(world, link, envelope);
}

export const hasOwnLimit = ({ payload }: Envelope): boolean => payload instanceof Segment && payload.keptUntil > 0;

/** Drops the part of the stream's backlog whose senders have waited in full. Most wait until the stream `isStuck`. */
export function giveUpExpired(world: World, link: Link, isStuck: boolean): void {
  const isExpired = ({ payload }: Envelope): boolean =>
    payload instanceof Segment && payload.keptUntil > 0 ? payload.keptUntil <= world.now : isStuck;
  const expired = link.backlog.filter(isExpired);
  link.backlog = link.backlog.filter((envelope) => !isExpired(envelope));
  for (const envelope of expired) giveUpSegment(world, link, envelope);
  world.drain();
}

/** Stops retransmitting a message. If it is a request, its caller fails with `reset`. */
export function giveUpSegment(world: World, link: Link, envelope: Envelope): void {
  world.network.drop(link, envelope, 'reset');
  if (envelope.kind === EventKind.request)
    notifyOwnMachine(world, envelope.payload as CallOp, `connection to ${link.to.id} timed out`);
}

/** Drops the outgoing streams of a node that has crashed. */
export function giveUpStreamsOf(world: World, node: Node): void {
  for (const link of node.links.values()) {
    giveUpStream(world, link);
    for (const envelope of link.takeRetransmitting()) giveUpSegment(world, link, envelope);
  }
}

/** Resets the connection of a request that arrived at a node that is down. */
export function refuseConnection(world: World, call: CallOp, node: Node): void {
  const caller = call.callerNode as Node;
  if (!isStream(world, caller, node) || node.status === 'gone' || caller === node) return;
  if (!isSilentTo(node, caller))
    return notifyCaller(world, call, node, connectionRefused(`${node.id} is ${node.status}`));
  resetAfterBoot(world, call, node);
  if (call.timeout <= RESET_AFTER) return;
  // No machine acknowledges the request, so the caller's machine gives up, as it does in a partition.
  const fire = (): void => {
    notifyOwnMachine(world, call, `connection to ${node.id} timed out`);
    world.drain();
  };
  world.after(RESET_AFTER, { fire });
}

/** Returns whether a node's machine is off, and nothing on the path resets the connections of `peer` for it. */
export const isSilentTo = (node: Node, peer: Node): boolean =>
  node.silence !== undefined && !node.world.network.link(peer, node).law.resetOnCrash;

function resetAfterBoot(world: World, call: CallOp, node: Node): void {
  node.silence?.add({
    isOpen: () => call.waiting && call.life === (call.callerNode as Node).life,
    reset: () => notifyCaller(world, call, node, connectionReset(`${node.id} has rebooted`)),
  });
}

/** Resets the connection of a call whose callee crashed while handling it. */
export function hangUp(world: World, call: CallOp, node: Node): void {
  const caller = call.callerNode as Node;
  if (!isStream(world, caller, node)) return;
  if (isSilentTo(node, caller)) resetAfterBoot(world, call, node);
  else notifyCaller(world, call, node, connectionReset(`${node.id} crashed`));
}

/** Fails a call locally, without network latency. A paused caller sees the failure when it resumes. */
function notifyOwnMachine(world: World, call: CallOp, why: string): void {
  const caller = call.callerNode as Node;
  if (!call.waiting || caller.life !== call.life) return;
  if (caller.status === 'paused') {
    // Deliver it as a message, which is held until the node resumes.
    world.network.sent++;
    world.queue.push(
      world.now,
      EventKind.response,
      caller.index,
      0,
      call.to.index,
      0,
      new Response(call, false, connectionReset(why)),
    );
  } else call.answered(false, connectionReset(why));
}

/** Sends a reset from the peer's machine. The caller sees it after one network latency. */
function notifyCaller(world: World, call: CallOp, node: Node, error: CallError): void {
  const caller = call.callerNode as Node;
  world.network.send(
    node.index,
    caller.index,
    EventKind.response,
    0,
    new Response(call, false, error),
    RESET_SIZE_BYTES,
  );
}

/**
 * Resets the connections of the matching links, in both directions. Messages in flight or queued are lost, and callers
 * fail immediately. A request that has already arrived is handled, but its response is ignored. Returns the number of
 * affected messages, calls and connections of async nodes.
 */
export function breakConnections(world: World, applies: (from: Node, to: Node) => boolean): number {
  const { network } = world;
  const isAffected = (from: Node, to: Node): boolean => from !== to && (applies(from, to) || applies(to, from));
  const isBroken = (from: Node, to: Node, payload?: unknown): boolean =>
    isAffected(from, to) && network.linkOf(from, to, payload).law.transport === 'stream';
  // Collect everything first, because a caller that is notified may call again.
  const { travelling, calls } = findOpen(world, isBroken);
  const before = network.dropped;
  let connections = 0;
  for (const node of world.nodes)
    connections += node.eventLoop?.resetConnections((peer) => isAffected(node, peer)) ?? 0;
  for (const handle of travelling) loseInFlight(world, handle);
  for (const link of network.linksWhere(({ from, to, law }) => isAffected(from, to) && law.transport === 'stream')) {
    for (const envelope of [...link.takeHeld(), ...network.takeBacklog(link), ...link.takeRetransmitting()])
      network.drop(link, envelope, 'reset');
    // The next message opens a new connection, and does not queue behind the old one.
    link.lastDelivery = world.now;
  }
  for (const call of calls) notifyOwnMachine(world, call, `connection to ${call.to.id} was reset`);
  return network.dropped - before + calls.length + connections;
}

/** Returns the messages in flight and the pending calls on the broken connections, in scheduling order. */
function findOpen(world: World, isBroken: (from: Node, to: Node, payload?: unknown) => boolean) {
  const { queue, nodes, now } = world;
  const travelling: EventHandle[] = [];
  const waits: { readonly handle: EventHandle; readonly call: CallOp }[] = [];
  queue.forEachPending((handle, at, kind, to, _a, from, index, payload) => {
    if (kind <= EventKind.response) {
      // A message that is due now, or is delayed by a slow node, has already arrived.
      const travels = at > now && index >= 0;
      if (travels && isBroken(nodes[from] as Node, nodes[to] as Node, payload)) travelling.push(handle);
    } else if (kind === EventKind.wake && payload instanceof CallOp && payload.waiting) {
      if (isBroken(payload.callerNode as Node, payload.to)) waits.push({ handle, call: payload });
    }
  });
  const order = (x: EventHandle, y: EventHandle): number => queue.sequenceOf(x) - queue.sequenceOf(y);
  return {
    travelling: travelling.sort(order),
    calls: waits.sort((x, y) => order(x.handle, y.handle)).map(({ call }) => call),
  };
}

function loseInFlight(world: World, handle: EventHandle): void {
  const { queue, network, nodes } = world;
  queue.take(handle, world.now);
  const { kind, node, a: message, b: from, c: index, payload, cause } = queue;
  const link = network.linkOf(nodes[from] as Node, nodes[node] as Node, payload);
  network.drop(link, { kind, message, payload, sizeBytes: 0, index, cause }, 'reset');
}
