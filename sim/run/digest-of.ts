/** The digest of a finished run. */
import { StateDigest } from '../trace/state-digest.ts';
import type { World } from '../world/world.ts';

/** Returns the run's digest, which covers every handled event and then the final state and disk of each node. */
export function digestOf(world: World): string {
  const states = new StateDigest(world.digest);
  for (const node of world.nodes) {
    const { disk } = node.used;
    for (const value of disk === undefined ? [node.state] : [node.state, disk.snapshot()]) {
      if (node.guard === undefined) states.fold(value);
      else states.foldPlainFields(value);
    }
  }
  return world.digest.hex();
}
