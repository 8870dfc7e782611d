/**
 * A shop built as a choreographed saga: services react to each other's events without an orchestrator. An item is
 * reserved, paid for, packed and shipped, and the customer is notified of the outcome. Each order has an event stream
 * that records its history.
 */
import { constant, crash, eachHasOne, fullJitter, ms, s, slow } from '../../sim/index.ts';
import type { Check, Distribution, Fault, Flow, Micros, NodeRef, RunView } from '../../sim/index.ts';
import {
  cardProvider,
  client,
  commandServer,
  courier,
  eventsOf,
  eventStore,
  openLoop,
  reactor,
  retryUntilResponse,
  warehouse,
  type AmountRequest,
  type CardProtocol,
  type CardProviderState,
  type CommandProtocol,
  type CourierProtocol,
  type CourierState,
  type EventStoreProtocol,
  type EventStoreState,
  type Reaction,
  type ReactorContext,
  type ReactorOptions,
  type StoredEvent,
  type WarehouseProtocol,
  type WarehouseState,
} from '../../models/index.ts';
import { succeeds } from '../../models/base/attempt.ts';
import { unhandledEvents } from './backlog.ts';
import { CLIENT_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import { stockIsConserved } from './stock-conservation.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface ChoreographedShop {
  readonly pieces: number;
  readonly orders: NodeRef<EventStoreProtocol>;
  readonly stock: NodeRef;
  readonly cards: NodeRef;
  readonly carrier: NodeRef;
  readonly post: NodeRef;
  /** The services that react to events. */
  readonly services: readonly NodeRef[];
  /** The event types that each service reacts to, by its name. */
  readonly subscriptions: ReadonlyMap<string, readonly string[]>;
}

/** A bug in one of the services. */
export type Shortcut = 'refund-tried-once' | 'parcel-for-each-delivery' | 'reservation-trusted';

export interface ChoreographedShopOptions extends Pick<ReactorOptions, 'checkpoint' | 'concurrency'>, BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  /**
   * Whether orders arrive at fixed intervals rather than randomly.
   * @defaultValue `false`
   */
  readonly steady?: boolean;
  /** The number of items in stock. */
  readonly pieces: number;
  /**
   * How long a reservation lasts.
   * @defaultValue 2 s.
   */
  readonly expiresAfter?: Micros;
  /**
   * The payment provider's service time and concurrency.
   * @defaultValue 2 ms, one request at a time.
   */
  readonly paying?: { readonly service: Distribution; readonly servers: number };
  /**
   * The bug to include.
   * @defaultValue None.
   */
  readonly shortcut?: Shortcut;
}

/** Orders stop this long before the end of the run, so that every order can complete. */
const LAST_ORDER = s(6);
const PRICE = 100;
const TIMEOUT = ms(300);

/** The external systems that the services call. */
interface Partners {
  readonly stock: NodeRef<WarehouseProtocol>;
  readonly cards: NodeRef<CardProtocol>;
  readonly carrier: NodeRef<CourierProtocol>;
  readonly post: NodeRef<CourierProtocol>;
}

const asked = <P, M extends keyof P & string>(
  ctx: ReactorContext,
  target: NodeRef<P>,
  message: M,
  payload: object,
): Flow<string | undefined> => retryUntilResponse(ctx, target, message, payload, TIMEOUT);

/** Requests a refund once, and continues whether or not it succeeded. */
function* refundOnce(ctx: ReactorContext, cards: NodeRef<CardProtocol>, refund: AmountRequest): Flow {
  if (!(yield* succeeds(ctx.call(cards, 'refund', refund, { timeout: TIMEOUT }))))
    ctx.note(`the refund of ${refund.payment} has failed`);
}

/** Returns the event handlers of every service, which together are the shop's whole business logic. */
function reactions(
  { stock, cards, carrier, post }: Partners,
  shortcut?: Shortcut,
): Readonly<Record<string, Record<string, Reaction>>> {
  const notify: Reaction = function* ({ stream: of, id }, ctx) {
    yield* asked(ctx, post, 'send', { id, of });
    return [];
  };
  return {
    warehousing: {
      *ordered({ stream: order }, ctx) {
        const refused = yield* asked(ctx, stock, 'reserve', { order });
        return [{ type: refused === undefined ? 'reserved' : 'sold-out' }];
      },
      *declined({ stream: order }, ctx) {
        yield* asked(ctx, stock, 'release', { order });
        return [];
      },
      *paid({ stream: order }, ctx) {
        // The payment may have arrived after the reservation expired.
        const refused = yield* asked(ctx, stock, 'confirm', { order });
        return [{ type: refused === undefined || shortcut === 'reservation-trusted' ? 'packed' : 'not-kept' }];
      },
    },
    billing: {
      *reserved({ stream: payment }, ctx) {
        const amount = { payment, amount: PRICE };
        const declined = yield* asked(ctx, cards, 'authorise', amount);
        const refused = declined ?? (yield* asked(ctx, cards, 'capture', { ...amount, id: payment }));
        return [{ type: refused === undefined ? 'paid' : 'declined' }];
      },
      *['not-kept']({ stream: payment }, ctx) {
        const refund = { payment, amount: PRICE, id: `${payment} back` };
        if (shortcut === 'refund-tried-once') yield* refundOnce(ctx, cards, refund);
        else yield* asked(ctx, cards, 'refund', refund);
        return [{ type: 'paid-back' }];
      },
    },
    shipping: {
      *packed({ stream: of, id }, ctx) {
        const parcel = shortcut === 'parcel-for-each-delivery' ? `parcel-${ctx.random.uint32()}` : id;
        yield* asked(ctx, carrier, 'send', { id: parcel, of });
        return [{ type: 'shipped' }];
      },
    },
    notices: { shipped: notify, 'sold-out': notify, declined: notify, 'paid-back': notify },
  };
}

