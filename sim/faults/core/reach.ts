/** Determines which links a fault disturbs, either directly or through a node at one of their ends. */
import type { Fault, FaultOf } from './fault.ts';
import { targetsOf, type NodeLocation } from './targets.ts';

type Selects = (from: { readonly id: string }, to: { readonly id: string }) => boolean;

/** Selects the links between nodes in different groups. Nodes that are in no group are not affected. */
export function acrossGroups(groups: FaultOf<'partition'>['groups']): Selects {
  const groupOf = new Map<string, number>();
  for (const [i, group] of groups.entries()) for (const name of group) groupOf.set(name, i);
  const rest = groupOf.get('*');
  const side = (node: { readonly id: string }): number | undefined => groupOf.get(node.id) ?? rest;
  return (from, to) => {
    const a = side(from);
    const b = side(to);
    return a !== undefined && b !== undefined && a !== b;
  };
}

/** Selects the links from one set of nodes to another. */
export function between(from: '*' | readonly string[], to: '*' | readonly string[]): Selects {
  const sources = from === '*' ? undefined : new Set(from);
  const sinks = to === '*' ? undefined : new Set(to);
  return (a, b) => (sources === undefined || sources.has(a.id)) && (sinks === undefined || sinks.has(b.id));
}

export function acrossPairs(pairs: FaultOf<'partition-partial'>['pairs']): Selects {
  const cut = new Set(pairs.flatMap(([a, b]) => [`${a}\n${b}`, `${b}\n${a}`]));
  return (from, to) => cut.has(`${from.id}\n${to.id}`);
}

export function clogged(fault: FaultOf<'clog'>): Selects {
  if (fault.nodes === undefined) return between(fault.from ?? '*', fault.to ?? '*');
  const nodes = new Set(fault.nodes);
  return (from, to) => nodes.has(from.id) || nodes.has(to.id);
}

/** Selects the links that a fault disturbs. A fault on a node disturbs all its links. */
export function disturbedLinks(fault: Fault, places: readonly NodeLocation[]): Selects {
  if ('groups' in fault) return acrossGroups(fault.groups);
  if ('pairs' in fault) return acrossPairs(fault.pairs);
  if (fault.kind === 'clog') return clogged(fault);
  if ('from' in fault) return between(fault.from, fault.to);
  const nodes = new Set(targetsOf(fault, places));
  if ('mode' in fault && fault.mode === 'isolate') return (from, to) => nodes.has(from.id) !== nodes.has(to.id);
  return (from, to) => nodes.has(from.id) || nodes.has(to.id);
}
