/**
 * Stalls between a decision and its send, such as a virtual machine that freezes after checking its lease but before
 * its write leaves.
 *
 * Steps take no time, so a pause with a fixed start time can never fall between the two. A stall is triggered by the
 * send instead. The step's other effects happen normally. Its messages leave when the node resumes, before any other
 * event there, and a crash loses them.
 */
import { hangUp } from '../connections/broken-connection.ts';
import type { Response } from '../calls/call.ts';
import { EventKind } from '../event-kind.ts';
import type { Link } from './link.ts';
import type { Envelope } from './network.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

/** A message that a stalled sender has not released yet. */
export interface Unsent {
  readonly link: Link;
  readonly envelope: Envelope;
}

/** Called for every send of a node that has a stall fault. Returns true if the message is held back. */
export function holdIfStalled(world: World, link: Link, envelope: Envelope): boolean {
  const node = link.from;
  for (const { disturbance } of link.stops) if (disturbance.kind === 'stop') disturbance.stop();
  // If the node is not paused, its stall is over, or its machine is sending a reset for a process that is down.
  if (node.status !== 'paused') return false;
  for (const { effect } of link.stops) if (node.pauseEffects.includes(effect)) effect.count++;
  (node.unsent ??= []).push({ link, envelope });
  world.trace?.held(link.from, link.to, envelope);
  return true;
}

/** Sends the held messages in order when the node resumes. */
export function sendUnsent(world: World, node: Node): void {
  const { unsent = [] } = node;
  node.unsent = undefined;
  for (const { link, envelope } of unsent) world.network.putOnLink(link, envelope);
}

/** Drops the held messages of a crashed node. Callers that wait for one of them on a stream get a reset. */
export function loseUnsent(world: World, node: Node): void {
  const { unsent = [] } = node;
  node.unsent = undefined;
  for (const { link, envelope } of unsent) {
    world.network.drop(link, envelope, 'crashed');
    if (envelope.kind === EventKind.response) hangUp(world, (envelope.payload as Response).call, node);
  }
}
