/** A shop that records each sale as an event, and a sales report that is a projection of those events. */
import { crash, fullJitter, ms, s, viewMatchesLog } from '../../sim/index.ts';
import type { Check, Fault, NodeRef, RunView } from '../../sim/index.ts';
import {
  requestMix,
  client,
  commandServer,
  eventStore,
  eventsOf,
  openLoop,
  projection,
  type ComponentProtocol,
  type EventStoreState,
  type Fold,
  type ProjectionOptions,
  type ProjectionState,
} from '../../models/index.ts';
import { CLIENT_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

/** The number of items sold, by product. */
type Sales = Map<string, number>;

const SALES: Fold<Sales> = {
  initial: () => new Map(),
  apply: (sales, { stream }) => void sales.set(stream, (sales.get(stream) ?? 0) + 1),
};

export interface EventShop {
  readonly store: NodeRef;
  readonly report: NodeRef;
}

export interface EventShopOptions extends Pick<ProjectionOptions<Sales>, 'gaps' | 'checkpoint'>, BuildContext {
  /** The number of sales per second. */
  readonly rate: number;
}

/** Sales stop this long before the end of the run, so that every sale can reach the report. */
const LAST_SALE = s(4);

export function eventShop({ world, duration, rate, ...own }: EventShopOptions): EventShop {
  const store = world.node('store', { actor: eventStore() });
  const sells = commandServer({
    ...SALES,
    store,
    decide: () => [{ type: 'sold' }],
    commandOf: () => undefined,
  });
  // The queue is bounded. Otherwise a spike fills it with expired requests and recovery is slow.
  const tills = ['till1', 'till2'].map((name) => world.node(name, { actor: sells, cpu: { queue: 100 } }));
  const look = (sales: Sales, thing: string): number => sales.get(thing) ?? 0;
  const report = world.node('report', { actor: projection({ ...SALES, store, query: look, ...own }) });
  const customers = client<ComponentProtocol>({
    ...requestMix({ sideEffects: true, keys: 20 }),
    target: tills,
    workload: openLoop({ rate, until: duration - LAST_SALE }),
    timeout: ms(300),
    retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(500) }),
  });
  world.node('customers', { actor: customers });
  return { store, report };
}

export const reportCrashes = ({ report }: EventShop): readonly Fault[] => [
  crash({ node: report, at: s(3), for: ms(500) }),
  crash({ node: report, at: s(5), for: ms(500) }),
];

export const EVERY_SALE = 'the sales report counts every sale once';

export const eventShopChecks = ({ store, report }: EventShop): readonly Check[] => [
  viewMatchesLog({
    ...SALES,
    name: EVERY_SALE,
    view: 'sales report',
    events: 'sales',
    viewed: (run: RunView) => run.state<ProjectionState<Sales>>(report)?.view,
    logged: (run: RunView) => eventsOf(run.state<EventStoreState>(store)),
  }),
  someOperation('a sale succeeds', ({ outcome }) => outcome === 'ok', {
    roles: ['client'],
  }),
];

export const eventShopNemesis = healingNemesis({
  roles: { ...recoverable('store', 'server', 'projection'), client: CLIENT_FAULTS },
});
