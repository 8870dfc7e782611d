/** Finds the nodes that a permanent fault would take from the others. */
import type { Fault } from '../core/fault.ts';
import { nodesInside } from '../core/targets.ts';
import type { NemesisNode } from './topology.ts';

/**
 * Returns the smallest set of nodes such that the fault affects only those nodes and their links. Returns undefined if
 * the fault cannot be made permanent.
 */
export function coverOf(fault: Fault, nodes: readonly NemesisNode[]): readonly string[] | undefined {
  if (fault.for === undefined && fault.stays !== true) return undefined;
  switch (fault.kind) {
    case 'traffic-spike':
    case 'hot-key':
      return undefined;
    case 'partition':
    case 'flapping':
      return smallSides(fault.groups, nodes);
    case 'partition-partial':
      return [...new Set(fault.pairs.map(([a]) => a))];
    case 'zone-outage':
    case 'region-outage':
      return nodesInside(fault, nodes).map(({ id }) => id);
    case 'correlated':
    case 'noisy-neighbour':
    case 'breakdowns':
      return fault.nodes;
    case 'bad-version':
      return fault.nodes === '*' ? undefined : fault.nodes;
    case 'clog':
      return fault.nodes ?? smallerEnd(fault.from ?? '*', fault.to ?? '*');
    default:
      return 'node' in fault ? [fault.node] : smallerEnd(fault.from, fault.to);
  }
}

/** Returns the nodes of all groups except the largest. */
function smallSides(groups: readonly (readonly string[])[], nodes: readonly NemesisNode[]): readonly string[] {
  const named = new Set(groups.flat());
  const rest = nodes.flatMap(({ id }) => (named.has(id) ? [] : [id]));
  const sides = groups.map((group) => (group[0] === '*' ? rest : group));
  const largest = sides.reduce((most, side) => (side.length > most.length ? side : most), []);
  return sides.filter((side) => side !== largest).flat();
}

function smallerEnd(from: '*' | readonly string[], to: '*' | readonly string[]): readonly string[] | undefined {
  if (from === '*') return to === '*' ? undefined : to;
  return to === '*' || from.length <= to.length ? from : to;
}
