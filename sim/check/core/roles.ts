/**
 * Resolves the roles that a check names. A misspelt role is an error, because the check would otherwise watch no node
 * and pass.
 */
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { NodeView, RunView } from './check.ts';

/**
 * Returns the nodes that have one of these roles, in creation order, or all nodes if `roles` is undefined.
 * @throws ConfigError if no node has one of the roles.
 */
export function nodesOfRoles(
  { nodes }: Pick<RunView, 'nodes'>,
  roles: readonly string[] | undefined,
  field: string,
): readonly NodeView[] {
  if (roles === undefined) return nodes;
  const known = [...new Set(nodes.map(({ role }) => role))];
  for (const role of roles) {
    if (known.includes(role)) continue;
    throw new ConfigError(field, role, `a role of this world: ${known.join(', ')}${hint(role, known)}`);
  }
  return nodes.filter(({ role }) => roles.includes(role));
}
