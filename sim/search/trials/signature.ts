/**
 * Failure signatures, for deduplication. Two findings are grouped if they violate the same check, their witnesses have
 * the same kind and node roles, and their shrunk schedules have the same fault kinds on the same roles.
 */
import type { Verdict } from '../../check/core/verdict.ts';
import type { Fault, FaultKind } from '../../faults/core/fault.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';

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

/** Returns a node's component. Stored signatures name one that is not declared by its stem: `web` for `web2`. */
export const componentOf = ({ id, component }: NemesisNode): string => component ?? id.replace(/(?<=.)\.?\d+$/, '');

/** Returns the nodes that a fault affects, including those at a `*` end of a link. */
export function affectedNodes(fault: Fault, nodes: readonly NemesisNode[]): readonly NemesisNode[] {
  const names = targetsOf(fault, nodes);
  const isOpen = ('from' in fault && fault.from === '*') || ('to' in fault && fault.to === '*');
  return isOpen || names.length === 0 ? nodes : nodes.filter(({ id }) => names.includes(id));
}

/**
 * Returns each fault kind with each component that it affects: `crash on web`. SLO failures are told apart by these,
 * because all the services of a design have one role. `kind` replaces the faults' own.
 */
export const componentCauses = (faults: FaultSchedule, nodes: readonly NemesisNode[], kind?: FaultKind): string[] =>
  sorted(
    faults.flatMap((fault) =>
      affectedNodes(fault, nodes).map((node) => `${kind ?? fault.kind} on ${componentOf(node)}`),
    ),
  );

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
  if (witness?.subject !== undefined) return subjectSignature(property, way);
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

/** The signature of a violation whose witness identifies the bug, so that its faults do not matter. */
export const subjectSignature = (property: string, way: string): string => `${property} · ${way}`;
