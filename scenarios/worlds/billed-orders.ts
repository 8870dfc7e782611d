/** A shop takes orders and notifies a billing service through a queue. Each has its own database. */
import { crash, defineActor, eachHasOne, fullJitter, linkDelay, ms, reject, s } from '../../sim/index.ts';
import type { Actor, Check, Context, Fault, Flow, Micros, NodeRef, RunView } from '../../sim/index.ts';
import { queuedMessages } from '../../design/index.ts';
import {
  outboxService,
  requestMix,
  client,
  inboxWorker,
  openLoop,
  outboxRelay,
  transact,
  transactionalStore,
  workQueue,
  type PublishMode,
  type ComponentProtocol,
  type OutboxRelayOptions,
  type TransactionalStoreProtocol,
  type TransactionalStoreState,
} from '../../models/index.ts';
import { billStopwatch } from './bill-stopwatch.ts';
import { CLIENT_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface BilledOrders {
  readonly shop: NodeRef<ComponentProtocol>;
  readonly orders: NodeRef<TransactionalStoreProtocol>;
  readonly bills: NodeRef<TransactionalStoreProtocol>;
  readonly queue: NodeRef;
  readonly billing: NodeRef;
}

export interface BilledOrdersOptions extends BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  readonly announce: PublishMode;
  readonly reads?: NonNullable<OutboxRelayOptions['reads']>;
  /** Whether the billing service deduplicates events with an inbox. */
  readonly inbox?: boolean;
  /**
   * How long the inbox keeps event IDs.
   * @defaultValue Forever.
   */
  readonly keepFor?: Micros;
  /** Whether to add a `stopwatch` node, whose metrics give the time from order to bill. */
  readonly timed?: boolean;
  /** Whether to add an `audit` node, whose metrics compare orders and bills at the end. */
  readonly audited?: boolean;
}

/** Orders stop this long before the end of the run, so that every order can be billed. */
const LAST_ORDER = s(4);

/**
 * The shop's limit on in-flight orders. At 1 ms each, this many fit into a customer's timeout. An order that waited
 * longer would be committed after its customer had left, or at the end of the run.
 */
const MAX_IN_FLIGHT = 300;

export function billedOrders({
  world,
  duration,
  rate,
  announce,
  reads = 'table',
  inbox = true,
  keepFor,
  timed = false,
  audited = false,
}: BilledOrdersOptions): BilledOrders {
  const orders = world.node('orders', {
    actor: transactionalStore({ changeFeed: reads === 'log', idleTimeout: s(1) }),
  });
  const bills = world.node('bills', { actor: transactionalStore({ changeFeed: timed, idleTimeout: s(1) }) });
  // Attempts are unlimited, because a dead-lettered event would leave an order without a bill.
  const queue = world.node('queue', { actor: workQueue({ maxAttempts: Infinity, visibilityTimeout: '500ms' }) });
  const own = announce === 'outbox' ? { publish: announce } : { publish: announce, queue };
  const shop = world.node('shop', { actor: outboxService({ store: orders, maxInFlight: MAX_IN_FLIGHT, ...own }) });
  if (announce === 'outbox') world.node('relay', { actor: outboxRelay({ store: orders, queue, reads }) });
  // Billing is sized to process a tenfold spike of four seconds before the run ends.
  const billing = world.node('billing', {
    cpu: { servers: 4 },
    actor: inboxWorker({ queue, store: bills, inbox, concurrency: 8, ...(keepFor === undefined ? {} : { keepFor }) }),
  });
  const customers = client<ComponentProtocol>({
    ...requestMix({ sideEffects: true, keys: 1_000 }),
    target: shop,
    workload: openLoop({ rate, until: duration - LAST_ORDER }),
    timeout: ms(300),
    retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(500) }),
  });
  world.node('customers', { actor: customers });
  if (audited) world.node('audit', { actor: auditor(orders, bills, duration - ms(500)) });
  if (timed) world.node('stopwatch', { actor: billStopwatch(bills) });
  return { shop, orders, bills, queue, billing };
}

interface Audit {
  readonly missing: number;
  readonly surplus: number;
}

/**
 * Creates an actor that reads both databases at time `at` and counts missing and surplus bills. It has no metrics until
 * then.
 */
