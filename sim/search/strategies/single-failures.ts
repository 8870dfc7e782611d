/** Lists the single failures of a system, one for each kind of machine, link and zone. A search tries each of them once. */
import { crash, isolate, kill, partitionPartial, pause, zoneOutage } from '../../faults/constructors/index.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { nodesInside } from '../../faults/core/targets.ts';
import { familyOf } from '../../faults/core/traits.ts';
import { Arena, type Window } from '../../faults/nemesis/arena.ts';
import { tiersFrom } from '../../faults/nemesis/dependencies.ts';
import { allowsKinds, isMachine, resolveLimits } from '../../faults/nemesis/limits.ts';
import { isWithin } from '../../faults/nemesis/timing-bounds.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { defaultWindow } from '../../run/outage.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import { componentOf } from '../trials/signature.ts';

/** Returns the first machine of each component. The first of a group is its primary, so a replica follows. */
const representatives = (machines: readonly NemesisNode[]): readonly NemesisNode[] =>
  [...Map.groupBy(machines, componentOf).values()].flatMap((all) => all.slice(0, all[0]?.hasPrimary ? 2 : 1));

function linkFailures(nemesis: NemesisOf, machines: readonly NemesisNode[], window: Window): readonly Fault[] {
  const { nodes } = nemesis.topology;
  const firstOf = (ids: readonly string[], among: readonly NemesisNode[]): string | undefined =>
    ids.find((id) => among.some((node) => node.id === id));
  const callees = [...machines, ...nodes.filter(({ isManaged }) => isManaged)];
  const links = tiersFrom(nemesis.origins() ?? []).flatMap((tier) =>
    tier.needs.flat().map((needed) => [firstOf(tier.nodes, machines), firstOf(needed.nodes, callees)]),
  );
  const distinct = new Map(links.map((link) => [link.join(), link]));
  return [...distinct.values()].flatMap(([from, to]) =>
    from === undefined || to === undefined || from === to ? [] : partitionPartial({ pairs: [[from, to]], ...window }),
  );
}

function zoneFailures(
  nodes: readonly NemesisNode[],
  allowed: readonly NemesisNode[],
  window: Window,
): readonly Fault[] {
  const zones = Map.groupBy(nodes.filter(isMachine), ({ region, zone }) => `${region}\n${zone}`);
  const hasRegions = new Set(nodes.map(({ region }) => region)).size > 1;
  const places = [...zones.values()].map(([first]) => first as NemesisNode);
  return places
    .map(({ zone, region }) => ({ zone, ...(hasRegions && { region }) }))
    .filter((place) => nodesInside(place, nodes).every((node) => allowed.includes(node)))
    .filter((place) => nodesInside(place, nodes).length > 1)
    .map((place) => zoneOutage({ ...place, ...window }));
}

/** Returns the failures that the limits and `families` allow. Crashes come first, because they make the plainest examples. */
export function singleFailures(nemesis: NemesisOf, families: readonly FaultFamily[]): readonly Fault[] {
  const { topology } = nemesis;
  const limits = resolveLimits(nemesis.limits, topology, false);
  if (limits.maxFaults === 0 || limits.maxConcurrentDown === 0) return [];
  const arena = new Arena(topology, limits, false);
  const machines = (family: FaultFamily): readonly NemesisNode[] => arena.targets(family).filter(isMachine);
  const usual = defaultWindow(topology.end);
  const window = { at: arena.whole(usual.at, 1), for: arena.whole(usual.for, 1) };
  const on = (family: FaultFamily, create: (fault: Window & { node: string }) => Fault): readonly Fault[] =>
    representatives(machines(family)).map(({ id }) => create({ node: id, ...window }));
  const all = [
    ...on('crash', crash),
    ...zoneFailures(topology.nodes, machines('zone'), window),
    ...on('pause', pause),
    ...on('partition', isolate),
    ...linkFailures(nemesis, machines('partition'), window),
    ...(topology.nodes.some(({ hasStreams }) => hasStreams) ? on('crash', kill) : []),
  ];
  const isOffered = (family: FaultFamily): boolean => families.includes(family) && arena.offers(family);
  return all.filter((one) => isOffered(familyOf(one)) && allowsKinds(limits, [one]) && isWithin([one], limits.timing));
}
