/** Collects the end-of-run metrics of actors that define `figures`. */
import { SimulationError } from '../../base/errors.ts';
import { guarded } from '../../base/guarded.ts';
import type { EndOfRun } from '../actors/actor.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

/**
 * Records each node's figures in the run's metrics, and changes nothing else.
 * @throws SimulationError if a value is neither finite nor undefined.
 */
export function measureNodeMetrics({ nodes, metrics }: World): void {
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

const NODE = Symbol('node');

interface OfNode {
  readonly [NODE]: Node;
}

/**
 * The fields that are read lazily: most nodes have no disk, and reading the history makes the run keep it. All runs
 * share these getters, because V8 keeps a getter in the old generation, with everything that its closure refers to.
 */
const LAZY_FIELDS: PropertyDescriptorMap = {
  disk: {
    enumerable: true,
    get(this: OfNode): EndOfRun['disk'] {
      return this[NODE].disk;
    },
  },
  operations: {
    enumerable: true,
    get(this: OfNode): EndOfRun['operations'] {
      return this[NODE].world.history.operations;
    },
  },
};

function endOf(node: Node): EndOfRun {
  const { metrics, now } = node.world;
  const eager: OfNode & Omit<EndOfRun, 'disk' | 'operations'> = {
    [NODE]: node,
    total: (counter) => metrics.counter(node.id, counter).value,
    marked: (mark) => metrics.mark(node.id, mark).toJSON().changes,
    now,
  };
  return Object.defineProperties(eager, LAZY_FIELDS) as OfNode & EndOfRun;
}
