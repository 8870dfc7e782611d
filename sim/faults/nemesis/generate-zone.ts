/**
 * Generates correlated failures: of a zone, a region, or nodes with a common cause such as a rack, a hypervisor or a
 * bad deployment.
 */
import { correlated, regionOutage, zoneOutage } from '../constructors/index.ts';
import { idsOf, randomSubset, type GeneratorContext, type FaultGenerator } from './generator.ts';
import type { Window } from './arena.ts';
import type { NemesisNode } from './topology.ts';

type Place = (node: NemesisNode) => string;

/** Returns the nodes of a random zone or region, or undefined if there is only one. */
function insideOne({ arena, random }: GeneratorContext, place: Place): readonly NemesisNode[] | undefined {
  const places = [...new Set(arena.nodes.map(place))];
  if (places.length < 2) return undefined;
  const name = random.pick(places);
  return arena.nodes.filter((node) => place(node) === name);
}

/**
 * Generates a full outage if every node in the zone or region may be targeted. Otherwise the allowed nodes fail
 * together.
 */
function outage(
  draw: GeneratorContext,
  place: Place,
  all: (node: NemesisNode, window: Window, mode: 'crash' | 'isolate') => ReturnType<FaultGenerator>,
) {
  const { arena, random, severity } = draw;
  const window = arena.window(random, severity);
  const inside = insideOne(draw, place);
  if (inside === undefined || window === undefined) return [];
  const targets = inside.filter((node) => arena.targets('zone').includes(node));
  const [first] = targets;
  if (first === undefined) return [];
  if (targets.length < inside.length) return together(draw, targets, window);
  return arena.claim(targets, window) ? all(first, window, random.pick(['crash', 'isolate'] as const)) : [];
}

function together({ arena, random }: GeneratorContext, nodes: readonly NemesisNode[], window: Window) {
  // Limit each role to the number of nodes that may be down at the same time.
  const hit = nodes.filter(
    ({ role }, i) => nodes.slice(0, i).filter((other) => other.role === role).length < arena.mayBeDown(role),
  );
  if (hit.length === 0 || !arena.claim(hit, window)) return [];
  const mode = random.pick(['crash', 'pause'] as const);
  const stagger = random.chance(0.5) ? 0 : arena.whole(Math.floor(window.for / (2 * hit.length)), 0);
  return [correlated({ ...window, nodes: idsOf(hit), mode, stagger })];
}

export const generateZone: FaultGenerator = (draw) => {
  const { arena, random, severity } = draw;
  const mode = random.pick(['zone', 'region', 'cause'] as const);
  const drawn =
    mode === 'zone'
      ? outage(
          draw,
          ({ zone, region }) => `${region}/${zone}`,
          ({ zone, region }, window, how) => [zoneOutage({ ...window, zone, region, mode: how })],
        )
      : mode === 'region'
        ? outage(
            draw,
            ({ region }) => region,
            ({ region }, window, how) => [regionOutage({ ...window, region, mode: how })],
          )
        : [];
  if (drawn.length > 0) return drawn;
  const window = arena.window(random, severity);
  return window === undefined ? [] : together(draw, randomSubset(random, arena.targets('zone')), window);
};
