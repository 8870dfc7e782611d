/**
 * A card payment provider with authorisation, capture, refund, void, dispute and settlement files.
 *
 * An authorisation holds an amount for a limited time. Captures take all or part of it, but never more than was
 * authorised. Refunds return at most what was captured. Every request carries an idempotency key, so a retry gets the
 * same response. Acknowledged requests survive crashes.
 *
 * A periodic settlement file lists the captures, refunds and disputes since the previous file. The provider resends it
 * until the merchant acknowledges it, so the merchant can receive duplicates.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  copyOf,
  defineModel,
  parsePeriod,
  reject,
  s,
  checkFraction,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { inShare } from '../hashing/hash-sampling.ts';
import { Journal } from '../storage/journal.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';

interface Requested {
  /** The id of the payment. */
  readonly payment: string;
}

/** A capture or refund request, with its own idempotency key. */
export interface AmountRequest extends Requested {
  /** The idempotency key, which is the same for all attempts. */
  readonly id: string;
  /** The amount, as a positive integer. */
  readonly amount: number;
}

export interface CardProtocol {
  /** Places a hold on the amount. Rejected with `declined`, or with `voided` if the authorisation was cancelled. */
  authorise(request: Requested & { readonly amount: number }): void;
  /** Collects all or part of an authorised amount. Rejected with `unknown`, `expired`, `voided` or `too-much`. */
  capture(request: AmountRequest): void;
  /** Returns all or part of a captured amount. Rejected with `unknown` or `too-much`. */
  refund(request: AmountRequest): void;
  /** Cancels an authorisation. Rejected with `captured` if any of it has been captured. */
  void(request: Requested): void;
  /** Charges back to the cardholder whatever was captured and not yet refunded. */
  dispute(request: Requested): void;
}

export interface SettlementLine {
  readonly kind: 'capture' | 'refund' | 'dispute';
  readonly payment: string;
  /** The amount paid to the merchant. It is negative if the merchant pays it back. */
  readonly amount: number;
}

export interface SettlementFile {
  readonly file: number;
  readonly lines: readonly SettlementLine[];
}

export interface SettlementProtocol {
  /** Delivers a settlement file. The merchant responds once the file is durable. */
  settlement(file: SettlementFile): void;
}

export interface CardProviderOptions extends ServiceTimeOptions {
  /**
   * The time until an authorisation expires. Must be positive.
   * @defaultValue 7 days.
   */
  readonly holdFor?: Duration;
  /**
   * The fraction of payments that are declined, from 0 to 1. The payment id determines which ones.
   * @defaultValue `0`
   */
  readonly declines?: number;
  /**
   * The node that receives settlement files.
   * @defaultValue No files are sent.
   */
  readonly merchant?: NodeRef<SettlementProtocol>;
  /**
   * The interval between settlement files. Must be positive.
   * @defaultValue 1 day.
   */
  readonly settleEvery?: Duration;
}

const OPTIONS: OptionFields<CardProviderOptions> = {
  holdFor: true,
  declines: true,
  merchant: true,
  settleEvery: true,
  serviceTime: true,
};

export interface CardPayment {
  authorised: number;
  captured: number;
  refunded: number;
  /** The time at which the authorisation expires, on the provider's wall clock. */
  expiresAt: Micros;
  voided: boolean;
}

export interface CardProviderState {
  payments: Map<string, CardPayment>;
  /** The idempotency keys of completed captures and refunds. */
  done: Set<string>;
  /** The lines of the next settlement file. */
  lines: SettlementLine[];
  /** The settlement files that the merchant has not acknowledged. */
  files: SettlementFile[];
  closed: number;
  /** The number of records in the log. */
  logged: number;
  broken: boolean;
}

