import { ConfigError } from '../../sim/index.ts';

/**
 * Checks that no node is listed twice, which would count it twice in a quorum.
 * @throws ConfigError if there is a duplicate.
 */
export function checkDistinctNodes(nodes: readonly { readonly id: string }[], field: string): void {
  const names = nodes.map(({ id }) => id);
  if (new Set(names).size < names.length) throw new ConfigError(field, names, 'no duplicate nodes');
}
