/** A node can have a grace period of its own, which replaces the default one of faults. */
import type { Micros } from '../../base/time.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { USUAL_GRACE } from '../schemas/process.ts';

export const graceOf = (node: Node, given: Micros): Micros =>
  given === USUAL_GRACE ? (node.actor.spec.process?.grace ?? given) : given;

/** Returns a fault with the grace period that its first node really gets, for reports. */
export function asInjected(fault: Fault, world: World): Fault {
  if (fault.kind !== 'terminate' && fault.kind !== 'rolling-restart') return fault;
  const name = fault.kind === 'terminate' ? fault.node : fault.nodes[0];
  const node = world.nodes.find(({ id }) => id === name);
  return node === undefined ? fault : { ...fault, grace: graceOf(node, fault.grace) };
}
