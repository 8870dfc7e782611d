/**
 * A webhook sender. It accepts an event (202 Accepted), and calls a third party's endpoint until that responds.
 *
 * An accepted event is durable, and is delivered at least once unless the attempts of `retry` run out. Retries use
 * backoff, so that an endpoint with a long outage is called less and less often. With `ordered`, an event waits for the
 * previous event with the same key.
 *
 * With `useAsk`, any component can be the endpoint. If the endpoint has several addresses, the sender moves to the next
 * one after a failure.
 *
 * After `disableAfter` consecutive failures, the endpoint is disabled. The sender then probes it with one call every
 * `probeEvery`, and drops no events in the meantime.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineModel,
  equalJitter,
  ms,
  parsePeriod,
  s,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RetryPolicy,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { Journal } from '../storage/journal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { SendOrder } from './send-order.ts';
import type { WebhookProtocol } from './webhook-protocol.ts';

export interface WebhookSenderOptions {
  /** The endpoint's node, or one node for each of its addresses. */
  readonly endpoint: NodeRef<WebhookProtocol> | readonly NodeRef<WebhookProtocol>[];
  /**
   * Whether to deliver events as generic `ask` requests, which every component accepts.
   * @defaultValue `false`
   */
  readonly useAsk?: boolean;
  /**
   * The retry policy, which sets the backoff and the number of attempts.
   * @defaultValue 16 attempts over about nine hours: `equalJitter` from 1 s to 1 h.
   */
  readonly retry?: RetryPolicy;
  /**
   * The timeout for a call to the endpoint. Must be positive.
   * @defaultValue `'5s'`
   */
  readonly timeout?: Duration;
  /**
   * Whether the events of one key are delivered in order.
   * @defaultValue `false`
   */
  readonly ordered?: boolean;
  /**
   * The number of consecutive failures after which the endpoint is disabled. At least 1.
   * @defaultValue `Infinity`
   */
  readonly disableAfter?: number;
  /**
   * The interval between probes of a disabled endpoint. Must be positive.
   * @defaultValue `'1m'`
   */
  readonly probeEvery?: Duration;
}

const OPTIONS: OptionFields<WebhookSenderOptions> = {
  endpoint: 'a webhookReceiver node or a list of nodes',
  useAsk: true,
  retry: true,
  timeout: true,
  ordered: true,
  disableAfter: true,
  probeEvery: true,
};

interface PendingEvent {
  readonly id: string;
  readonly key: string;
  readonly body: unknown;
  /** The number of failed calls since the last start. `pause` is the backoff after the last one. */
  failed: number;
  pause: Micros;
  /** The earliest time of the next call, on the monotonic clock. */
  due: Micros;
}

export interface WebhookSenderState {
  /** The events that are accepted but not delivered, in order. */
  pending: Map<string, PendingEvent>;
  /** The ids of all accepted events, for deduplicating requests. */
  accepted: Set<string>;
  /** The ids of the events whose attempts ran out. */
  givenUp: string[];
  /** The number of consecutive failed calls. */
  failures: number;
  /** The index of the address in use. Absent before the first failure. */
  address?: number;
  broken: boolean;
}

type LogRecord =
  | { readonly kind: 'accepted'; readonly id: string; readonly key: string; readonly body: unknown }
  | { readonly kind: 'delivered' | 'given-up'; readonly id: string };

type SenderContext = Context<WebhookSenderState>;

/** The maximum number of concurrent calls. */
const AT_ONCE = 8;

/**
 * Creates a webhook sender that stores events durably and delivers them at least once, with retries and exponential
 * backoff.
 *
 * Counters: `delivered`, `failures`, `given-up`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function webhookSender(options: WebhookSenderOptions): Actor<WebhookSenderState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'webhookSender');
  const sender = new Sender(options);
  return defineModel<WebhookSenderState, ComponentProtocol>({
    role: 'sender',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start: (state, ctx) => sender.start(state, ctx),
    flows: { ask: (asked, ctx) => sender.accept(asked, ctx) },
    phase: ({ failures }) => (sender.isOff(failures) ? 'endpoint off' : 'sending'),
  });
}

const nothingPending = (): WebhookSenderState => ({
  pending: new Map(),
  accepted: new Set(),
  givenUp: [],
  failures: 0,
  broken: false,
});

function note(state: WebhookSenderState, record: LogRecord): void {
  const { id } = record;
  if (record.kind === 'accepted') {
    const { key, body } = record;
    state.accepted.add(id);
    state.pending.set(id, { id, key, body, failed: 0, pause: 0, due: 0 });
    return;
  }
  state.pending.delete(id);
  if (record.kind === 'given-up') state.givenUp.push(id);
}

const JOURNAL = new Journal<WebhookSenderState, LogRecord>('events', nothingPending, note);

/** The behaviour of a sender. It holds options and an index for each node, but no state. */
class Sender {
  private readonly orders = new WeakMap<NodeRef, SendOrder>();
  private readonly addresses: readonly NodeRef<WebhookProtocol>[];
  private readonly useAsk: boolean;
  private readonly retry: RetryPolicy;
  private readonly timeout: Micros;
  private readonly ordered: boolean;
  private readonly disableAfter: number;
  private readonly probeEvery: Micros;

