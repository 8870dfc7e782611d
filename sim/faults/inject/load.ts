/** Injects load faults. */
import type { Brownout, Node } from '../../world/nodes/node.ts';
import type { Cpu } from '../../world/nodes/cpu.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';
import { slowCpu } from './node.ts';
import type { Factors } from './outages.ts';

export function injectLoadFault(
  fault: FaultOf<'traffic-spike' | 'hot-key'>,
  force: ActiveFault,
  nodes: readonly Node[],
): void {
  const { effect } = force;
  for (const node of nodes) {
    if (fault.kind === 'traffic-spike') force.join(node.load.spikes, { factor: fault.factor, effect });
    else force.join(node.load.hotKeys, { key: fault.key, share: fault.share, random: force.stream(node.id), effect });
  }
}

export function injectBrownOut(
  fault: FaultOf<'brown-out'>,
  force: ActiveFault,
  node: Node,
  factors: Factors<Cpu>,
): void {
  const brownout: Brownout = { probability: fault.probability, random: force.stream(node.id), effect: force.effect };
  if (fault.afterEffect === true) force.join(node.release.errorInjections, { ...brownout, isBrownOut: true });
  else force.join(node.brownouts, brownout);
  node.reconsider();
  force.atEnd(() => node.reconsider());
  if (fault.factor !== undefined) slowCpu(fault.factor, force, node, factors);
}
