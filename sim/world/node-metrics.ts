/** What nodes have come to by the end of a run: asked of the actors that give figures. */
import { SimulationError } from '../base/errors.ts';
import { guarded } from '../base/guarded.ts';
import type { EndOfRun } from './actor.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

/** Changes nothing but the measurements. Throws SimulationError when a figure is none. */
export function measureFigures({ nodes, metrics }: World): void {
  for (const node of nodes) {
    const { id, actor, state, status } = node;
    const { spec } = actor;
    if (spec.figures === undefined) continue;
    const isUp = status === 'up' || status === 'paused';
    const figures = guarded(`the figures of ${id}`, () => spec.figures?.(isUp ? state : undefined, endOf(node)) ?? {});
    for (const [name, value] of Object.entries(figures)) {
      if (value !== undefined && !Number.isFinite(value))
        throw new SimulationError(
          'figures',
          `${id}: ${name} is ${String(value)}, expected a finite number or undefined`,
        );
      metrics.figure(id, name).value = value;
    }
  }
}

const endOf = (node: Node): EndOfRun => ({
  total: (counter) => node.world.metrics.counter(node.id, counter).value,
  marked: (mark) => node.world.metrics.mark(node.id, mark).toJSON().changes,
  // Made when it is asked for: most nodes have none.
  get disk() {
    return node.disk;
  },
  operations: node.world.history.operations,
  now: node.world.now,
});
