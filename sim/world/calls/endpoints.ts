/**
 * Service discovery, like a Kubernetes Service. A controller publishes which members of a service are ready. A request
 * for any other member goes to a ready one instead, in rotation and without an extra hop, as kube-proxy arranges it.
 * Control messages always reach the node that they name.
 *
 * All nodes see a change at once, even across a partition. The controller models the propagation delay.
 */
import type { Flow, NodeRef } from '../actors/actor.ts';
import { reject } from './call-error.ts';
import type { Node } from '../nodes/node.ts';
import type { Op } from '../flows/op.ts';

interface Service {
  readonly ready: readonly number[];
  turn: number;
}

export class Endpoints {
  /** The service of each member that is not ready, by node index. */
  private readonly withdrawn = new Map<number, Service>();

  publish(members: readonly NodeRef[], ready: readonly NodeRef[]): void {
    const service = { ready: ready.map(({ index }) => index), turn: 0 };
    for (const { index } of members) this.withdrawn.set(index, service);
    for (const { index } of ready) this.withdrawn.delete(index);
  }

  has({ index }: NodeRef): boolean {
    return !this.withdrawn.has(index);
  }

  /** Returns the node that receives a request for `to`. Undefined if its service has no ready member. */
  route(to: Node, message: string): Node | undefined {
    const service = this.withdrawn.get(to.index);
    if (service === undefined || message.startsWith('/') || to.actor.controlMessages.includes(message)) return to;
    const { ready } = service;
    return ready.length === 0 ? undefined : to.world.nodes[ready[service.turn++ % ready.length] as number];
  }
}

/** Fails a call to a service without ready members. `roundTrip` keeps a caller that retries from looping in zero time. */
export function* refusedCall({ id }: NodeRef, roundTrip: Op<void>): Flow<never> {
  yield* roundTrip;
  throw reject('no-endpoints', `the service of ${id} has no ready instance`);
}
