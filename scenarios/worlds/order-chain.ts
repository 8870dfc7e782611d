/**
 * Clients with a 300 ms timeout call an API, which calls an order service, which calls a database. The database runs at
 * 50 % utilisation until it becomes four times slower. Variants differ in whether deadlines are propagated.
 */
import { exponential, ms, s, type Check, type NemesisLimits, type NodeRef, type RunView } from '../../sim/index.ts';
import { client, lastComeFirstServed, openLoop, serviceGraph, type ServiceProtocol } from '../../models/index.ts';
import { endCheck, held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface OrderChain {
  readonly clients: readonly NodeRef[];
  readonly database: NodeRef<ServiceProtocol>;
}

export interface OrderChainOptions extends BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  /** Whether every request carries its caller's remaining time, and the database serves the newest request first. */
  readonly deadlines: boolean;
}

const CLIENTS = 3;

export function orderChain({ world, duration, rate, deadlines }: OrderChainOptions): OrderChain {
  const nodes = serviceGraph(world, {
    interface: { servers: 4, serviceTime: ms(1), calls: [{ to: 'orders', timeout: s(2) }] },
    orders: { servers: 4, serviceTime: ms(2), calls: [{ to: 'database', timeout: s(2) }] },
    database: {
      servers: 2,
      serviceTime: exponential({ mean: ms(10) }),
      ...(deadlines ? { discipline: lastComeFirstServed() } : {}),
    },
  });
  const actor = client<ServiceProtocol>({
    target: nodes.interface,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: {}, f: 'order' }),
    timeout: ms(300),
    propagates: deadlines,
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, database: nodes.database[0] as NodeRef<ServiceProtocol> };
}

export const LITTLE_WASTED_WORK = 'little work is wasted on expired requests';

/** The largest fraction of all orders that the database may process after their clients have timed out. */
const WASTED = 0.1;

function workIsWanted({ clients, database }: OrderChain): Check {
  const total = (view: RunView, counter: string): number =>
    clients.reduce((sum, { id }) => sum + view.metrics.counter(id, counter).value, 0);
  const evaluate = (view: RunView): CheckOutcome => {
    const orders = total(view, 'offered');
    const wasted = view.metrics.counter(database.id, 'served').value - total(view, 'ok');
    const message = `the database processed ${wasted} of ${orders} orders for clients that had timed out`;
    if (wasted <= WASTED * orders) return held(message);
    return violated(message, { at: view.end, operations: [], facts: { wasted, orders } });
  };
  return endCheck({
    name: LITTLE_WASTED_WORK,
    kind: 'slo',
    promise: `at most ${100 * WASTED} % of orders are processed after their clients have timed out`,
    evaluate,
  });
}

export const orderChainChecks = (built: OrderChain): readonly Check[] => [
  workIsWanted(built),
  someCount('an order times out', built.clients, 'info', { roles: ['client'] }),
];

/**
 * The claim covers faults that slow, pause or overload the database. Network faults are excluded, because a lost
 * response would count as wasted work.
 */
const SLOWED = RECOVERABLE_FAULTS.filter((family) => ['slow', 'pause', 'load'].includes(family));
const limits: NemesisLimits = {
  roles: { client: ['load'], interface: [], orders: [], database: SLOWED },
  maxFaults: 1,
};

export const orderChainNemesis = { profiles: ['crashes', 'load', 'mixed'], limits };
