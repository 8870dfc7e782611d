/** Finds the components and links that a fault affects. */
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { effectOf, familyOf } from '../../faults/core/traits.ts';
import { affectedNodes, componentOf } from './signature.ts';

type Nodes = readonly NemesisNode[];

/** Returns the node's component, or its name without the instance number. */
export const groupOf = (node: NemesisNode): string => node.component ?? componentOf(node).replace(/(?<=.)[-_]$/, '');

export const groupsOf = (nodes: Nodes): string[] => [...new Set(nodes.map(groupOf))];

/** Returns the two ends of the links that a fault affects, or undefined if it affects nodes. */
export function linksOf(fault: Fault, nodes: Nodes): readonly (readonly [Nodes, Nodes])[] | undefined {
  const named = (ids: '*' | readonly string[] = '*'): Nodes =>
    ids === '*' ? nodes : nodes.filter(({ id }) => ids.includes(id));
  if ('pairs' in fault) return fault.pairs.map(([a, b]) => [named([a]), named([b])]);
  if ('groups' in fault) {
    const listed = new Set(fault.groups.flat());
    const sides = fault.groups.map((ids) => (ids[0] === '*' ? nodes.filter(({ id }) => !listed.has(id)) : named(ids)));
    return sides.flatMap((side, i) => sides.slice(i + 1).map((other) => [side, other] as const));
  }
  if ('from' in fault || 'to' in fault) return [[named(fault.from), named(fault.to)]];
  if (!['partition', 'clog', 'bandwidth'].includes(familyOf({ kind: effectOf(fault) })) && fault.kind !== 'clog')
    return undefined;
  const inside = new Set(affectedNodes(fault, nodes));
  return [[[...inside], fault.kind === 'clog' ? nodes : nodes.filter((node) => !inside.has(node))]];
}

/** Returns the two components that all these links connect, or else the one at which they all end, or else none. */
export function commonEnds(links: readonly (readonly [Nodes, Nodes])[]): readonly string[] {
  const pairs: string[][] = [];
  for (const [x, y] of links) {
    const others = groupsOf(y);
    for (const a of groupsOf(x)) for (const b of others) pairs.push(a < b ? [a, b] : [b, a]);
  }
  const ends = pairs[0]?.filter((name) => pairs.every((pair) => pair.includes(name))) ?? [];
  return pairs.every((pair) => pair[0] === ends[0] && pair[1] === ends[1]) ? ends : ends.slice(0, 1);
}

/** Returns the components of a fault. If all its links end at one component, their other ends are left out. */
function componentsOf(fault: Fault, nodes: Nodes): readonly string[] {
  const links = linksOf(fault, nodes);
  if (links === undefined) return groupsOf(affectedNodes(fault, nodes));
  const ends = commonEnds(links);
  return ends.length > 0 ? [...new Set(ends)] : groupsOf(links.flat(2));
}

/** A family of faults on a component. */
export interface FaultTarget {
  readonly component: string;
  readonly family: FaultFamily;
}

/** Returns the distinct targets of some faults. */
export function faultTargets(faults: readonly Fault[], nodes: Nodes): readonly FaultTarget[] {
  const targets = new Map<string, FaultTarget>();
  // A storm has many faults, so the name of each group is derived only once.
  const grouped = nodes.map((node) => Object.assign({}, node, { component: groupOf(node) }));
  for (const fault of faults) {
    // The nodes of a correlated fault need not be in one zone.
    const family = familyOf(fault.kind === 'correlated' ? { kind: fault.mode } : fault);
    for (const component of componentsOf(fault, grouped)) targets.set(`${family} ${component}`, { component, family });
  }
  return [...targets.values()];
}
