/**
 * A shop whose services react to each other's events, and nobody directs them: goods are reserved, paid, packed and shipped, and the customer is told how it ended.
 * What becomes of an order stands in its stream, for whoever wants to know.
 */
import { CallError, constant, crash, eachHasOne, fullJitter, ms, s, slow, sometimes } from '../../sim/index.ts';
import type { Check, Distribution, Fault, Flow, Micros, NodeRef, RunView, WorldBuilder } from '../../sim/index.ts';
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
import { unhandledEvents } from './backlog.ts';
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './claims.ts';
import { stockAddsUp } from './stock-adds-up.ts';

export interface ChoreographedShop {
  readonly pieces: number;
  readonly orders: NodeRef<EventStoreProtocol>;
  readonly stock: NodeRef;
  readonly cards: NodeRef;
  readonly carrier: NodeRef;
  readonly post: NodeRef;
  /** Those who react. */
  readonly services: readonly NodeRef[];
  /** The event types that each service reacts to, by its name. */
  readonly subscriptions: ReadonlyMap<string, readonly string[]>;
}

/** A mistake of one service. */
export type Shortcut = 'refund-tried-once' | 'parcel-for-each-delivery' | 'reservation-trusted';

export interface ChoreographedShopOptions extends Pick<ReactorOptions, 'remembers' | 'atOnce'> {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Orders a second. */
  readonly rate: number;
  /** Orders come at equal intervals. Default: at random. */
  readonly steady?: boolean;
  /** What there is to sell. */
  readonly pieces: number;
  /** How long a reservation holds. Default 2 s. */
  readonly expiresAfter?: Micros;
  /** What a request takes at the card provider, and how many it works on at once. Default 2 ms, and one. */
  readonly paying?: { readonly service: Distribution; readonly servers: number };
  /** Default: none. */
  readonly shortcut?: Shortcut;
}

/** Orders end so long before the run that each can come to its end. */
const LAST_ORDER = s(6);
const PRICE = 100;
const PATIENCE = ms(300);

/** Whom the services ask. */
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
): Flow<string | undefined> => retryUntilResponse(ctx, target, message, payload, PATIENCE);

/** Goes on whether the request was done or not. */
function* refundOnce(ctx: ReactorContext, cards: NodeRef<CardProtocol>, refund: AmountRequest): Flow {
  try {
    yield* ctx.call(cards, 'refund', refund, { deadline: PATIENCE });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.note(`the refund of ${refund.payment} has failed`);
  }
}

/** What each service does about which event: the whole shop. */
function reactions(
  { stock, cards, carrier, post }: Partners,
  shortcut?: Shortcut,
): Readonly<Record<string, Record<string, Reaction>>> {
  const told: Reaction = function* ({ stream: of, id }, ctx) {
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
        // The money may have come after the reservation was over.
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
    notices: { shipped: told, 'sold-out': told, declined: told, 'paid-back': told },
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
    cards: world.node('cards', { actor: cardProvider({ declines: 0.05, service }), cpu: { servers } }),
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
    deadline: ms(300),
    retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(500) }),
  });
  world.node('customers', { actor: customers });
  return { pieces, orders, ...partners, services, subscriptions };
}

/** Payments take long, and every service dies once with orders in its hands. */
export const servicesDie = ({ cards, services }: ChoreographedShop): Fault[] => [
  slow({ node: cards, at: s(2), for: s(1.5), factor: 4 }),
  ...services.map((node, i) => crash({ node, at: s(2.2) + i * ms(400), for: ms(200) })),
];

export const PAID_IS_SHIPPED = 'what is paid for is shipped, and nothing else';
export const LEFT_THE_STOCK = 'what is shipped has left the stock';
export const TOLD_ONCE = 'each customer is told once how the order ended';

const eventsIn = (view: RunView, { orders }: ChoreographedShop): readonly StoredEvent[] | undefined =>
  eventsOf(view.state<EventStoreState>(orders));

const streamsWith = (events: readonly StoredEvent[] | undefined, type: string): string[] | undefined =>
  events?.flatMap((event) => (event.type === type ? [event.stream] : []));

/** The orders that a courier has sent something of, as often as he has. */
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
    name: TOLD_ONCE,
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
    effect: 'sold piece',
    causes: (view) => sentBy(view, built.carrier),
    // A piece is sold before its parcel is sent, so a pending order may have the one without the other.
    effects(view) {
      const [sold, pending] = [view.state<WarehouseState>(built.stock)?.sold, pendingOrders(view, built)];
      const shipped = new Set(sentBy(view, built.carrier));
      return sold && pending && [...sold].filter((order) => shipped.has(order) || !pending.has(order));
    },
  }),
  stockAddsUp(built.stock, built.pieces),
  sometimes('an order is placed', ({ operations }) => operations.some(({ outcome }) => outcome === 'ok'), {
    roles: ['client'],
  }),
];

/** Each node stands alone, and what is on its disk is all that there is. */
export const choreographedShopNemesis = {
  profiles: ALL_THAT_HEALS,
  limits: {
    roles: {
      store: COMES_BACK,
      warehouse: COMES_BACK,
      provider: COMES_BACK,
      carrier: COMES_BACK,
      post: COMES_BACK,
      warehousing: COMES_BACK,
      billing: COMES_BACK,
      shipping: COMES_BACK,
      notices: COMES_BACK,
      server: COMES_BACK,
      client: STAYS_UP,
    },
  },
} as const;
