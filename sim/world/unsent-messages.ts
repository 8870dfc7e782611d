/**
 * A machine that stops between deciding and sending: a virtual machine that is frozen after it has looked at its lease and before its
 * write leaves. Steps take no time, so a pause that begins at an instant of its own never comes between the two; this one begins
 * with a send. What the step does besides sending is done; its messages leave when the node goes on, before anything else happens there,
 * and a crash loses them.
 */
import { hangUp } from './broken-connection.ts';
import type { Response } from './call.ts';
import { EventKind } from './event-kind.ts';
import type { Link } from './link.ts';
import type { Envelope } from './network.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

/** A message that its sender has not let go of. */
export interface Unsent {
  readonly link: Link;
  readonly envelope: Envelope;
}

/** Asked on every send of a node that is to stop before one: true when it keeps the message. */
export function keepsBack(world: World, link: Link, envelope: Envelope): boolean {
  const node = link.from;
  for (const { disturbance } of link.stops) if (disturbance.kind === 'stop') disturbance.stop();
  // Otherwise it has stopped before and goes on, or its machine speaks for a process that is down.
  if (node.status !== 'paused') return false;
  for (const { effect } of link.stops) if (node.pauseEffects.includes(effect)) effect.count++;
  (node.unsent ??= []).push({ link, envelope });
  world.trace?.held(link.from, link.to, envelope);
  return true;
}

/** The node goes on: what it had decided to send leaves, in order. */
export function sendUnsent(world: World, node: Node): void {
  const { unsent = [] } = node;
  node.unsent = undefined;
  for (const { link, envelope } of unsent) world.network.letGo(link, envelope);
}

/** The node has crashed, and what it had not sent is lost. Who waits for an answer over a connection hears that this is gone. */
export function loseUnsent(world: World, node: Node): void {
  const { unsent = [] } = node;
  node.unsent = undefined;
  for (const { link, envelope } of unsent) {
    world.network.drop(link, envelope, 'crashed');
    if (envelope.kind === EventKind.response) hangUp(world, (envelope.payload as Response).call, node);
  }
}
