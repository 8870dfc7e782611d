/** Roles that checks name: a misspelt one would watch nobody, and hold. */
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { NodeView, RunView } from './check.ts';

/** The nodes of these roles, in the order of the world; all of them when no role is named. Throws ConfigError for a role that nobody has. */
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
