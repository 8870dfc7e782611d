/**
 * Tells an endpoint of others what has happened: accepts an event (202 Accepted), and calls until somebody answers.
 *
 * An accepted event is on disk, and is delivered at least once unless it is given up after the attempts of `retry`. They are spread by a back-off, so that an endpoint
 * that is away for long is not asked for ever at the same pace. With `ordered` the next event of a key waits for the one before it.
 *
 * Any part can be told, by `ask`, in the place of an endpoint. One with several addresses is called at the next one after a failure.
 *
 * After `offAfter` failures in a row the endpoint is switched off, and one call every `lookAgain` finds out whether it is back: nothing is given up meanwhile.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineActor,
  equalJitter,
  ms,
  parsePeriod,
  s,
  wholeNumber,
} from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields, RetryPolicy } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { Journal } from '../storage/journal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import type { WebhookProtocol } from './webhook-protocol.ts';

export interface WebhookSenderOptions {
  /** Its node, or one for each of its addresses. */
  readonly endpoint: NodeRef<WebhookProtocol> | readonly NodeRef<WebhookProtocol>[];
  /** Tells events by `ask`, which every part understands. Default false. */
  readonly asks?: boolean;
  /** When an event is tried again, and when given up. Default 16 attempts in about nine hours: `equalJitter` from 1 s to 1 h. */
  readonly retry?: RetryPolicy;
  /** How long the endpoint may take, above 0. Default 5 s. */
  readonly deadline?: Duration;
  /** Events of one key arrive in their order. Default false. */
  readonly ordered?: boolean;
  /** Failures in a row after which the endpoint is switched off, at least 1; Infinity: never. Default Infinity. */
  readonly offAfter?: number;
  /** How often one that is switched off is tried, above 0. Default 1 minute. */
  readonly lookAgain?: Duration;
}

const OPTIONS: OptionFields<WebhookSenderOptions> = {
  endpoint: 'the node of a webhook receiver, or a list of nodes',
  asks: true,
  retry: true,
  deadline: true,
  ordered: true,
  offAfter: true,
  lookAgain: true,
};

interface PendingEvent {
  readonly id: string;
  readonly key: string;
  readonly body: unknown;
  /** Calls that have failed in this life, and the pause after the last one. */
  failed: number;
  pause: Micros;
  /** No call before, on the monotonic clock. */
  due: Micros;
}

export interface WebhookSenderState {
  /** Accepted and not delivered, in their order. */
  pending: Map<string, PendingEvent>;
  /** Names of all that were ever accepted: a request that comes again adds nothing. */
  accepted: Set<string>;
  /** Names of events that it will not try again. */
  givenUp: string[];
  /** Calls that have failed since the last one that went well. */
  failures: number;
  /** Place of the address that is called, among several; absent before the first failure. */
  address?: number;
  broken: boolean;
}

type LogRecord =
  | { readonly kind: 'accepted'; readonly id: string; readonly key: string; readonly body: unknown }
  | { readonly kind: 'delivered' | 'given-up'; readonly id: string };

type SenderContext = Context<WebhookSenderState>;

/** Calls under way at the same time. */
const AT_ONCE = 8;

