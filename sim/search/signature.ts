/**
 * Failure signatures, for deduplication. Two findings are grouped if they violate the same check, their witnesses have
 * the same kind and node roles, and their shrunk schedules have the same fault kinds on the same roles.
 */
import type { Verdict } from '../check/core/verdict.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import { targetsOf } from '../faults/core/targets.ts';
import type { NemesisNode } from '../faults/nemesis/topology.ts';

const sorted = (texts: Iterable<string>): string[] => [...new Set(texts)].sort();

function rolesOf(names: readonly string[], nodes: readonly NemesisNode[]): string[] {
  return sorted(nodes.filter(({ id }) => names.includes(id)).map(({ role }) => role));
}

/**
 * Returns each fault kind with its target roles, sorted and without duplicates: `crash@broker`,
 * `partition@client+replica`.
 */
export function causesOf(faults: FaultSchedule, nodes: readonly NemesisNode[]): string[] {
  return sorted(
    faults.map((fault) => {
      const names = targetsOf(fault, nodes);
      const roles = names.length === 0 ? ['*'] : rolesOf(names, nodes);
      return `${fault.kind}@${roles.join('+')}`;
    }),
  );
}

/**
 * Returns a failure's signature: the check, the kind of violation, the witness's roles and the causes. `verdict` is
 * absent if the run ended with an error.
 */
export function signatureOf(
  { property, way }: { readonly property: string; readonly way: string },
  verdict: Verdict | undefined,
  faults: FaultSchedule,
  nodes: readonly NemesisNode[],
): string {
  const witness = verdict?.witness;
  const kind = witness?.facts?.['kind'];
  const roles = rolesOf(witness?.nodes ?? [], nodes).join('+');
  const causes = causesOf(faults, nodes).join(', ');
  const parts = [
    property,
    typeof kind === 'string' ? kind : '',
    way === kind ? '' : way,
    roles,
    causes === '' ? 'no fault' : causes,
  ];
  return parts.filter((part) => part !== '').join(' · ');
}
