/** Switches on the fault points of actors. */
import { ConfigError } from '../../base/errors.ts';
import { declaredPointsText } from '../../world/nodes/fault-points.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';

/** @throws ConfigError if the node's actor does not declare the fault's point. */
export function checkPoint({ point }: FaultOf<'fault-point'>, field: string, node: Node): void {
  if (node.actor.spec.faultPoints?.includes(point) !== true)
    throw new ConfigError(`${field}.point`, point, `a fault point of ${node.id}: ${declaredPointsText(node, point)}`);
}

export function injectFaultPoint({ point, probability }: FaultOf<'fault-point'>, force: ActiveFault, node: Node): void {
  const { effect } = force;
  force.join(node.faultPoints.active, { point, probability, draws: force.draws(node, node), effect });
}