type PaymentChange =
  | { readonly kind: 'authorise'; readonly payment: string; readonly amount: number; readonly expiresAt: Micros }
  | ({ readonly kind: 'capture' | 'refund' } & AmountRequest)
  | { readonly kind: 'void' | 'dispute'; readonly payment: string }
  | { readonly kind: 'close' }
  | { readonly kind: 'confirmed'; readonly file: number };

type ProviderContext = Context<CardProviderState>;

const DAY: Micros = s(86_400);

/**
 * Creates a card payment provider with idempotent authorisation, capture, refund, void and dispute, and periodic
 * settlement files. Counters: `authorised`, `captured`, `refunded`.
 * @throws ConfigError if an option is invalid.
 */
export function cardProvider(options: CardProviderOptions = {}): Actor<CardProviderState, CardProtocol> {
  checkOptions(options, OPTIONS, 'cardProvider');
  const behaviour = new CardProviderBehaviour(options);
  return defineModel<CardProviderState, CardProtocol>({
    role: 'provider',
    vocabulary: { messages: { authorise: 'authorisation[ of {payment}]', capture: 'capture[ of {payment}]' } },
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(_state, ctx) {
      if (options.merchant !== undefined) ctx.spawn(behaviour.settles(options.merchant, ctx));
    },
    flows: {
      authorise: (request, ctx) => behaviour.authorise(request, ctx),
      capture: (request, ctx) => behaviour.move('capture', request, ctx),
      refund: (request, ctx) => behaviour.move('refund', request, ctx),
      void: (request, ctx) => behaviour.giveBack(request, ctx),
      dispute: (request, ctx) => behaviour.dispute(request, ctx),
    },
  });
}

const emptyProvider = (): CardProviderState => ({
  payments: new Map(),
  done: new Set(),
  lines: [],
  files: [],
  closed: 0,
  logged: 0,
  broken: false,
});

function take(state: CardProviderState, change: PaymentChange): void {
  state.logged++;
  const { payments, lines } = state;
  switch (change.kind) {
    case 'authorise': {
      const { payment, amount: authorised, expiresAt } = change;
      payments.set(payment, { authorised, captured: 0, refunded: 0, expiresAt, voided: false });
      break;
    }
    case 'capture':
    case 'refund': {
      const { kind, payment, id, amount } = change;
      held(state, payment)[kind === 'capture' ? 'captured' : 'refunded'] += amount;
      state.done.add(id);
      lines.push({ kind, payment, amount: kind === 'capture' ? amount : -amount });
      break;
    }
    case 'void':
      held(state, change.payment).voided = true;
      break;
    case 'dispute': {
      const disputed = held(state, change.payment);
      lines.push({ kind: 'dispute', payment: change.payment, amount: disputed.refunded - disputed.captured });
      disputed.refunded = disputed.captured;
      break;
    }
    case 'close':
      state.files.push({ file: ++state.closed, lines });
      state.lines = [];
      break;
    case 'confirmed':
      state.files = state.files.filter(({ file }) => file !== change.file);
  }
}

const JOURNAL = new Journal<CardProviderState, PaymentChange>('deeds', emptyProvider, take);

/** Implements the provider's flows. Holds configuration only, no simulation state. */
class CardProviderBehaviour {
  private readonly holdFor: Micros;
  private readonly declines: number;
  private readonly settleEvery: Micros;
  private readonly service: Sampler | undefined;

  constructor({ holdFor, declines = 0, settleEvery, serviceTime }: CardProviderOptions) {
    this.holdFor = parsePeriod(holdFor ?? 7 * DAY, 'cardProvider.holdFor');
    this.declines = checkFraction(declines, 'cardProvider.declines');
    this.settleEvery = parsePeriod(settleEvery ?? DAY, 'cardProvider.settleEvery');
    this.service = serviceTime === undefined ? undefined : compile(serviceTime, 'cardProvider.serviceTime');
  }

