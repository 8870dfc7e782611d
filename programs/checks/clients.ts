/** Summarises the recorded operations of each client. */
import { clientNodeOf, type Micros, type Operation, type World } from '../../sim/internal.ts';

export interface Client {
  firstOk: Micros;
  lastOk: Micros;
  last: Operation;
  count: number;
  readonly pending: Operation[];
}

/** Returns a function that summarises each client's operations, even if the run has dropped its history. */
export function followClients({ history }: World): () => ReadonlyMap<string, Client> {
  const clients = new Map<string, Client>();
  const add = (operation: Operation): void => {
    const name = clientNodeOf(operation);
    const client: Client = clients.get(name) ?? {
      firstOk: Infinity,
      lastOk: -1,
      last: operation,
      count: 0,
      pending: [],
    };
    clients.set(name, client);
    client.last = operation;
    client.count++;
    if (operation.outcome === 'pending') client.pending.push(operation);
    if (operation.outcome !== 'ok') return;
    client.firstOk = Math.min(client.firstOk, operation.completedAt);
    client.lastOk = Math.max(client.lastOk, operation.completedAt);
  };
  history.follow(add);
  let isComplete = false;
  return () => {
    if (!isComplete && !history.isDropped) history.operations.forEach(add);
    isComplete = true;
    return clients;
  };
}
