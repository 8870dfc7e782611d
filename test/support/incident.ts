/** A fault for property tests that drive a world directly. */
import * as fc from 'fast-check';
import { ms } from '../../sim/index.ts';
import { crash, pause, restart, resume } from '../../sim/world/nodes/lifecycle.ts';
import type { Node } from '../../sim/world/nodes/node.ts';
import type { World } from '../../sim/world/world.ts';

export interface Incident {
  readonly what: 'crash' | 'pause' | 'slow';
  /** The time in milliseconds. */
  readonly at: number;
}

/** A fault on the node with the given index. */
export interface NodeIncident extends Incident {
  readonly which: number;
}

/** Generates faults on `nodes` nodes that start no later than `latest` milliseconds. */
export const incidents = (nodes: number, latest: number): fc.Arbitrary<NodeIncident[]> =>
  fc.array(
    fc.record({
      which: fc.nat(nodes - 1),
      what: fc.constantFrom('crash', 'pause', 'slow'),
      at: fc.integer({ min: 50, max: latest }),
    }),
    { maxLength: 4 },
  );

/** Injects a fault for `lasts` milliseconds. `slowdown` is the CPU factor of a slow fault. */
export function injectIncident(
  world: World,
  node: Node,
  { what, at }: Incident,
  { lasts = 130, slowdown = 5 } = {},
): void {
  const effect = { count: 0 };
  const begin = (): void => {
    if (what === 'crash') crash(world, node);
    else if (what === 'pause') pause(world, node, effect);
    else node.cpu.slowdown = slowdown;
  };
  const end = (): void => {
    if (what === 'crash') restart(world, node);
    else if (what === 'pause') resume(world, node, effect);
    else node.cpu.slowdown = 1;
  };
  world.at(ms(at), { fire: begin });
  world.at(ms(at + lasts), { fire: end });
}
