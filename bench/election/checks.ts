/** The scenario that the three forms of the election share. */
import { always, defineScenario, holds, sometimes } from '../../sim/index.ts';
import type { NodeRef, RunView, Scenario, WorldBuilder } from '../../sim/index.ts';

export const IDS = ['a', 'b', 'c'];

export interface Standing {
  readonly term?: number;
  readonly leads?: boolean;
}

export const election = (
  name: string,
  addNodes: (world: WorldBuilder) => readonly NodeRef[],
  standingOf = (view: RunView, { id }: NodeRef): Standing | undefined => view.state<Standing>(id),
): Scenario =>
  defineScenario({
    name,
    question: 'Can a term have two leaders?',
    duration: '10s',
    nemesis: { profiles: ['partitions', 'crashes'] },
    build: ({ world }) => ({ nodes: addNodes(world) }),
    checks: ({ nodes }) => [
      always('one leader per term', (view) => {
        const leaders = nodes.map((node) => standingOf(view, node)).filter((one) => one?.leads);
        return new Set(leaders.map((one) => one?.term)).size === leaders.length;
      }),
      sometimes('a peer leads', (view) => nodes.some((node) => standingOf(view, node)?.leads)),
    ],
    expect: holds(),
  });
