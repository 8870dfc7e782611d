/** Injects faults that stop a process and leave its machine running, and failovers. */
import type { Micros } from '../../base/time.ts';
import type { Node } from '../../world/nodes/node.ts';
import { signal } from '../../world/nodes/process.ts';
import { replicatedOf, type Replicated } from '../core/replicated.ts';
import type { ProcessFault } from '../kinds/process.ts';
import { USUAL_GRACE } from '../schemas/process.ts';
import type { ActiveFault } from './active-fault.ts';
import { graceOf } from './grace.ts';
import { holdDown, pauseNode } from './node.ts';
import type { Outages } from './outages.ts';

export function injectProcessFault(fault: ProcessFault, force: ActiveFault, outages: Outages): void {
  const { world } = force;
  if (fault.kind === 'failover') {
    const service = replicatedOf(world.named(fault.node)) as Replicated;
    const { primary } = service;
    // Liveness is required despite a fault that stays, so the service must be able to survive it.
    if (fault.stays === true && !service.canFailOver()) return;
    service.failOver?.();
    if (service.primary !== primary) force.effect.count++;
    if (fault.mode === 'terminate')
      injectProcessFault({ ...fault, kind: fault.mode, node: primary, grace: USUAL_GRACE }, force, outages);
    else if (fault.mode === 'pause') pauseNode(force, world.named(primary), outages);
    else if (fault.for === undefined) outages.leave(world.named(primary), force.effect);
    else holdDown(force, world.named(primary), outages);
    return;
  }
  if (fault.kind === 'rolling-restart') {
    for (const [i, name] of fault.nodes.entries()) {
      const node = world.named(name);
      force.after(i * fault.stagger, () => {
        outages.holdProcess(node, force.effect);
        stop(node, force, fault.grace);
        outages.releaseHold(node, force.effect);
      });
    }
    return;
  }
  const node = world.named(fault.node);
  outages.holdProcess(node, fault.for === undefined ? undefined : force.effect);
  stop(node, force, fault.kind === 'terminate' ? fault.grace : undefined);
  force.atEnd(() => outages.releaseHold(node, force.effect));
}

/** Sends SIGKILL, or SIGTERM and after the grace period SIGKILL. The grace period can outlast the fault. */
function stop(node: Node, { world, effect }: ActiveFault, grace: Micros | undefined): void {
  const { processes } = node;
  if (signal(world, node, grace === undefined ? 'SIGKILL' : 'SIGTERM')) effect.count++;
  if (grace !== undefined)
    world.after(graceOf(node, grace), { fire: () => node.processes === processes && signal(world, node, 'SIGKILL') });
}
