/**
 * Clients call a service that depends on a database, and the database slows down temporarily. The load of 150 requests
 * per second is well below the database's capacity of 250. Variants differ in how clients retry and in whether servers
 * shed load.
 */
import { always, exponential, goodputRecovers, ms, s } from '../../sim/index.ts';
import type { Check, NodeRef, RetryPolicy, RunView } from '../../sim/index.ts';
import { client, openLoop, serverNode, type RetryBudgetOptions, type ServiceProtocol } from '../../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { perRun, someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface DependentService {
  readonly clients: readonly NodeRef[];
  readonly service: NodeRef<ServiceProtocol>;
  readonly database: NodeRef<ServiceProtocol>;
  readonly budget: RetryBudgetOptions | undefined;
}

export interface DependentServiceOptions extends BuildContext {
  /** The total number of requests per second. */
  readonly rate: number;
  /** The clients' retry policy. */
  readonly retry: RetryPolicy;
  readonly budget?: RetryBudgetOptions;
  /** Whether servers shed requests that have queued for 50 ms or whose callers have timed out. */
  readonly sheds: boolean;
}

const CLIENTS = 10;
const TIMEOUT = ms(250);

export function dependentService({
  world,
  rate,
  duration,
  retry,
  budget,
  sheds,
}: DependentServiceOptions): DependentService {
  const shedding = sheds ? { maxQueueTime: ms(50) } : {};
  const database = world.node(
    'database',
    serverNode({ role: 'database', servers: 2, serviceTime: exponential({ mean: ms(8) }), ...shedding }),
  );
  const calls = [{ target: database, timeout: TIMEOUT }];
  const service = world.node(
    'service',
    serverNode({ role: 'service', servers: 4, serviceTime: ms(1), calls, ...shedding }),
  );
  const actor = client<ServiceProtocol>({
    target: service,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: sheds ? { within: TIMEOUT } : {} }),
    timeout: TIMEOUT,
    retry,
    ...(budget === undefined ? {} : { budget }),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, service, database, budget };
}

/** Checks that no client exceeds its retry budget, which is an initial allowance plus a fraction of its requests. */
function retriesArePaid(clients: readonly NodeRef[], { share = 0.1, initial = 10 }: RetryBudgetOptions): Check {
  const countersIn = ({ metrics }: RunView) =>
    clients.map(({ id }) => ({ id, retries: metrics.counter(id, 'retries'), offered: metrics.counter(id, 'offered') }));
  return perRun(() => {
    let counters: ReturnType<typeof countersIn> | undefined;
    return always(
      'retries stay within their budget',
      (view) => {
        for (const { id, retries, offered } of (counters ??= countersIn(view))) {
          if (retries.value > initial + share * offered.value)
            return { sentence: `${id} has made ${retries.value} retries for ${offered.value} requests`, nodes: [id] };
        }
        return true;
      },
      // Every relevant request reaches the database, so checking on its events is frequent enough.
      { roles: ['database'] },
    );
  });
}

/** Checks that the service recovers, and that the fault caused retries, because an undisturbed run proves nothing. */
export const dependentServiceChecks = ({ clients, budget }: DependentService): readonly Check[] => [
  goodputRecovers({ within: s(5) }),
  ...(budget === undefined ? [] : [retriesArePaid(clients, budget)]),
  someCount('an operation is retried', clients, 'retries', { roles: ['client'] }),
];

/** The service and the database are not replicated, so both must restart. */
export const dependentServiceNemesis = healingNemesis({
  roles: { service: RECOVERABLE_FAULTS, database: RECOVERABLE_FAULTS },
});
