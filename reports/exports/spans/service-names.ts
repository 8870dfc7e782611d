/** Names the service to which each node belongs. */
import type { RunResult } from '../../../sim/run/result.ts';
import { componentsByNode } from '../../base/components.ts';

/** Returns the name of each node's component, by the name of the node. */
export function serviceNames(result: RunResult): ReadonlyMap<string, string> {
  const components = componentsByNode(result);
  return new Map(result.nodes.map(({ id, service }) => [id, service ?? components.get(id)?.name ?? id]));
}
