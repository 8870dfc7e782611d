/**
 * Streams that break, and who hears of it: whoever waits for an answer over the connection fails with `reset`.
 *
 * - The other end does not acknowledge for too long, or the sender crashes: what was still to be sent is lost.
 * - The process at the other end is down, or crashes over the call: its machine resets the connection.
 * - Something between two machines forgets the connection, and both go on: `breakConnections`.
 *
 * Over datagrams nobody hears anything, and a lost machine resets nothing.
 */
import { connectionReset } from './call-error.ts';
import { CallOp, Response } from './call.ts';
import type { EventHandle } from '../kernel/event-queue.ts';
import { EventKind } from './event-kind.ts';
import type { Link } from './link.ts';
import type { Envelope } from './network.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

const RESET_SIZE_BYTES = 64;

const resetOf = (call: CallOp, why: string): Response => new Response(call, false, connectionReset(why));

const isStream = (world: World, from: Node, to: Node): boolean =>
  world.network.link(from, to).law.transport === 'stream';

/** What the stream still had to send is lost. */
export function giveUpStream(world: World, link: Link): void {
  for (const envelope of world.network.takeBacklog(link)) giveUpSegment(world, link, envelope);
}

/** The message is not retransmitted again. If it is a request, its caller fails with `reset`. */
export function giveUpSegment(world: World, link: Link, envelope: Envelope): void {
  world.network.drop(link, envelope, 'reset');
  if (envelope.kind === EventKind.request)
    tellOwnMachine(world, envelope.payload as CallOp, `connection to ${link.to.id} timed out`);
}

/** The node has crashed, and the streams that it sends go with it. */
export function giveUpStreamsOf(world: World, node: Node): void {
  for (const link of node.links.values()) {
    giveUpStream(world, link);
    for (const envelope of link.takeRetransmitting()) giveUpSegment(world, link, envelope);
  }
}

/** A request has come to a node that is down. */
export function refuseConnection(world: World, call: CallOp, node: Node): void {
  const caller = call.callerNode as Node;
  if (!isStream(world, caller, node) || node.status === 'gone' || caller === node) return;
  tellCaller(world, call, node, `${node.id} is ${node.status}`);
}

/** The node has crashed while it worked for the call. */
export function hangUp(world: World, call: CallOp, node: Node): void {
  if (isStream(world, call.callerNode as Node, node)) tellCaller(world, call, node, `${node.id} crashed`);
}

/** The caller's own machine gives up: the caller knows at once, a paused one when it resumes. */
function tellOwnMachine(world: World, call: CallOp, why: string): void {
  const caller = call.callerNode as Node;
  if (!call.waiting || caller.life !== call.life) return;
  if (caller.status === 'paused') {
    // As a message of its own machine, which waits for it.
    world.network.sent++;
    world.queue.push(world.now, EventKind.response, caller.index, 0, call.to.index, 0, resetOf(call, why));
  } else call.answered(false, connectionReset(why));
}

/** The machine at the other end resets the connection: the caller knows one latency later. */
function tellCaller(world: World, call: CallOp, node: Node, why: string): void {
  const caller = call.callerNode as Node;
  world.network.send(node.index, caller.index, EventKind.response, 0, resetOf(call, why), RESET_SIZE_BYTES);
}

/**
 * Resets the connections of these links, each with its way back: what is under way or waits to be sent is lost, and callers are told at
 * once. What has reached the other end is handled there, and its answer finds nobody. Returns how many messages and calls that has cost.
 */
export function breakConnections(world: World, applies: (from: Node, to: Node) => boolean): number {
  const { network } = world;
  const isBroken = (from: Node, to: Node): boolean =>
    from !== to && (applies(from, to) || applies(to, from)) && isStream(world, from, to);
  // All are found before anybody is told, since a caller that is told may call again.
  const { travelling, calls } = findOpen(world, isBroken);
  const before = network.dropped;
  for (const handle of travelling) loseInFlight(world, handle);
  for (const link of [...network.links]) {
    if (!isBroken(link.from, link.to)) continue;
    for (const envelope of [...network.takeHeld(link), ...network.takeBacklog(link), ...link.takeRetransmitting()])
      network.drop(link, envelope, 'reset');
    // The next message opens a new connection, which waits for nothing of the old one.
    link.lastDelivery = world.now;
  }
  for (const call of calls) tellOwnMachine(world, call, `connection to ${call.to.id} was reset`);
  return network.dropped - before + calls.length;
}

/** In order of their scheduling: messages in flight over these connections, and calls that wait for an answer. */
function findOpen(world: World, isBroken: (from: Node, to: Node) => boolean) {
  const { queue, nodes, now } = world;
  const travelling: EventHandle[] = [];
  const waits: { readonly handle: EventHandle; readonly call: CallOp }[] = [];
  queue.forEachPending((handle, at, kind, to, _a, from, index, payload) => {
    if (kind <= EventKind.response) {
      // What is due now, or waits for a slow node, has come all the way.
      const travels = at > now && index >= 0;
      if (travels && isBroken(nodes[from] as Node, nodes[to] as Node)) travelling.push(handle);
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
  const link = network.link(nodes[from] as Node, nodes[node] as Node);
  network.drop(link, { kind, message, payload, sizeBytes: 0, index, cause }, 'reset');
}
