/**
 * A merchant who takes payments by card: authorises, captures, and writes each sale into a double-entry ledger.
 *
 * What matters is what he makes of a request without an answer. `same-payment`: he asks again under the same name until he knows, and since he
 * writes down what he begins, a restart goes on with it. `new-payment`: he begins anew, and the customer may pay twice. `no`: he takes
 * silence for a refusal, and the provider may have the money of an order that he has turned away.
 *
 * Settlement files are posted once each, by their number, or, with `files: 'as-they-come'`, as often as they come.
 */
import {
  CallError,
  checkOptions,
  defineActor,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  shareOf,
  wholeNumber,
} from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { inShare } from '../hashing/in-share.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal } from '../storage/journal.ts';
import type { CardProtocol, SettlementFile, SettlementProtocol } from './card-provider.ts';
import { emptyLedger, post, type Ledger, type LedgerEntry } from './ledger.ts';
import { isFinalRefusal } from '../base/retry-until-response.ts';

export type OnSilence = 'same-payment' | 'new-payment' | 'no';

export interface CardMerchantOptions {
  readonly provider: NodeRef<CardProtocol>;
  /** What to make of a request that nobody answers. Default `same-payment`. */
  readonly onSilence?: OnSilence;
  /** Share of the orders that are sent back and refunded, 0…1, decided by the order's name. Default 0. */
  readonly returns?: number;
  /** What an order costs; whole, above 0. Default 100. */
  readonly price?: number;
  /** The time between authorisation and capture, in which goods are packed. Default 0. */
  readonly capturesAfter?: Duration;
  /** What makes an order a sale. With `authorised` it stays one when the hold has expired before its capture. Default `captured`. */
  readonly soldWhen?: 'captured' | 'authorised';
  /** How settlement files are posted. Default `once`. */
  readonly files?: 'once' | 'as-they-come';
  /**
   * How to handle a request for an order that is still in progress: `reject` it as `under-way`, or `wait` for the outcome
   * of the first request.
   * @defaultValue `'reject'`
   */
  readonly concurrentDuplicates?: 'reject' | 'wait';
  /** How long the provider may take, above 0. Default 200 ms. */
  readonly deadline?: Duration;
}

const OPTIONS: OptionFields<CardMerchantOptions> = {
  provider: 'the node of a card provider',
  onSilence: true,
  returns: true,
  price: true,
  capturesAfter: true,
  soldWhen: true,
  files: true,
  concurrentDuplicates: true,
  deadline: true,
};

export interface CardMerchantState {
  ledger: Ledger;
  /** Orders that are begun and not over. */
  open: Set<string>;
  /** Orders that are over, and whether they were paid. */
  over: Map<string, boolean>;
  /** Settlement files that have come. */
  received: number;
  broken: boolean;
}

export interface CardMerchantProtocol extends ComponentProtocol, SettlementProtocol {}

type BookRecord =
  | { readonly kind: 'begun'; readonly order: string }
  | { readonly kind: 'over'; readonly order: string; readonly paid: boolean }
  | { readonly kind: 'entry'; readonly entry: LedgerEntry };

type MerchantContext = Context<CardMerchantState>;

/** Payments that `new-payment` begins for an order at most. */
const MOST_PAYMENTS = 3;