/** Counters: delivered, failures, given-up. Throws ConfigError. */
export function webhookSender(options: WebhookSenderOptions): Actor<WebhookSenderState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'webhookSender');
  const sender = new Sender(options);
  return defineActor<WebhookSenderState, ComponentProtocol>({
    role: 'sender',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(_state, ctx) {
      ctx.spawn(sender.works(ctx));
    },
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

/** Holds options only. */
class Sender {
  private readonly addresses: readonly NodeRef<WebhookProtocol>[];
  private readonly asks: boolean;
  private readonly retry: RetryPolicy;
  private readonly deadline: Micros;
  private readonly ordered: boolean;
  private readonly offAfter: number;
  private readonly lookAgain: Micros;

  constructor(options: WebhookSenderOptions) {
    const { endpoint, ordered = false, offAfter = Infinity } = options;
    this.addresses = Array.isArray(endpoint) ? endpoint : [endpoint as NodeRef<WebhookProtocol>];
    if (this.addresses.length === 0) throw new ConfigError('webhookSender.endpoint', endpoint, 'at least one node');
    this.asks = options.asks ?? false;
    this.retry = options.retry ?? equalJitter({ attempts: 16, base: s(1), cap: s(3_600) });
    this.offAfter = offAfter === Infinity ? offAfter : wholeNumber(offAfter, 'webhookSender.offAfter');
    this.deadline = parsePeriod(options.deadline ?? s(5), 'webhookSender.deadline');
    this.lookAgain = parsePeriod(options.lookAgain ?? s(60), 'webhookSender.lookAgain');
    this.ordered = ordered;
  }

  readonly isOff = (failures: number): boolean => failures >= this.offAfter;

  *accept(asked: ComponentRequest, ctx: SenderContext): Flow<ComponentResponse> {
    const { op, operation = ownName(ctx), value } = asked;
    const { key = operation } = asked;
    if (op === 'read') return { by: ctx.self.id };
    yield* JOURNAL.perform(ctx, ({ accepted }) =>
      accepted.has(operation) ? undefined : { kind: 'accepted', id: operation, key, body: value ?? operation },
    );
    ctx.signal('accepted');
    return { by: ctx.self.id };
  }

  *works(ctx: SenderContext): Flow {
    const underWay = new Set<string>();
    while (!ctx.state.broken) {
      const [next] = this.ready(ctx.state, underWay, ctx.clock.monotonic);
      if (next !== undefined && underWay.size < AT_ONCE) {
        underWay.add(next.id);
        ctx.spawn(this.call(next.id, underWay, ctx));
        continue;
      }
      yield* signalWithin('accepted', ms(50), ctx);
    }
  }

  /** Events that can be sent now. In order: none while an earlier one of its key is pending. */
  private ready({ pending, failures }: WebhookSenderState, underWay: ReadonlySet<string>, now: Micros): PendingEvent[] {
    const found: PendingEvent[] = [];
    const isOff = this.isOff(failures);
    if (isOff && underWay.size > 0) return found;
    const held = new Set<string>();
    for (const event of pending.values()) {
      // What has come since it was switched off has no instant of its own: it goes after the one that finds out.
      const isDue = event.due <= now && !(isOff && event.due === 0);
      const isFree = !underWay.has(event.id) && isDue && !(this.ordered && held.has(event.key));
      held.add(event.key);
      if (!isFree) continue;
      found.push(event);
      break;
    }
    return found;
  }

  private *call(id: string, underWay: Set<string>, ctx: SenderContext): Flow {
    const { key, body } = ctx.state.pending.get(id) as PendingEvent;
    const address = ctx.state.address ?? 0;
    const endpoint = this.addresses[address] as NodeRef<WebhookProtocol>;
    const { deadline } = this;
    try {
      if (this.asks) {
        yield* ctx.call(endpoint, 'ask', { op: 'do', key, operation: id, value: body as string }, { deadline });
      } else yield* ctx.call(endpoint, 'deliver', { id, key, body, signedAt: ctx.clock.wall }, { deadline });
      ctx.count('delivered');
      ctx.update((state) => {
        if (state.broken) return;
        // It is back: whoever waited for that goes now.
        if (this.isOff(state.failures)) for (const other of state.pending.values()) other.due = 0;
        state.failures = 0;
        JOURNAL.write(state, ctx, { kind: 'delivered', id });
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      ctx.update((state) => {
        // Others that failed there may have gone on already.
        if (this.addresses.length > 1 && (state.address ?? 0) === address)
          state.address = (address + 1) % this.addresses.length;
        if (!state.broken) this.failed(state, id, ctx);
      });
    }
    underWay.delete(id);
    yield* JOURNAL.sync(ctx);
    ctx.signal('accepted');
  }

  private failed(state: WebhookSenderState, id: string, ctx: SenderContext): void {
    const event = state.pending.get(id) as PendingEvent;
    state.failures++;
    if (this.isOff(state.failures)) {
      event.due = ctx.clock.monotonic + this.lookAgain;
      // One call finds out; the others wait for what comes of it.
      for (const other of state.pending.values()) other.due = Math.max(other.due, event.due);
      return;
    }
    event.failed++;
    const giveUp = (): void => JOURNAL.write(state, ctx, { kind: 'given-up', id });
    if (event.failed >= this.retry.attempts && unlessDiskFull(giveUp)) {
      ctx.count('given-up');
      return;
    }
    event.pause = this.retry.delay(event.failed, event.pause, ctx.random);
    event.due = ctx.clock.monotonic + event.pause;
  }
}