export function choreographedShop({
  world,
  duration,
  rate,
  steady = false,
  pieces,
  expiresAfter = s(2),
  paying: { service, servers } = { service: constant(ms(2)), servers: 1 },
  shortcut,
  ...own
}: ChoreographedShopOptions): ChoreographedShop {
  const orders = world.node('orders', { actor: eventStore() });
  const partners = {
    stock: world.node('stock', { actor: warehouse({ stock: pieces, expiresAfter }) }),
    cards: world.node('cards', { actor: cardProvider({ declines: 0.05, serviceTime: service }), cpu: { servers } }),
    carrier: world.node('carrier', { actor: courier({ role: 'carrier' }) }),
    post: world.node('post', { actor: courier({ role: 'post' }) }),
  };
  const byService = Object.entries(reactions(partners, shortcut));
  const subscriptions = new Map(byService.map(([role, does]) => [role, Object.keys(does)]));
  const services = byService.map(([role, does]) =>
    world.node(role, { actor: reactor({ store: orders, role, reactions: does, ...own }) }),
  );
  const takesOrders = commandServer<null, null>({
    store: orders,
    initial: () => null,
    apply: () => undefined,
    decide: () => [{ type: 'ordered' }],
  });
  const shop = world.node('shop', { actor: takesOrders });
  const customers = client<CommandProtocol<null>>({
    operation(_ctx, n) {
      const order = `order-${n}`;
      const payload = { stream: order, operation: order, command: null };
      return { message: 'command', payload, f: 'order', input: order };
    },
    outcome: () => ({ outcome: 'ok' }),
    target: shop,
    workload: openLoop({ ...(steady ? { gap: Math.round(s(1) / rate) } : { rate }), until: duration - LAST_ORDER }),
    timeout: ms(300),
    retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(500) }),
  });
  world.node('customers', { actor: customers });
  return { pieces, orders, ...partners, services, subscriptions };
}

/** Slows the payment provider, and crashes every service once with orders in progress. */
export const serviceCrashes = ({ cards, services }: ChoreographedShop): Fault[] => [
  slow({ node: cards, at: s(2), for: s(1.5), factor: 4 }),
  ...services.map((node, i) => crash({ node, at: s(2.2) + i * ms(400), for: ms(200) })),
];

export const PAID_IS_SHIPPED = 'each paid order is shipped exactly once';
export const LEFT_THE_STOCK = 'each shipped item is removed from stock';
export const NOTIFIED_ONCE = 'each customer gets one notice of the outcome';

const eventsIn = (view: RunView, { orders }: ChoreographedShop): readonly StoredEvent[] | undefined =>
  eventsOf(view.state<EventStoreState>(orders));

const streamsWith = (events: readonly StoredEvent[] | undefined, type: string): string[] | undefined =>
  events?.flatMap((event) => (event.type === type ? [event.stream] : []));

/** Returns the order of every item that a courier has sent, including repeats. */
const sentBy = (view: RunView, node: NodeRef): string[] | undefined => {
  const sent = view.state<CourierState>(node)?.sent;
  return sent && [...sent.values()].map(({ of }) => of);
};

/** Returns the orders with an event that a service has yet to react to, or undefined if a service or the store is down. */
function pendingOrders(view: RunView, { orders, subscriptions }: ChoreographedShop): ReadonlySet<string> | undefined {
  const pending = new Set<string>();
  for (const [service, types] of subscriptions) {
    const events = unhandledEvents(view, orders, service);
    if (events === undefined) return undefined;
    for (const { type, stream } of events) if (types.includes(type)) pending.add(stream);
  }
  return pending;
}

export const choreographedShopChecks = (built: ChoreographedShop): readonly Check[] => [
  eachHasOne({
    name: NOTIFIED_ONCE,
    cause: 'order',
    effect: 'notice',
    causes: (view) => streamsWith(eventsIn(view, built), 'ordered'),
    effects: (view) => sentBy(view, built.post),
    pending: (view) => pendingOrders(view, built),
  }),
  eachHasOne({
    name: PAID_IS_SHIPPED,
    cause: 'payment',
    effect: 'parcel',
    causes(view) {
      const payments = view.state<CardProviderState>(built.cards)?.payments;
      return (
        payments && [...payments].flatMap(([order, { captured, refunded }]) => (captured > refunded ? [order] : []))
      );
    },
    effects: (view) => sentBy(view, built.carrier),
    pending: (view) => pendingOrders(view, built),
  }),
  eachHasOne({
    name: LEFT_THE_STOCK,
    cause: 'parcel',
    effect: 'sold item',
    causes: (view) => sentBy(view, built.carrier),
    // An item is sold before its parcel is sent, so a pending order may be sold but not yet shipped.
    effects(view) {
      const sold = view.state<WarehouseState>(built.stock)?.sold;
      const pending = pendingOrders(view, built);
      const shipped = new Set(sentBy(view, built.carrier));
      return sold && pending && [...sold].filter((order) => shipped.has(order) || !pending.has(order));
    },
  }),
  stockIsConserved(built.stock, built.pieces),
  someOperation('an order is placed', ({ outcome }) => outcome === 'ok', {
    roles: ['client'],
  }),
];

/** No node is replicated, so each must restart with its disk. */
export const choreographedShopNemesis = healingNemesis({
  roles: {
    ...recoverable(
      'store',
      'warehouse',
      'provider',
      'carrier',
      'post',
      'warehousing',
      'billing',
      'shipping',
      'notices',
      'server',
    ),
    client: CLIENT_FAULTS,
  },
});
