/** Injects a noisy neighbour, which takes CPU and disk from all nodes on a host in simultaneous bursts. */
import { compile } from '../../random/sampler.ts';
import type { Cpu } from '../../world/nodes/cpu.ts';
import type { Disk } from '../../world/disk/disk.ts';
import type { Effect } from '../../world/effect.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';
import type { Factors } from './outages.ts';

interface Shared {
  readonly cpus: Factors<Cpu>;
  readonly disks: Factors<Disk>;
}

export function injectNoisyNeighbour(
  fault: FaultOf<'noisy-neighbour'>,
  force: ActiveFault,
  nodes: readonly Node[],
  shared: Shared,
): void {
  const random = force.stream();
  const busy = compile({ kind: 'exponential', mean: fault.busy });
  const quiet = compile({ kind: 'exponential', mean: fault.quiet });
  let endBurst = (): void => undefined;
  const burst = (): void => {
    for (const node of nodes) press(node, fault.factor, force.effect, shared);
    endBurst = () => {
      endBurst = () => undefined;
      for (const node of nodes) removeLoad(node, fault.factor, force.effect, shared);
    };
    const length = 1 + busy.sample(random);
    force.after(length, () => endBurst());
    force.after(length + 1 + quiet.sample(random), burst);
  };
  force.atEnd(() => endBurst());
  burst();
}

/**
 * Starts a burst on one node. The effect is registered first and removed last, so that slowing down work in progress
 * counts as an effect.
 */
function press({ cpu, disk }: Node, factor: number, effect: Effect, { cpus, disks }: Shared): void {
  cpu.slowEffects.push(effect);
  disk.faults.slow.push(effect);
  cpu.slowdown = cpus.add(cpu, factor);
  disk.slowdown = disks.add(disk, factor);
}

function removeLoad({ cpu, disk }: Node, factor: number, effect: Effect, { cpus, disks }: Shared): void {
  cpu.slowdown = cpus.remove(cpu, factor);
  disk.slowdown = disks.remove(disk, factor);
  for (const effects of [cpu.slowEffects, disk.faults.slow]) effects.splice(effects.indexOf(effect), 1);
}