const auditor = (
  orders: NodeRef<TransactionalStoreProtocol>,
  bills: NodeRef<TransactionalStoreProtocol>,
  at: Micros,
): Actor<{ found?: Audit }, Record<never, never>> => {
  function* keysIn(
    store: NodeRef<TransactionalStoreProtocol>,
    startsWith: string,
    ctx: Context,
  ): Flow<Map<string, number>> {
    const read = yield* transact(ctx, store, (transaction) => transaction.find({ startsWith }), { timeout: ms(200) });
    if (read.outcome !== 'ok') throw reject('not-read', store.id);
    return new Map(read.result.map(([key, value]) => [key.slice(startsWith.length), Number(value)]));
  }
  function* compare(ctx: Context<{ found?: Audit }>): Flow {
    yield* ctx.sleep(at);
    const ordered = yield* keysIn(orders, 'order/', ctx);
    const billed = yield* keysIn(bills, 'bill/', ctx);
    const missing = [...ordered.keys()].filter((key) => !billed.has(key)).length;
    const surplus = [...billed].reduce((sum, [key, times]) => sum + times - Number(ordered.has(key)), 0);
    ctx.update((state) => void (state.found = { missing, surplus }));
  }
  return defineActor<{ found?: Audit }, Record<never, never>>({
    role: 'audit',
    init: () => ({}),
    start: (_state, ctx) => void ctx.spawn(compare(ctx)),
    figures: ({ found } = {}) => ({
      'orders without a bill': found?.missing,
      'bills too many': found?.surplus,
    }),
  });
};

/** Delays messages to a node, then crashes it several times with work in progress. It restarts quickly each time. */
const diesAtWork = (node: NodeRef): Fault[] => [
  linkDelay({ from: '*', to: node, at: s(2), for: s(3), extra: { kind: 'constant', value: ms(20) } }),
  ...[s(2.5), s(3), s(3.5), s(4)].map((at) => crash({ node, at, for: ms(100) })),
];

/**
 * Crashes the shop between committing and publishing (in either order), and billing between writing a bill and
 * acknowledging its event.
 */
export const shopAndBillingCrashes = ({ shop, billing }: BilledOrders): Fault[] => [
  ...diesAtWork(shop),
  ...diesAtWork(billing),
];

/**
 * Returns the keys with the given prefix, without the prefix. Each is repeated as often as `times` returns for its
 * value.
 */
function rowsOf(
  view: RunView,
  store: NodeRef,
  begins: string,
  times: (value: unknown) => number,
): string[] | undefined {
  const rows = view.state<TransactionalStoreState>(store)?.table.rows;
  if (rows === undefined) return undefined;
  return [...rows].flatMap(([key, versions]) => {
    const value = versions.at(-1)?.value ?? null;
    if (!key.startsWith(begins) || value === null) return [];
    return Array.from({ length: times(value) }, () => key.slice(begins.length));
  });
}

/** Returns each order once for every time that it was billed. */
export const billsIn = (view: RunView, bills: NodeRef): string[] | undefined => rowsOf(view, bills, 'bill/', Number);

export const BILLED_ONCE = 'each order is billed once';

/** Returns the orders whose events are still in the outbox or in the queue. */
function pendingOrders(view: RunView, orders: NodeRef, queue: NodeRef): string[] | undefined {
  const unsent = rowsOf(view, orders, 'outbox/', () => 1);
  const queued = queuedMessages(queue)(view)?.queued;
  return unsent && queued && [...unsent, ...queued];
}

export const billedOrdersChecks = ({ orders, bills, queue }: BilledOrders): readonly Check[] => [
  eachHasOne({
    name: BILLED_ONCE,
    cause: 'order',
    effect: 'bill',
    causes: (view) => rowsOf(view, orders, 'order/', () => 1),
    effects: (view) => billsIn(view, bills),
    pending: (view) => pendingOrders(view, orders, queue),
  }),
  someSuccess('an order is placed', 'do', { roles: ['client'] }),
];

/** No node is replicated, so each must restart with its disk. */
export const billedOrdersNemesis = healingNemesis({
  roles: { ...recoverable('store', 'broker', 'server', 'relay', 'worker'), client: CLIENT_FAULTS },
});
