/**
 * A merchant that takes card payments: it authorises, captures, and records each sale in a double-entry ledger.
 *
 * The main design choice is how to handle a timeout. With `same-payment`, the merchant retries with the same
 * idempotency key until it learns the outcome. It logs each order before it starts, so it resumes after a restart. With
 * `new-payment`, it starts a new payment, and the customer may pay twice. With `no`, it treats the timeout as a
 * decline, and the provider may keep the money for an order that the merchant rejected.
 *
 * Settlement files are deduplicated by number. With `files: 'as-they-come'`, every delivery of a file is posted.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  checkFraction,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { inShare } from '../hashing/hash-sampling.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';
import type { CardProtocol, SettlementFile, SettlementProtocol } from './card-provider.ts';
import { emptyLedger, postEntry, type Ledger, type LedgerEntry } from './ledger.ts';
import { isFinalRejection } from '../base/retry-until-response.ts';

export type OnTimeout = 'same-payment' | 'new-payment' | 'no';

export interface CardMerchantOptions {
  /** The card provider that processes the payments. */
  readonly provider: NodeRef<CardProtocol>;
  /**
   * How to handle a provider request that gets no response: retry the same payment, start a new payment, or treat it as
   * declined.
   * @defaultValue `'same-payment'`
   */
  readonly onTimeout?: OnTimeout;
  /**
   * The fraction of orders that are returned and refunded, from 0 to 1. The order id determines which ones.
   * @defaultValue `0`
   */
  readonly returns?: number;
  /**
   * The price of an order, as a positive integer.
   * @defaultValue `100`
   */
  readonly price?: number;
  /**
   * The delay between authorisation and capture, during which the goods are packed.
   * @defaultValue `0`
   */
  readonly capturesAfter?: Duration;
  /**
   * The step at which an order counts as a sale. With `authorised`, it still counts if the authorisation expires before
   * the capture.
   * @defaultValue `'captured'`
   */
  readonly soldWhen?: 'captured' | 'authorised';
  /**
   * Whether a settlement file is posted once, or again on every duplicate delivery.
   * @defaultValue `'once'`
   */
  readonly files?: 'once' | 'as-they-come';
  /**
   * How to handle a request for an order that is still in progress: `reject` it as `under-way`, or `wait` for the outcome
   * of the first request.
   * @defaultValue `'reject'`
   */
  readonly concurrentDuplicates?: 'reject' | 'wait';
  /**
   * The timeout for each call to the provider. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
}

const OPTIONS: OptionFields<CardMerchantOptions> = {
  provider: 'a card provider node',
  onTimeout: true,
  returns: true,
  price: true,
  capturesAfter: true,
  soldWhen: true,
  files: true,
  concurrentDuplicates: true,
  timeout: true,
};

export interface CardMerchantState {
  ledger: Ledger;
  /** The orders that are in progress. */
  open: Set<string>;
  /** Maps each finished order to whether it was paid. */
  over: Map<string, boolean>;
  /** The number of settlement files received. */
  received: number;
  broken: boolean;
}

export interface CardMerchantProtocol extends ComponentProtocol, SettlementProtocol {}

type BookRecord =
  | { readonly kind: 'begun'; readonly order: string }
  | { readonly kind: 'over'; readonly order: string; readonly paid: boolean }
  | { readonly kind: 'entry'; readonly entry: LedgerEntry };

type MerchantContext = Context<CardMerchantState>;

/** The maximum number of payments that `new-payment` starts for one order. */
const MAX_PAYMENTS = 3;

/**
 * Creates a merchant that takes card payments and records them in a double-entry ledger with the accounts `sales`,
 * `receivable` and `bank`.
 * @throws ConfigError if an option is invalid.
 */
export function cardMerchant(options: CardMerchantOptions): Actor<CardMerchantState, CardMerchantProtocol> {
  checkOptions(options, OPTIONS, 'cardMerchant');
  const till = new CardTill(options);
  return defineModel<CardMerchantState, CardMerchantProtocol>({
    role: 'merchant',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(state, ctx) {
      for (const order of state.open) ctx.spawn(till.goesOn(order, ctx));
    },
    flows: {
      ask: (asked, ctx) => till.sell(asked, ctx),
      settlement: (file, ctx) => till.settle(file, ctx),
    },
  });
}

const emptyBooks = (): CardMerchantState => ({
  ledger: emptyLedger(),
  open: new Set(),
  over: new Map(),
  received: 0,
  broken: false,
});

function note(state: CardMerchantState, record: BookRecord): void {
  if (record.kind === 'begun') state.open.add(record.order);
  else if (record.kind === 'entry') postEntry(state.ledger, record.entry);
  else {
    state.open.delete(record.order);
    state.over.set(record.order, record.paid);
  }
}

const JOURNAL = new Journal<CardMerchantState, BookRecord>('books', emptyBooks, note);

/** Implements the merchant's flows. Holds configuration only, no simulation state. */
class CardTill {
  private readonly provider: NodeRef<CardProtocol>;
  private readonly onSilence: OnTimeout;
  private readonly returns: number;
  private readonly price: number;
  private readonly capturesAfter: Micros;
  private readonly trustsHold: boolean;
  private readonly postsOnce: boolean;
  private readonly duplicatesWait: boolean;
  private readonly timeout: Micros;

