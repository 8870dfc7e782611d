/** Selects the known findings of one scenario, and checks that their faults name its nodes. */
import { ConfigError } from '../../base/errors.ts';
import { hint, nearest } from '../../base/nearest.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import type { Scenario } from '../../run/scenario.ts';
import { groupOf } from '../trials/fault-places.ts';
import { parseFaultPattern } from './fault-pattern.ts';
import type { KnownFinding, KnownSummary } from './known-finding.ts';

/** The number of places that an error lists. */
const MAX_PLACES = 10;

/**
 * Returns the summary before any run. `placeOf` names an entry in errors.
 * @throws ConfigError if a fault has an unknown place. In a scenario with parameters, other values may create that
 * place, so the entry only gets a warning.
 */
export function selectKnown(
  all: readonly KnownFinding[],
  { name, params }: Pick<Scenario, 'name' | 'params'>,
  nodes: readonly NemesisNode[],
  placeOf: (i: number) => string,
): KnownSummary {
  const places = [...new Set([...nodes.map(groupOf), ...nodes.map(({ id }) => id)])];
  const entries = all.flatMap((entry, i) => {
    if (entry.scenario !== name) return [];
    const named = (entry.faults ?? []).flatMap((text) => parseFaultPattern(text, 'faults').names);
    const unknown = named.find((place) => !places.includes(place));
    if (unknown === undefined) return { ...entry, count: 0 };
    const suggestion = hint(unknown, places);
    if (Object.keys(params ?? {}).length > 0) {
      const warning = `with these parameters, the scenario has no node or component ${JSON.stringify(unknown)}${suggestion}`;
      return { ...entry, count: 0, warning };
    }
    const listed = places.slice(0, MAX_PLACES).join(', ') + (places.length > MAX_PLACES ? ', …' : '');
    throw new ConfigError(`${placeOf(i)}: faults`, unknown, `a node or component of ${name} (${listed})${suggestion}`);
  });
  const others = all.flatMap(({ scenario }) => (scenario === name ? [] : scenario));
  if (others.length === 0) return { schedules: 0, entries };
  const similar = nearest(name, others);
  return { schedules: 0, entries, ignored: { count: others.length, ...(similar !== undefined && { similar }) } };
}