  constructor(options: WebhookSenderOptions) {
    const { endpoint, ordered = false, disableAfter = Infinity } = options;
    this.addresses = Array.isArray(endpoint) ? endpoint : [endpoint as NodeRef<WebhookProtocol>];
    if (this.addresses.length === 0) throw new ConfigError('webhookSender.endpoint', endpoint, 'at least one node');
    this.useAsk = options.useAsk ?? false;
    this.retry = options.retry ?? equalJitter({ attempts: 16, base: s(1), cap: s(3_600) });
    this.disableAfter =
      disableAfter === Infinity ? disableAfter : wholeNumber(disableAfter, 'webhookSender.disableAfter');
    this.timeout = parsePeriod(options.timeout ?? s(5), 'webhookSender.timeout');
    this.probeEvery = parsePeriod(options.probeEvery ?? s(60), 'webhookSender.probeEvery');
    this.ordered = ordered;
  }

  readonly isOff = (failures: number): boolean => failures >= this.disableAfter;

  *accept(asked: ComponentRequest, ctx: SenderContext): Flow<ComponentResponse> {
    const { op, operation = newIdempotencyKey(ctx), value } = asked;
    const { key = operation } = asked;
    if (op === 'read') return { by: ctx.self.id };
    yield* JOURNAL.perform(ctx, ({ accepted }) => {
      if (accepted.has(operation)) return undefined;
      this.orders.get(ctx.self)?.accept(operation);
      return { kind: 'accepted', id: operation, key, body: value ?? operation };
    });
    ctx.announceMessage('stored', operation);
    ctx.signal('accepted');
    return { by: ctx.self.id };
  }

  start({ pending }: WebhookSenderState, ctx: SenderContext): void {
    const order = new SendOrder(pending, this.ordered);
    this.orders.set(ctx.self, order);
    ctx.spawn(this.works(order, ctx));
  }

  private *works(order: SendOrder, ctx: SenderContext): Flow {
    while (!ctx.state.broken) {
      const id = this.next(ctx.state, order, ctx.clock.monotonic);
      if (id !== undefined) {
        ctx.resource('concurrency', AT_ONCE).setBusy(order.underWay.size);
        ctx.announceMessage('taken', id);
        ctx.spawn(this.call(id, order, ctx));
        continue;
      }
      yield* signalWithin('accepted', ms(50), ctx);
    }
  }

  /** Takes the next event that can be sent, if any. */
  private next({ pending, failures }: WebhookSenderState, order: SendOrder, now: Micros): string | undefined {
    const isOff = this.isOff(failures);
    if (order.underWay.size >= (isOff ? 1 : AT_ONCE)) return undefined;
    // Events accepted while the endpoint is disabled have no due time, and wait for a successful probe.
    return order.take(pending, now, (due) => !isOff || due !== 0);
  }

  private *call(id: string, order: SendOrder, ctx: SenderContext): Flow {
    const { key, body } = ctx.state.pending.get(id) as PendingEvent;
    const address = ctx.state.address ?? 0;
    const endpoint = this.addresses[address] as NodeRef<WebhookProtocol>;
    const { timeout } = this;
    try {
      if (this.useAsk) {
        yield* ctx.call(endpoint, 'ask', { op: 'do', key, operation: id, value: body as string }, { timeout });
      } else yield* ctx.call(endpoint, 'deliver', { id, key, body, signedAt: ctx.clock.wall }, { timeout });
      ctx.count('delivered');
      ctx.announceMessage('finished', id);
      ctx.narrator?.say(`has delivered ${id} to ${endpoint.id}`);
      ctx.update((state) => {
        if (state.broken) return;
        // The endpoint has recovered, so all waiting events are due.
        if (this.isOff(state.failures)) {
          for (const other of state.pending.values()) other.due = 0;
          order.reschedule(state.pending);
        }
        state.failures = 0;
        JOURNAL.write(state, ctx, { kind: 'delivered', id });
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      ctx.update((state) => {
        // A concurrent failure may already have moved to the next address.
        if (this.addresses.length > 1 && (state.address ?? 0) === address)
          state.address = (address + 1) % this.addresses.length;
        if (!state.broken) this.failed(state, id, ctx);
        if (this.isOff(state.failures)) order.reschedule(state.pending);
      });
    }
    order.ended(id, ctx.state.pending);
    ctx.resource('concurrency', AT_ONCE).setBusy(order.underWay.size);
    yield* JOURNAL.sync(ctx);
    ctx.signal('accepted');
  }

  private failed(state: WebhookSenderState, id: string, ctx: SenderContext): void {
    const event = state.pending.get(id) as PendingEvent;
    state.failures++;
    if (this.isOff(state.failures)) {
      event.due = ctx.clock.monotonic + this.probeEvery;
      // One call probes the endpoint, and the other events wait for its result.
      for (const other of state.pending.values()) other.due = Math.max(other.due, event.due);
      return;
    }
    event.failed++;
    const giveUp = (): void => JOURNAL.write(state, ctx, { kind: 'given-up', id });
    if (event.failed >= this.retry.attempts && unlessDiskFull(giveUp)) {
      ctx.count('given-up');
      ctx.announceMessage('dropped', id);
      ctx.narrator?.say(`gives up on ${id} after attempt ${event.failed}`);
      return;
    }
    event.pause = this.retry.delay(event.failed, event.pause, ctx.random);
    event.due = ctx.clock.monotonic + event.pause;
    ctx.narrator?.say(`schedules attempt ${event.failed + 1} of ${id}`);
  }
}
