/** The digest of a finished run. */
import { StateDigest } from '../trace/state-digest.ts';
import { stateFields, type StateField } from '../trace/state-fields.ts';
import type { Scenario } from './scenario.ts';
import type { World } from '../world/world.ts';

/** Returns the run's digest, which covers every handled event and then the final state and disk of each node. */
export function digestOf(world: World): string {
  const states = new StateDigest(world.digest);
  world.guards.isObserving = true;
  for (const node of world.nodes) {
    const { disk } = node.used;
    for (const value of disk === undefined ? [node.state] : [node.state, disk.snapshot()]) {
      if (node.guard === undefined) states.fold(value);
      else states.foldPlainFields(value);
    }
  }
  world.guards.isObserving = false;
  return world.digest.hex();
}

/** Returns a scenario whose results list the final state, from which a difference between two digests can be explained. */
export const listingState = (scenario: Scenario): Scenario => ({
  ...scenario,
  build(context): unknown {
    (context.world as World).guards.listsState = true;
    return scenario.build(context);
  },
});

export const finalFieldsOf = ({ nodes }: World): StateField[] =>
  nodes.flatMap(({ id, state, used }) => [
    ...stateFields(id, state),
    ...stateFields(`the disk of ${id}`, used.disk?.snapshot()),
  ]);
