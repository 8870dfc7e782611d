/**
 * The checkout of a shop: goods from a warehouse against money from a card.
 *
 * `reserve`: it reserves, authorises the payment, confirms, captures. Each step is asked for under the order's name until it is answered, and what is begun is written
 * down, so that a restart goes on where it was. A payment that comes after the reservation is over is given back: the customer keeps his money.
 * `look-first`: it looks whether there are any, takes the money, and then takes the goods: so do the others who have looked.
 *
 * Others can follow how orders end in an event store, before the customer hears of it: whoever packs, and whoever writes the letters.
 */
import { CallError, checkOptions, defineActor, oneOf, parsePeriod, reject } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { EventStoreProtocol } from '../event-sourcing/stored-event.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal } from '../storage/journal.ts';
import type { CardProtocol } from './card-provider.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { WarehouseProtocol } from './warehouse.ts';

export interface CheckoutOptions {
  readonly warehouse: NodeRef<WarehouseProtocol>;
  readonly provider: NodeRef<CardProtocol>;
  /** When goods are set aside for a customer. Default `reserve`. */
  readonly goods?: 'reserve' | 'look-first';
  /** Where it looks first: whoever answers a read with how many there are. Default: the warehouse. */
  readonly shownBy?: NodeRef<ComponentProtocol>;
  /** What is one order: all requests of the same name, or each request. Then who asks again orders again. Default `name`. */
  readonly oneOrder?: 'name' | 'request';
  /** Is told how each order ends: `bought`, or `refused` with the reason, in the order's stream. Default: nobody. */
  readonly events?: NodeRef<EventStoreProtocol>;
  /** How long each of the two may take, above 0. Default 200 ms. */
  readonly deadline?: Duration;
}

const OPTIONS: OptionFields<CheckoutOptions> = {
  warehouse: 'the node of a warehouse',
  provider: 'the node of a card provider',
  goods: true,
  shownBy: true,
  oneOrder: true,
  events: true,
  deadline: true,
};

export interface CheckoutState {
  /** Orders that are under way. */
  open: Set<string>;
  /** Orders that are over: bought, or why not. */
  over: Map<string, string>;
  /** How orders end that are not over, since not everybody has been told yet. */
  decided?: Map<string, string>;
  broken: boolean;
}

type CheckoutContext = Context<CheckoutState>;

interface Noted {
  readonly order: string;
  /** Absent: it is begun. */
  readonly end?: string;
  /** Others have to be told of the end first. */
  readonly isUntold?: true;
}

const BOUGHT = 'bought';
/** What is looked for where stock is shown: there is one article. */
const STOCK = 'stock';
const PRICE = 100;
const PAUSE: Micros = 50_000;
/** Hundreds of orders that ask again at once keep a provider too slow for all of them, long after it has recovered. */
const LONGEST_PAUSE: Micros = 1_000_000;

/** The actor. Throws ConfigError. */
export function checkout(options: CheckoutOptions): Actor<CheckoutState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'checkout');
  const desk = new CheckoutDesk(options);
  return defineActor<CheckoutState, ComponentProtocol>({
    role: 'checkout',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(state, ctx) {
      for (const order of state.open) ctx.spawn(desk.finish(order, ctx));
    },
    flows: { ask: (asked, ctx) => desk.buy(asked, ctx) },
  });
}

function note(state: CheckoutState, { order, end, isUntold }: Noted): void {
  if (end === undefined) state.open.add(order);
  else if (isUntold === true) (state.decided ??= new Map()).set(order, end);
  else {
    state.open.delete(order);
    state.decided?.delete(order);
    state.over.set(order, end);
  }
}

const JOURNAL = new Journal<CheckoutState, Noted>(
  'orders',
  () => ({ open: new Set(), over: new Map(), broken: false }),
  note,
);

/** Holds options only. */
class CheckoutDesk {
  private readonly warehouse: NodeRef<WarehouseProtocol>;
  private readonly provider: NodeRef<CardProtocol>;
  private readonly shownBy: NodeRef<ComponentProtocol> | undefined;
  private readonly events: NodeRef<EventStoreProtocol> | undefined;
  private readonly reserves: boolean;
  private readonly knowsNames: boolean;
  private readonly deadline: Micros;

