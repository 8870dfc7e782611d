/**
 * A payment API with idempotency keys, as in Stripe's API and the IETF draft "The Idempotency-Key HTTP Header Field".
 *
 * A client that gets no response cannot know whether the card was charged, and a retry may charge it twice. The client
 * therefore generates a key for each payment and sends it with every attempt. The server stores the keys and answers a
 * known key with the original response, without charging again.
 *
 * Guarantees: a payment with a key takes effect at most once despite lost and duplicated messages, and despite server
 * crashes if keys are `durable`. An acknowledged charge is never lost.
 *
 * The charge and its key are written as *one* record. With two records, a crash between them would leave a charge
 * without a key, or a key without a charge. A key that is reused for a different payment is rejected. A retry that
 * arrives during the first write waits for that write. Keys expire after `keepFor`, so a later retry pays twice. After
 * a failed sync, the server rejects all requests until a restart reloads the state from disk (see sync-or-stop.ts).
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineModel,
  oneOf,
  parseDuration,
  reject,
  type OptionFields,
  type Actor,
  type Context,
  type DiskView,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface PaymentsOptions {
  /**
   * How idempotency keys are handled: ignored, kept in memory and lost in a crash, or stored durably.
   * @defaultValue `'durable'`
   */
  readonly keys?: 'ignored' | 'in-memory' | 'durable';
  /**
   * How long idempotency keys are kept, measured on the server's wall clock.
   * @defaultValue `'24h'`
   */
  readonly keepFor?: Duration;
  /**
   * The CPU time per charge.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'payments'`
   */
  readonly role?: string;
}

const PAYMENTS_OPTIONS: OptionFields<PaymentsOptions> = {
  keys: true,
  keepFor: true,
  serviceTime: true,
  role: true,
};

export interface Payment {
  /** The order that is being paid for. */
  readonly order: string;
  /** The amount, as a positive integer. */
  readonly amount: number;
  /** The idempotency key, which is the same for all attempts of one payment. */
  readonly key?: string;
}

export interface Receipt {
  readonly charge: string;
}

/**
 * The messages of the payment API. A generic `ask` request other than a read charges an amount of 1 with the request's
 * idempotency key.
 */
export interface PaymentsProtocol extends ComponentProtocol {
  charge(payment: Payment): Receipt;
}

interface KnownKey {
  readonly order: string;
  readonly amount: number;
  readonly charge: string;
  readonly at: Micros;
}

export interface PaymentsState {
  /** The number of times that each order has been charged. */
  charged: Map<string, number>;
  charges: number;
  /** The stored idempotency keys, oldest first. */
  keys: Map<string, KnownKey>;
  /** True after a failed sync. All requests are rejected until a restart. */
  stopped: boolean;
}

/** The log record of a charge. It includes the idempotency key if keys are durable. */
interface ChargeRecord {
  readonly order: string;
  readonly amount: number;
  readonly charge: string;
  readonly at: Micros;
  readonly key?: string;
}

interface Settings {
  readonly keys: NonNullable<PaymentsOptions['keys']>;
  readonly keepFor: Micros;
  readonly service: Sampler | undefined;
}

const LOG = 'charges';

/**
 * Creates a payment service that uses an idempotency key to charge each payment at most once, however often the client
 * retries. Counters: `charged`, `repeated`.
 * @throws ConfigError if an option is invalid.
 */
export function payments(options: PaymentsOptions = {}): Actor<PaymentsState, PaymentsProtocol> {
  checkOptions(options, PAYMENTS_OPTIONS, 'payments');
  const { keys = 'durable' } = options;
  oneOf(keys, ['ignored', 'in-memory', 'durable'], 'payments.keys');
  const keepFor = parseDuration(options.keepFor ?? '24h', 'payments.keepFor');
  const service = options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'payments.serviceTime');

  const settings: Settings = { keys, keepFor, service };

  return defineModel<PaymentsState, PaymentsProtocol>({
    role: options.role ?? 'payments',
    init: () => ({ charged: new Map(), charges: 0, keys: new Map(), stopped: false }),
    recover: (disk) => recovered(disk),
    start(_state, ctx) {
      // Truncate a torn record, which would otherwise hide everything appended after it.
      if (ctx.disk.damage().length > 0) ctx.disk.truncate(LOG, ctx.disk.log(LOG).length);
    },
    flows: { charge: (payment, ctx) => pay(payment, settings, ctx) },
    optionalFlows: {
      *ask({ op, operation, key }: ComponentRequest, ctx): Flow<ComponentResponse> {
        if (op === 'read') return { by: ctx.self.id };
        const order = operation ?? key ?? '';
        yield* pay({ order, amount: 1, ...(operation === undefined ? {} : { key: operation }) }, settings, ctx);
        return { by: ctx.self.id };
      },
    },
  });
}

function* pay(payment: Payment, { keys, keepFor, service }: Settings, ctx: Context<PaymentsState>): Flow<Receipt> {
  if (!Number.isInteger(payment.amount) || payment.amount <= 0)
    throw reject('bad-amount', `the amount must be a positive integer, got ${payment.amount}`);
  if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
  const receipt = ctx.update((state) => charge(state, payment, keys, keepFor, ctx));
  yield* syncOrStop(ctx, (state) => void (state.stopped = true));
  return receipt;
}

function charge(
  state: PaymentsState,
  { order, amount, key }: Payment,
  keys: 'ignored' | 'in-memory' | 'durable',
  keepFor: Micros,
  ctx: Context<PaymentsState>,
): Receipt {
  if (state.stopped) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
  const at = ctx.clock.wall;
  const looked = keys === 'ignored' ? undefined : key;
  if (looked !== undefined) {
    forget(state, at - keepFor);
    const known = state.keys.get(looked);
    if (known !== undefined) {
      if (known.order !== order || known.amount !== amount)
        throw reject('key-reused', `${looked} was used for another payment`);
      ctx.count('repeated');
      ctx.narrator?.say(`recognises the idempotency key of ${order}, and does not charge it again`);
      return { charge: known.charge };
    }
  }
  const record: ChargeRecord = {
    order,
    amount,
    charge: `ch-${state.charges + 1}`,
    at,
    ...(keys === 'durable' && looked !== undefined ? { key: looked } : {}),
  };
  ctx.disk.append(LOG, record);
  ctx.narrator?.say(`charges ${order}${state.charged.has(order) ? ' again' : ''}${ctx.narrator.forSender}`);
  note(state, record, looked);
  ctx.count('charged');
  return { charge: record.charge };
}

function note(state: PaymentsState, { order, amount, charge, at }: ChargeRecord, key: string | undefined): void {
  state.charges++;
  state.charged.set(order, (state.charged.get(order) ?? 0) + 1);
  if (key !== undefined) state.keys.set(key, { order, amount, charge, at });
}

function forget(state: PaymentsState, before: Micros): void {
  for (const [key, { at }] of state.keys) {
    if (at >= before) break;
    state.keys.delete(key);
  }
}

function recovered(disk: DiskView): PaymentsState {
  const state: PaymentsState = { charged: new Map(), charges: 0, keys: new Map(), stopped: false };
  for (const record of disk.log<ChargeRecord>(LOG)) note(state, copyOf(record), record.key);
  return state;
}