  *authorise({ payment, amount }: { payment: string; amount: number }, ctx: ProviderContext): Flow {
    checkAmount(amount, 'authorise');
    yield* this.perform(ctx, (state) => {
      const known = state.payments.get(payment);
      if (known?.voided === true) throw reject('voided', payment);
      if (known !== undefined) {
        if (known.authorised !== amount)
          throw reject('another-amount', `${payment} was authorised for ${known.authorised}`);
        return undefined;
      }
      if (inShare(payment, this.declines)) throw reject('declined', payment);
      ctx.count('authorised');
      ctx.narrator?.say(`authorises ${amount} for payment ${payment}`);
      return { kind: 'authorise', payment, amount, expiresAt: ctx.clock.wall + this.holdFor };
    });
  }

  *move(kind: 'capture' | 'refund', request: AmountRequest, ctx: ProviderContext): Flow {
    const { payment, id, amount } = request;
    checkAmount(amount, kind);
    yield* this.perform(ctx, (state) => {
      if (state.done.has(id)) return undefined;
      const { authorised, captured, refunded, voided, expiresAt } = held(state, payment);
      if (kind === 'capture' && voided) throw reject('voided', payment);
      if (kind === 'capture' && ctx.clock.wall >= expiresAt)
        throw reject('expired', `the authorisation of ${payment} has expired`);
      const left = kind === 'capture' ? authorised - captured : captured - refunded;
      if (amount > left) throw reject('too-much', `cannot ${kind} ${amount} of ${payment}: only ${left} is left`);
      ctx.count(kind === 'capture' ? 'captured' : 'refunded');
      ctx.narrator?.say(`${kind}s ${amount} of payment ${payment}`);
      return { kind, payment, id, amount };
    });
  }

  *giveBack({ payment }: Requested, ctx: ProviderContext): Flow {
    yield* this.perform(ctx, (state) => {
      const { captured, voided } = held(state, payment);
      if (captured > 0) throw reject('captured', `${payment} can only be refunded`);
      return voided ? undefined : { kind: 'void', payment };
    });
  }

  *dispute({ payment }: Requested, ctx: ProviderContext): Flow {
    yield* this.perform(ctx, (state) => {
      const { captured, refunded } = held(state, payment);
      return captured === refunded ? undefined : { kind: 'dispute', payment };
    });
  }

  /**
   * Logs the record that `decide` returns and waits until it is durable. `decide` returns undefined for a duplicate
   * request.
   */
  private *perform(ctx: ProviderContext, decide: (state: CardProviderState) => PaymentChange | undefined): Flow {
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    // A duplicate also waits for the sync, because the original may not be durable yet.
    yield* JOURNAL.perform(ctx, decide);
  }

  *settles(merchant: NodeRef<SettlementProtocol>, ctx: ProviderContext): Flow {
    for (let next = ctx.clock.monotonic + this.settleEvery; ;) {
      const [file] = ctx.state.files;
      try {
        if (file !== undefined) {
          yield* ctx.call(merchant, 'settlement', copyOf(file), { timeout: '1s' });
          yield* this.perform(ctx, () => ({ kind: 'confirmed', file: file.file }));
          continue;
        }
        if (ctx.clock.monotonic >= next) {
          next += this.settleEvery;
          yield* this.perform(ctx, ({ lines }) => (lines.length === 0 ? undefined : { kind: 'close' }));
          continue;
        }
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        if (ctx.state.broken) return;
      }
      yield* ctx.sleep(Math.max(1, Math.min(this.settleEvery, next - ctx.clock.monotonic, PAUSE)));
    }
  }
}

/** The delay between attempts to send a settlement file. */
const PAUSE: Micros = 500_000;

function held(state: CardProviderState, payment: string): CardPayment {
  const found = state.payments.get(payment);
  if (found === undefined) throw reject('unknown', payment);
  return found;
}

function checkAmount(amount: number, what: string): void {
  if (!Number.isSafeInteger(amount) || amount <= 0)
    throw new ConfigError(`${what}.amount`, amount, 'a positive integer');
}