/** The actor. Its accounts are `sales`, `receivable` and `bank`. Throws ConfigError. */
export function cardMerchant(options: CardMerchantOptions): Actor<CardMerchantState, CardMerchantProtocol> {
  checkOptions(options, OPTIONS, 'cardMerchant');
  const till = new CardTill(options);
  return defineActor<CardMerchantState, CardMerchantProtocol>({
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
  else if (record.kind === 'entry') post(state.ledger, record.entry);
  else {
    state.open.delete(record.order);
    state.over.set(record.order, record.paid);
  }
}

const JOURNAL = new Journal<CardMerchantState, BookRecord>('books', emptyBooks, note);

/** Holds options only. */
class CardTill {
  private readonly provider: NodeRef<CardProtocol>;
  private readonly onSilence: OnSilence;
  private readonly returns: number;
  private readonly price: number;
  private readonly capturesAfter: Micros;
  private readonly trustsHold: boolean;
  private readonly postsOnce: boolean;
  private readonly duplicatesWait: boolean;
  private readonly deadline: Micros;

  constructor({
    provider,
    onSilence = 'same-payment',
    returns = 0,
    price = 100,
    capturesAfter = 0,
    soldWhen = 'captured',
    files = 'once',
    concurrentDuplicates = 'reject',
    deadline,
  }: CardMerchantOptions) {
    this.provider = provider;
    this.onSilence = oneOf(onSilence, ['same-payment', 'new-payment', 'no'], 'cardMerchant.onSilence');
    this.returns = shareOf(returns, 'cardMerchant.returns');
    this.price = wholeNumber(price, 'cardMerchant.price');
    this.capturesAfter = parseDuration(capturesAfter, 'cardMerchant.capturesAfter');
    this.trustsHold = oneOf(soldWhen, ['captured', 'authorised'], 'cardMerchant.soldWhen') === 'authorised';
    this.postsOnce = oneOf(files, ['once', 'as-they-come'], 'cardMerchant.files') === 'once';
    this.duplicatesWait =
      oneOf(concurrentDuplicates, ['reject', 'wait'], 'cardMerchant.concurrentDuplicates') === 'wait';
    this.deadline = parsePeriod(deadline ?? '200ms', 'cardMerchant.deadline');
  }

  *sell(asked: ComponentRequest, ctx: MerchantContext): Flow<ComponentResponse> {
    const { operation = ownName(ctx) } = asked;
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

  /** After a restart. Only who asks again under the same name can find out what has become of a payment. */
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
      const goesOn = this.onSilence === 'same-payment' || (this.onSilence === 'new-payment' && attempt < MOST_PAYMENTS);
      if (end === 'refused' || !goesOn) {
        yield* this.write(ctx, { kind: 'over', order, paid: false });
        return;
      }
      yield* ctx.sleep(PAUSE);
    }
  }

  private *pay(payment: string, ctx: MerchantContext): Flow<'paid' | 'refused' | 'silence'> {
    const { deadline, price: amount } = this;
    try {
      yield* ctx.call(this.provider, 'authorise', { payment, amount }, { deadline });
      if (this.capturesAfter > 0) yield* ctx.sleep(this.capturesAfter);
      yield* ctx.call(this.provider, 'capture', { payment, id: `capture ${payment}`, amount }, { deadline });
      return 'paid';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code === 'expired' && this.trustsHold) return 'paid';
      return isFinalRefusal(error) ? 'refused' : 'silence';
    }
  }

  /** The goods came back: so does the money, however long it takes. */
  private *isReturned(order: string, payment: string, ctx: MerchantContext): Flow<boolean> {
    if (!inShare(order, this.returns)) return false;
    const request = { payment, id: `refund ${payment}`, amount: this.price };
    for (;;) {
      try {
        yield* ctx.call(this.provider, 'refund', request, { deadline: this.deadline });
        return true;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        // Somebody else has given it back: a dispute.
        if (error.code === 'too-much') return false;
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  /** What customers owe, or are given back. */
  private readonly entry = (id: string, amount: number): BookRecord => ({
    kind: 'entry',
    entry: { id, postings: { receivable: amount, sales: -amount } },
  });

  /** The provider pays: what was receivable is in the bank. */
  *settle({ file, lines }: SettlementFile, ctx: MerchantContext): Flow {
    const received = ctx.update((state) => ++state.received);
    let paid = 0;
    let disputed = 0;
    for (const { kind, amount } of lines) {
      paid += amount;
      if (kind === 'dispute') disputed += amount;
    }
    const id = this.postsOnce ? `settlement ${file}` : `settlement ${file}, ${received}`;
    // What is disputed was a sale until now.
    const postings = { bank: paid, receivable: disputed - paid, sales: -disputed };
    yield* this.write(ctx, { kind: 'entry', entry: { id, postings } });
  }

  private *write(ctx: MerchantContext, ...records: BookRecord[]): Flow {
    ctx.update((state) => JOURNAL.write(state, ctx, ...records));
    yield* JOURNAL.sync(ctx);
    for (const record of records) if (record.kind === 'over') ctx.signal(finished(record.order));
  }
}

/** Names the signal that is raised when the outcome of an order is durable. */
const finished = (order: string): string => `finished ${order}`;

const PAUSE: Micros = 100_000;
