import * as fc from 'fast-check';
import { s, type Micros } from '../sim/base/time.ts';
import type { NemesisTopology } from '../sim/faults/nemesis/topology.ts';
import type { Arbitrary } from './arbitrary.ts';

/** The options of `topologies`. */
export interface TopologiesOptions {
  /**
   * The roles of the nodes other than clients.
   * @defaultValue `['replica', 'proxy']`
   */
  readonly roles?: readonly string[];
  /**
   * The maximum number of nodes per role.
   * @defaultValue `7`
   */
  readonly perRole?: number;
  /**
   * The maximum number of regions, and of zones per region.
   * @defaultValue `3`
   */
  readonly places?: number;
  /**
   * The maximum duration of the run.
   * @defaultValue 60 s.
   */
  readonly maxEnd?: Micros;
}

/**
 * Creates a fast-check arbitrary for topologies, to test fault generators. Each has at least one node of the first
 * role, and any number of other nodes and clients, spread over zones and regions. Names are the role plus a number:
 * `replica1`, `client2`.
 */
export function topologies(options: TopologiesOptions = {}): Arbitrary<NemesisTopology> {
  const { roles = ['replica', 'proxy'], perRole = 7, places = 3, maxEnd = s(60) } = options;
  const sizes = [...roles, 'client'].map((role, i) =>
    fc.tuple(fc.constant(role), fc.integer({ min: i === 0 ? 1 : 0, max: perRole })),
  );
  return fc
    .record({
      sizes: fc.tuple(...sizes),
      zones: fc.integer({ min: 1, max: places }),
      regions: fc.integer({ min: 1, max: places }),
      end: fc.integer({ min: Math.min(s(1), maxEnd), max: maxEnd }),
    })
    .map(({ sizes: drawn, zones, regions, end }) => ({
      nodes: drawn.flatMap(([role, size]) =>
        Array.from({ length: size }, (_, i) => ({
          id: `${role}${i + 1}`,
          role,
          zone: `zone-${(i % zones) + 1}`,
          region: `region-${(Math.floor(i / zones) % regions) + 1}`,
        })),
      ),
      end,
    }));
}
