/** Injects disk faults. */
import type { Disk } from '../../world/disk/disk.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';
import type { Factors } from './outages.ts';

type DiskFault = FaultOf<'disk-slow' | 'disk-full' | 'fsync-fail' | 'lost-writes' | 'torn-write' | 'bit-rot'>;

export function injectDiskFault(fault: DiskFault, force: ActiveFault, node: Node, factors: Factors<Disk>): void {
  const { effect, id } = force;
  if (fault.kind === 'bit-rot') {
    // A node that has never used its disk has no records to corrupt.
    effect.count += node.used.disk?.rot(force.world.seed, `fault/${id}/${node.id}`, fault.probability, effect) ?? 0;
    return;
  }
  const { disk } = node;
  const { faults } = disk;
  switch (fault.kind) {
    case 'disk-slow':
      force.join(faults.slow, effect);
      disk.slowdown = factors.add(disk, fault.factor);
      force.atEnd(() => {
        disk.slowdown = factors.remove(disk, fault.factor);
      });
      return;
    case 'disk-full':
      force.join(faults.full, effect);
      return;
    case 'fsync-fail':
      force.join(faults.failing, effect);
      return;
    case 'lost-writes':
      force.join(faults.lying, effect);
      return;
    case 'torn-write':
      force.join(faults.tearing, effect);
  }
}
