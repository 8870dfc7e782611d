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

/** Latencies are in milliseconds, as in Maelstrom. A run that stopped early has no metrics. */
export function metricsOf(test: Test, operations: readonly Operation[]): Record<string, number | undefined> {
  const { counts, abort } = test.network;
  if (abort !== undefined || operations.length === 0) return {};
  // Maelstrom counts the crash of a client as an operation.
  const count = operations.length + test.clients.crashes;
  const own = Object.entries(test.plan.workload.metrics(operations)).map(([name, value]) =>
    name.includes('latency') ? [`${name} (ms)`, value === undefined ? value : value / 1_000] : [name, value],
  );
  return {
    availability: operations.filter(({ outcome }) => outcome === 'ok').length / operations.length,
    'msgs per op': (counts.clients + counts.servers) / count,
    'client msgs per op': counts.clients / count,
    [SERVER_MESSAGES]: counts.servers / count,
    ...Object.fromEntries(own),
  };
}
