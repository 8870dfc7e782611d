/** The tiers that work must pass through. A search uses them to recognise faults that no system could survive. */
import type { NemesisNode } from './topology.ts';

/** Nodes that can stand in for each other. */
export interface Tier {
  readonly name: string;
  readonly nodes: readonly string[];
  /** A node does its work only if it reaches one tier of each entry. */
  readonly needs: readonly (readonly Tier[])[];
  /** Whether it works only while a majority of its nodes reach each other. */
  readonly needsMajority?: boolean;
}

/** The tiers at which work starts: clients, and the consumers of queues. */
export type Origins = readonly Tier[];

/** Returns the tiers that `origins` need directly or indirectly, together with themselves. */
export function tiersFrom(origins: Origins): readonly Tier[] {
  const tiers = new Set(origins);
  for (const { needs } of tiers) for (const tier of needs.flat()) tiers.add(tier);
  return [...tiers];
}

/** Returns the nodes that need one of `callees`. */
export function callersOf(callees: readonly string[], origins: Origins): readonly string[] {
  const isCallee = ({ nodes }: Tier): boolean => nodes.some((id) => callees.includes(id));
  const callers = tiersFrom(origins).filter(({ needs }) => needs.flat().some(isCallee));
  return [...new Set(callers.flatMap(({ nodes }) => nodes))].filter((id) => !callees.includes(id));
}

/**
 * Derives the tiers from the links that a run has used. The nodes of one role and group form a tier. Links do not show
 * whether a callee has a fallback, so a tier needs any one of its neighbours that are further from the client.
 */
export function originsFromLinks(
  clients: readonly string[],
  links: readonly (readonly [string, string])[],
  nodes: readonly NemesisNode[],
): Origins {
  const names = new Map(nodes.map(({ id, role, group }) => [id, group === undefined ? role : `${role} (${group})`]));
  const nameOf = (id: string): string => names.get(id) ?? id;
  const clientTiers = new Set(clients.map(nameOf));
  const members = Map.groupBy([...names.keys()], nameOf);
  const neighbours = new Map<string, Set<string>>();
  for (const [from, to] of links) {
    if (clientTiers.has(nameOf(to))) continue;
    const caller = clients.includes(from) ? `node ${from}` : `tier ${nameOf(from)}`;
    neighbours.getOrInsertComputed(caller, () => new Set()).add(nameOf(to));
  }
  const needsOf = (caller: string, earlier: ReadonlySet<string>): Tier['needs'] => {
    const callees = [...(neighbours.get(caller) ?? [])].filter((name) => !earlier.has(name));
    const seen = new Set([...earlier, ...callees]);
    const tiers = callees.map((name) => ({
      name,
      nodes: members.get(name) ?? [],
      needs: needsOf(`tier ${name}`, seen),
    }));
    return tiers.length === 0 ? [] : [tiers];
  };
  return clients.map((id) => ({ name: id, nodes: [id], needs: needsOf(`node ${id}`, new Set()) }));
}
