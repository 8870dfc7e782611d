/**
 * A shop checkout that coordinates stock in a warehouse with a card payment.
 *
 * With `reserve`, it reserves the item, authorises the payment, confirms the reservation and captures the payment. Each
 * step is retried with the order id as its idempotency key until it gets a response. Orders are logged before they
 * start, so they resume after a restart. If the reservation expires before the payment is authorised, the authorisation
 * is voided and the customer pays nothing.
 *
 * With `look-first`, it checks the stock, authorises the payment and then takes the item. Concurrent orders that saw
 * the same stock can oversell.
 *
 * The outcome of each order can be published to an event store, for shipping and email services, before the customer
 * gets a response.
 */
import { CallError, checkOptions, defineModel, oneOf, parsePeriod, reject } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { EventStoreProtocol } from '../event-sourcing/stored-event.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';
import type { CardProtocol } from './card-provider.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { WarehouseProtocol } from './warehouse.ts';

export interface CheckoutOptions {
  /** The warehouse that holds the stock. */
  readonly warehouse: NodeRef<WarehouseProtocol>;
  /** The card provider that processes the payments. */
  readonly provider: NodeRef<CardProtocol>;
  /**
   * Whether to reserve the item before payment (`reserve`), or only to check that it is in stock (`look-first`).
   * @defaultValue `'reserve'`
   */
  readonly goods?: 'reserve' | 'look-first';
  /**
   * The component that `look-first` reads the stock level from, such as a cache.
   * @defaultValue The warehouse.
   */
  readonly shownBy?: NodeRef<ComponentProtocol>;
  /**
   * Whether requests with the same idempotency key are one order (`name`), or every request is a new order (`request`),
   * so that a retry orders again.
   * @defaultValue `'name'`
   */
  readonly oneOrder?: 'name' | 'request';
  /**
   * An event store that receives the outcome in each order's stream: `bought`, or `refused` with the reason.
   * @defaultValue No events are published.
   */
  readonly events?: NodeRef<EventStoreProtocol>;
  /**
   * The timeout for each call to the warehouse or the provider. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
}

const OPTIONS: OptionFields<CheckoutOptions> = {
  warehouse: 'a warehouse node',
  provider: 'a card provider node',
  goods: true,
  shownBy: true,
  oneOrder: true,
  events: true,
  timeout: true,
};

export interface CheckoutState {
  /** The orders that are in progress. */
  open: Set<string>;
  /** Maps each finished order to `bought` or to the reason why it failed. */
  over: Map<string, string>;
  /** The outcomes that are decided but not yet published to the event store. */
  decided?: Map<string, string>;
  broken: boolean;
}

type CheckoutContext = Context<CheckoutState>;

interface Noted {
  readonly order: string;
  /** The outcome of the order. It is absent in the record that starts the order. */
  readonly end?: string;
  /** Set if the outcome must still be published before the order is finished. */
  readonly isUntold?: true;
}

const BOUGHT = 'bought';
/** The key under which the stock level is read. The shop has a single product. */
const STOCK = 'stock';
const PRICE = 100;
const PAUSE: Micros = 50_000;
/**
 * The maximum retry backoff. Without backoff, hundreds of retrying orders keep a provider overloaded long after it has
 * recovered.
 */
const LONGEST_PAUSE: Micros = 1_000_000;

/**
 * Creates a checkout service that reserves stock in a warehouse and charges a card, and resumes unfinished orders after
 * a crash.
 * @throws ConfigError if an option is invalid.
 */
export function checkout(options: CheckoutOptions): Actor<CheckoutState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'checkout');
  const behaviour = new CheckoutBehaviour(options);
  return defineModel<CheckoutState, ComponentProtocol>({
    role: 'checkout',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(state, ctx) {
      for (const order of state.open) ctx.spawn(behaviour.finish(order, ctx));
    },
    flows: { ask: (asked, ctx) => behaviour.buy(asked, ctx) },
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

/** Implements the checkout's flows. Holds configuration only, no simulation state. */
class CheckoutBehaviour {
  private readonly warehouse: NodeRef<WarehouseProtocol>;
  private readonly provider: NodeRef<CardProtocol>;
  private readonly shownBy: NodeRef<ComponentProtocol> | undefined;
  private readonly events: NodeRef<EventStoreProtocol> | undefined;
  private readonly reserves: boolean;
  private readonly knowsNames: boolean;
  private readonly timeout: Micros;

  constructor(options: CheckoutOptions) {
    const { warehouse, provider, goods = 'reserve', oneOrder = 'name', timeout } = options;
    this.warehouse = warehouse;
    this.provider = provider;
    this.shownBy = options.shownBy;
    this.events = options.events;
    this.knowsNames = oneOf(oneOrder, ['name', 'request'], 'checkout.oneOrder') === 'name';
    this.reserves = oneOf(goods, ['reserve', 'look-first'], 'checkout.goods') === 'reserve';
    this.timeout = parsePeriod(timeout ?? '200ms', 'checkout.timeout');
  }

  *buy(asked: ComponentRequest, ctx: CheckoutContext): Flow<ComponentResponse> {
    const { operation = newIdempotencyKey(ctx) } = asked;
    const { open, over } = ctx.state;
    const order = this.knowsNames ? operation : `${operation}#${open.size + over.size + 1}`;
    if (!over.has(order)) {
      // Another attempt at the same order is in progress.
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
      // Log the outcome before publishing it. Otherwise a rerun after a crash could contradict the published event.
      if (known === undefined) yield* this.write({ order, end, isUntold: true }, ctx);
      const reported = end === BOUGHT ? { type: BOUGHT } : { type: 'refused', data: end };
      yield* this.until(this.events, 'append', { stream: order, events: [{ id: `${order}/end`, ...reported }] }, ctx);
    }
    yield* this.write({ order, end }, ctx);
  }

  private *endOf(order: string, ctx: CheckoutContext): Flow<string> {
    return (yield* this.reserves ? this.reserved(order, ctx) : this.lookedAt(order, ctx)) ?? BOUGHT;
  }

  /** Runs an order with a reservation. Returns the reason for failure, or undefined if the purchase succeeded. */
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
    const { shownBy, timeout } = this;
    for (;;) {
      try {
        if (shownBy !== undefined)
          return Number((yield* ctx.call(shownBy, 'ask', { op: 'read', key: STOCK }, { timeout })).value ?? 0);
        return (yield* ctx.call(this.warehouse, 'look', {}, { timeout: this.timeout })).free;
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
    return retryUntilResponse(ctx, target, message, payload, this.timeout, LONGEST_PAUSE);
  }

  private *write(noted: Noted, ctx: CheckoutContext): Flow {
    yield* JOURNAL.perform(ctx, () => noted);
  }
}
