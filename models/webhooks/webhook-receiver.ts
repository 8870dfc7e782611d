/**
 * A webhook endpoint.
 *
 * With `stores: 'before-answering'`, an event is durable before it is acknowledged, so it is never lost, and duplicates
 * are detected by id. With `after-answering`, the endpoint acknowledges first and processes later, as many do to
 * respond quickly. A crash in between loses the event, because the sender will not retry it.
 */
import {
  checkOptions,
  compile,
  constant,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  reject,
  s,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';
import type { WebhookCall, WebhookProtocol } from './webhook-protocol.ts';

export interface WebhookReceiverOptions {
  /**
   * Whether an event is stored before or after it is acknowledged. Storing it afterwards can lose it in a crash.
   * @defaultValue `'before-answering'`
   */
  readonly stores?: 'before-answering' | 'after-answering';
  /**
   * Whether to deduplicate events by id.
   * @defaultValue `true`
   */
  readonly idempotent?: boolean;
  /**
   * The CPU time to process one event.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The maximum age of a request's signature. Older requests are rejected. Must be positive.
   * @defaultValue `'5m'`
   */
  readonly tolerance?: Duration;
}

const OPTIONS: OptionFields<WebhookReceiverOptions> = {
  stores: true,
  idempotent: true,
  serviceTime: true,
  tolerance: true,
};

export interface WebhookReceiverState {
  /** The ids of the events that took effect, in order. A repeated id is a duplicate effect. */
  effects: string[];
  known: Set<string>;
  /** Ids of the events that were acknowledged but not stored yet. Absent while there are none. */
  unstored?: string[];
  broken: boolean;
}

type ReceiverContext = Context<WebhookReceiverState>;

const JOURNAL = new Journal<WebhookReceiverState, string>(
  'effects',
  () => ({ effects: [], known: new Set(), broken: false }),
  ({ effects, known }, id) => {
    effects.push(id);
    known.add(id);
  },
);

/**
 * Creates a webhook endpoint that uses each event's id as an idempotency key and rejects expired signatures.
 *
 * Counters: `effects`, `repeats`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function webhookReceiver(options: WebhookReceiverOptions = {}): Actor<WebhookReceiverState, WebhookProtocol> {
  checkOptions(options, OPTIONS, 'webhookReceiver');
  const receiver = new Receiver(options);
  return defineModel<WebhookReceiverState, WebhookProtocol>({
    role: 'endpoint',
    vocabulary: { messages: { deliver: 'webhook[ {id}]' } },
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    flows: { deliver: (call, ctx) => receiver.take(call, ctx) },
    optionalFlows: {
      *ask({ op, operation }, ctx) {
        if (op !== 'read')
          yield* receiver.take({ id: operation ?? newIdempotencyKey(ctx), signedAt: ctx.clock.wall }, ctx);
        return { by: ctx.self.id };
      },
    },
  });
}

/** The behaviour of an endpoint. It holds only options, no state. */
class Receiver {
  private readonly answersFirst: boolean;
  private readonly idempotent: boolean;
  private readonly serviceTime: Sampler;
  private readonly tolerance: Micros;

  constructor({ stores = 'before-answering', idempotent = true, serviceTime, tolerance }: WebhookReceiverOptions) {
    this.answersFirst =
      oneOf(stores, ['before-answering', 'after-answering'], 'webhookReceiver.stores') === 'after-answering';
    this.idempotent = idempotent;
    this.serviceTime = compile(serviceTime ?? constant(ms(1)), 'webhookReceiver.serviceTime');
    this.tolerance = parsePeriod(tolerance ?? s(300), 'webhookReceiver.tolerance');
  }

  *take({ id, signedAt }: Pick<WebhookCall, 'id' | 'signedAt'>, ctx: ReceiverContext): Flow {
    if (ctx.clock.wall - signedAt > this.tolerance) throw reject('too-old', id);
    if (this.answersFirst) ctx.spawn(this.applyLater(id, ctx));
    else yield* this.apply(id, ctx);
  }

  private *applyLater(id: string, ctx: ReceiverContext): Flow {
    ctx.update((state) => void (state.unstored ??= []).push(id));
    ctx.narrator?.say(`acknowledges ${id} before it has stored it`);
    try {
      yield* this.apply(id, ctx);
    } finally {
      ctx.update((state) => {
        state.unstored?.splice(state.unstored.indexOf(id), 1);
        if (state.unstored?.length === 0) delete state.unstored;
      });
    }
  }

  private *apply(id: string, ctx: ReceiverContext): Flow {
    yield* ctx.work(this.serviceTime.sample(ctx.random));
    yield* JOURNAL.perform(ctx, ({ known }) => {
      const isKnown = this.idempotent && known.has(id);
      ctx.count(isKnown ? 'repeats' : 'effects');
      ctx.narrator?.say(isKnown ? `ignores a duplicate of ${id}` : `applies ${id}${known.has(id) ? ' again' : ''}`);
      return isKnown ? undefined : id;
    });
  }
}