  constructor({
    provider,
    onTimeout = 'same-payment',
    returns = 0,
    price = 100,
    capturesAfter = 0,
    soldWhen = 'captured',
    files = 'once',
    concurrentDuplicates = 'reject',
    timeout,
  }: CardMerchantOptions) {
    this.provider = provider;
    this.onSilence = oneOf(onTimeout, ['same-payment', 'new-payment', 'no'], 'cardMerchant.onTimeout');
    this.returns = checkFraction(returns, 'cardMerchant.returns');
    this.price = wholeNumber(price, 'cardMerchant.price');
    this.capturesAfter = parseDuration(capturesAfter, 'cardMerchant.capturesAfter');
    this.trustsHold = oneOf(soldWhen, ['captured', 'authorised'], 'cardMerchant.soldWhen') === 'authorised';
    this.postsOnce = oneOf(files, ['once', 'as-they-come'], 'cardMerchant.files') === 'once';
    this.duplicatesWait =
      oneOf(concurrentDuplicates, ['reject', 'wait'], 'cardMerchant.concurrentDuplicates') === 'wait';
    this.timeout = parsePeriod(timeout ?? '200ms', 'cardMerchant.timeout');
  }

  *sell(asked: ComponentRequest, ctx: MerchantContext): Flow<ComponentResponse> {
    if (asked.op === 'read') return { by: ctx.self.id };
    const { operation = newIdempotencyKey(ctx) } = asked;
    const { open, over } = ctx.state;
    if (open.has(operation)) {
      if (!this.duplicatesWait) throw reject('under-way', operation, undefined, false);
      yield* ctx.wait(finished(operation));
    } else if (!over.has(operation)) {
      yield* this.write(ctx, { kind: 'begun', order: operation });
      yield* this.collect(operation, ctx);
    }
    if (ctx.state.over.get(operation) === true) return { by: ctx.self.id };
    throw reject('not-paid', operation);
  }

  /**
   * Resumes an open order after a restart. Its outcome can only be learned by retrying with the same idempotency key.
   */
  *goesOn(order: string, ctx: MerchantContext): Flow {
    if (this.onSilence === 'same-payment') yield* this.collect(order, ctx);
    else yield* this.write(ctx, { kind: 'over', order, paid: false });
  }

  private *collect(order: string, ctx: MerchantContext): Flow {
    for (let attempt = 1; ; attempt++) {
      const payment = this.onSilence === 'new-payment' ? `${order}#${attempt}` : order;
      const end = yield* this.pay(payment, ctx);
      if (end === 'paid') {
        const entries: BookRecord[] = [this.entry(`sale ${payment}`, this.price)];
        if (yield* this.isReturned(order, payment, ctx)) entries.push(this.entry(`return ${payment}`, -this.price));
        yield* this.write(ctx, ...entries, { kind: 'over', order, paid: true });
        return;
      }
      const continues =
        this.onSilence === 'same-payment' || (this.onSilence === 'new-payment' && attempt < MAX_PAYMENTS);
      if (end === 'refused' || !continues) {
        yield* this.write(ctx, { kind: 'over', order, paid: false });
        return;
      }
      yield* ctx.sleep(PAUSE);
    }
  }

  private *pay(payment: string, ctx: MerchantContext): Flow<'paid' | 'refused' | 'silence'> {
    const { timeout, price: amount } = this;
    try {
      yield* ctx.call(this.provider, 'authorise', { payment, amount }, { timeout });
      if (this.capturesAfter > 0) yield* ctx.sleep(this.capturesAfter);
      yield* ctx.call(this.provider, 'capture', { payment, id: `capture ${payment}`, amount }, { timeout });
      return 'paid';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code === 'expired' && this.trustsHold) {
        ctx.note(`books ${payment} as sold because it was authorised, although the capture failed`);
        return 'paid';
      }
      return isFinalRejection(error) ? 'refused' : 'silence';
    }
  }

  /**
   * Refunds the order if it is one of the returned ones, retrying until the provider responds. Returns whether it was
   * refunded.
   */
  private *isReturned(order: string, payment: string, ctx: MerchantContext): Flow<boolean> {
    if (!inShare(order, this.returns)) return false;
    const request = { payment, id: `refund ${payment}`, amount: this.price };
    for (;;) {
      try {
        yield* ctx.call(this.provider, 'refund', request, { timeout: this.timeout });
        return true;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        // A dispute has already returned the money.
        if (error.code === 'too-much') return false;
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  /** Builds the ledger entry for a sale, or for a refund if the amount is negative. */
  private readonly entry = (id: string, amount: number): BookRecord => ({
    kind: 'entry',
    entry: { id, postings: { receivable: amount, sales: -amount } },
  });

  /** Posts a settlement file, which moves the settled amount from `receivable` to `bank`. */
  *settle({ file, lines }: SettlementFile, ctx: MerchantContext): Flow {
    const received = ctx.update((state) => ++state.received);
    let paid = 0;
    let disputed = 0;
    for (const { kind, amount } of lines) {
      paid += amount;
      if (kind === 'dispute') disputed += amount;
    }
    const id = this.postsOnce ? `settlement ${file}` : `settlement ${file}, ${received}`;
    if (!this.postsOnce && [...ctx.state.ledger.entries].some((entry) => entry.startsWith(`settlement ${file},`)))
      ctx.note(`posts settlement file ${file} to the ledger a second time`);
    // A disputed payment was booked as a sale, so the sale is reversed.
    const postings = { bank: paid, receivable: disputed - paid, sales: -disputed };
    yield* this.write(ctx, { kind: 'entry', entry: { id, postings } });
  }

  private *write(ctx: MerchantContext, ...records: BookRecord[]): Flow {
    ctx.update((state) => JOURNAL.write(state, ctx, ...records));
    for (const record of records)
      if (record.kind === 'over')
        ctx.narrator?.say(`records order ${record.order} as ${record.paid ? 'paid' : 'not paid'}`);
    yield* JOURNAL.sync(ctx);
    for (const record of records) if (record.kind === 'over') ctx.signal(finished(record.order));
  }
}

/** Names the signal that is raised when the outcome of an order is durable. */
const finished = (order: string): string => `finished ${order}`;

const PAUSE: Micros = 100_000;
