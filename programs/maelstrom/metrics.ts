/** The metrics of a test, as figures of the node `clients`. */
import type { Operation } from '../../sim/index.ts';
import type { Clients } from './clients.ts';
import type { MaelstromNetwork } from './network.ts';
import type { Plan } from './plan.ts';

/** The parts of one run. */
export interface Test {
  readonly plan: Plan;
  readonly network: MaelstromNetwork;
  readonly clients: Clients;
}

export const SERVER_MESSAGES = 'server msgs per op';

/** Returns the operations that sent a request. */
export const requestsIn = ({ clients }: Test, operations: readonly Operation[]): readonly Operation[] =>
  operations.filter(({ id }) => !clients.crashes.has(id));

/** Latencies are in milliseconds, as in Maelstrom. A run that stopped early has no metrics. */
export function metricsOf(test: Test, operations: readonly Operation[]): Record<string, number | undefined> {
  const { counts, abort } = test.network;
  const requests = requestsIn(test, operations);
  if (abort !== undefined || requests.length === 0) return {};
  const own = Object.entries(test.plan.workload.metrics(operations)).map(([name, value]) =>
    name.includes('latency') ? [`${name} (ms)`, value === undefined ? value : value / 1_000] : [name, value],
  );
  return {
    availability: requests.filter(({ outcome }) => outcome === 'ok').length / requests.length,
    'msgs per op': (counts.clients + counts.servers) / operations.length,
    'client msgs per op': counts.clients / operations.length,
    [SERVER_MESSAGES]: counts.servers / operations.length,
    ...Object.fromEntries(own),
  };
}
