/** Matches the steps of a run against the `after` or `until` of a fault. */
import { matchesWildcards } from '../../base/text.ts';
import type { Action, NodeStep } from '../../world/recording/steps.ts';
import { NODE, PEER, verbOf } from '../core/fault-step.ts';
import type { Fault } from '../core/fault.ts';
import type { FaultStep } from '../kinds/step.ts';

const isAmong = (id: string | undefined, names: FaultStep['node']): boolean =>
  names === undefined || (typeof names === 'string' ? names === id : id !== undefined && names.includes(id));

export const isByNode = ({ node, role }: FaultStep, step: NodeStep): boolean =>
  isAmong(step.node.id, node) && (role === undefined || role === step.node.role);

/** Returns a function that finds the first matching action of a step. It ignores `nth` and `since`. */
export function matcherOf(wanted: FaultStep): (step: NodeStep) => Action | undefined {
  const verb = verbOf(wanted);
  const name = wanted[verb] as string;
  const isWanted = (action: Pick<Action, 'verb' | 'name' | 'unmasked'>): boolean =>
    action.verb === verb &&
    (matchesWildcards(action.name, name) || (action.unmasked !== undefined && matchesWildcards(action.unmasked, name)));
  const matches = (action: Action): boolean =>
    (isWanted(action) || (action.alias !== undefined && isWanted(action.alias))) &&
    isAmong(action.peer?.id, wanted.peer);
  return (step) => (isByNode(wanted, step) ? step.actions.find(matches) : undefined);
}

/** Returns the fields of a fault with each target name replaced. A list keeps each name once. */
export function renamedTargets(fault: Fault, rename: (name: string) => string): Record<string, unknown> {
  const renamed = (value: unknown): unknown =>
    Array.isArray(value) ? [...new Set(value.map(renamed))] : rename(value as string);
  const fields: Record<string, unknown> = { ...fault };
  for (const field of ['node', 'nodes', 'from', 'to', 'groups', 'pairs'])
    if (fields[field] !== undefined) fields[field] = renamed(fields[field]);
  return fields;
}

/**
 * Replaces `$node` and `$peer`. In a partition they leave the group that names them, so that `[['$node'], replicas]`
 * separates one replica from the others.
 */
export function boundTargets(fault: Fault, node: string, peer: string | undefined): Record<string, unknown> {
  const bind = (name: string): string => (name === NODE ? node : name === PEER ? (peer as string) : name);
  if (!('groups' in fault)) return renamedTargets(fault, bind);
  const moved = fault.groups.flat().flatMap((name) => (name === bind(name) ? [] : bind(name)));
  const groups = fault.groups.map((group) => group.filter((name) => !moved.includes(name)));
  return renamedTargets({ ...fault, groups: groups.filter((group) => group.length > 0) }, bind);
}