  constructor(options: CheckoutOptions) {
    const { warehouse, provider, goods = 'reserve', oneOrder = 'name', deadline } = options;
    this.warehouse = warehouse;
    this.provider = provider;
    this.shownBy = options.shownBy;
    this.events = options.events;
    this.knowsNames = oneOf(oneOrder, ['name', 'request'], 'checkout.oneOrder') === 'name';
    this.reserves = oneOf(goods, ['reserve', 'look-first'], 'checkout.goods') === 'reserve';
    this.deadline = parsePeriod(deadline ?? '200ms', 'checkout.deadline');
  }

  *buy(asked: ComponentRequest, ctx: CheckoutContext): Flow<ComponentResponse> {
    const { operation = ownName(ctx) } = asked;
    const { open, over } = ctx.state;
    const order = this.knowsNames ? operation : `${operation}#${open.size + over.size + 1}`;
    if (!over.has(order)) {
      // Another attempt of the same order is at it.
      if (open.has(order)) throw reject('under-way', order, undefined, false);
      yield* this.write({ order }, ctx);
      yield* this.finish(order, ctx);
    }
    const end = ctx.state.over.get(order);
    if (end === BOUGHT) return { by: ctx.self.id };
    throw reject(end ?? 'under-way', order);
  }

  *finish(order: string, ctx: CheckoutContext): Flow {
    const known = ctx.state.decided?.get(order);
    const end = known ?? (yield* this.endOf(order, ctx));
    if (this.events !== undefined) {
      // Tried again after a crash the order could end in another way than others have heard.
      if (known === undefined) yield* this.write({ order, end, isUntold: true }, ctx);
      const told = end === BOUGHT ? { type: BOUGHT } : { type: 'refused', data: end };
      yield* this.until(this.events, 'append', { stream: order, events: [{ id: `${order}/end`, ...told }] }, ctx);
    }
    yield* this.write({ order, end }, ctx);
  }

  private *endOf(order: string, ctx: CheckoutContext): Flow<string> {
    return (yield* this.reserves ? this.reserved(order, ctx) : this.lookedAt(order, ctx)) ?? BOUGHT;
  }

  /** Why it came to nothing; undefined: goods and money have changed hands. */
  private *reserved(order: string, ctx: CheckoutContext): Flow<string | undefined> {
    const soldOut = yield* this.until(this.warehouse, 'reserve', { order }, ctx);
    if (soldOut !== undefined) return soldOut;
    const declined = yield* this.until(this.provider, 'authorise', { payment: order, amount: PRICE }, ctx);
    if (declined !== undefined) {
      yield* this.until(this.warehouse, 'release', { order }, ctx);
      return declined;
    }
    const expired = yield* this.until(this.warehouse, 'confirm', { order }, ctx);
    if (expired !== undefined) {
      yield* this.until(this.provider, 'void', { payment: order }, ctx);
      return expired;
    }
    yield* this.capture(order, ctx);
    return undefined;
  }

  private *lookedAt(order: string, ctx: CheckoutContext): Flow<string | undefined> {
    const free = yield* this.free(ctx);
    if (free <= 0) return 'sold-out';
    const declined = yield* this.until(this.provider, 'authorise', { payment: order, amount: PRICE }, ctx);
    if (declined !== undefined) return declined;
    yield* this.until(this.warehouse, 'take', { order }, ctx);
    yield* this.capture(order, ctx);
    return undefined;
  }

  private *free(ctx: CheckoutContext): Flow<number> {
    const { shownBy, deadline } = this;
    for (;;) {
      try {
        if (shownBy !== undefined)
          return Number((yield* ctx.call(shownBy, 'ask', { op: 'read', key: STOCK }, { deadline })).value ?? 0);
        return (yield* ctx.call(this.warehouse, 'look', {}, { deadline: this.deadline })).free;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  private *capture(order: string, ctx: CheckoutContext): Flow {
    yield* this.until(this.provider, 'capture', { payment: order, id: order, amount: PRICE }, ctx);
  }

  private until<P, M extends keyof P & string>(
    target: NodeRef<P>,
    message: M,
    payload: object,
    ctx: CheckoutContext,
  ): Flow<string | undefined> {
    return retryUntilResponse(ctx, target, message, payload, this.deadline, LONGEST_PAUSE);
  }

  private *write(noted: Noted, ctx: CheckoutContext): Flow {
    yield* JOURNAL.perform(ctx, () => noted);
  }
}
