/** Separates user requests from background jobs, and groups operations by the client node that issued them. */
import type { Operation } from './operation.ts';

/** Returns the node that issued an operation. Concurrent sessions of the node `users` are named `users/1`, `users/2` and so on. */
export function clientNodeOf({ client }: { readonly client: string }): string {
  const slash = client.indexOf('/');
  return slash < 0 ? client : client.slice(0, slash);
}

/** Names the client of an operation in a sentence: `users session 2` for `users/2`. */
export const clientText = ({ client }: { readonly client: string }): string =>
  client.replace(/\/(?=\d+$)/, ' session ');

/**
 * Returns a `clientNodeOf` for many operations. It reuses the previous name if it matches, which avoids building and
 * hashing a string for each operation.
 */
export function cachedClientNodeOf(): typeof clientNodeOf {
  let node = '';
  return (operation) => {
    const { client } = operation;
    const endsThere = client.length === node.length || client[node.length] === '/';
    return endsThere && client.startsWith(node) ? node : (node = clientNodeOf(operation));
  };
}

/** Returns the operations that users wait for. If a run has only background jobs, they are its workload and are returned instead. */
export function userRequests(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ background }) => background === true)) return operations;
  const requests = operations.filter(({ background }) => background !== true);
  return requests.length === 0 ? operations : requests;
}

/** Groups operations by client node, in the order of each node's first operation. */
export function clientGroups(operations: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
  const groups = new Map<string, Operation[]>();
  const groupOfSession = new Map<string, Operation[]>();
  for (const operation of operations) {
    let group = groupOfSession.get(operation.client);
    if (group === undefined) {
      const node = clientNodeOf(operation);
      group = groups.get(node) ?? [];
      groups.set(node, group);
      groupOfSession.set(operation.client, group);
    }
    group.push(operation);
  }
  return groups;
}
