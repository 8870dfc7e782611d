/**
 * An endpoint that others call when something has happened.
 *
 * `stores: 'before-answering'` has the event on disk when it answers: what was answered is never lost, and what comes again is known by its id.
 * `after-answering` answers at once and works on it later, as many do to be quick: a crash in between loses what the sender will not send again.
 */
import { checkOptions, compile, constant, defineActor, ms, oneOf, parsePeriod, reject, s } from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, Micros, OptionFields, Sampler } from '../../sim/index.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal } from '../storage/journal.ts';
import type { WebhookCall, WebhookProtocol } from './webhook-protocol.ts';

export interface WebhookReceiverOptions {
  /** Default `before-answering`. */
  readonly stores?: 'before-answering' | 'after-answering';
  /** Has no second effect for an id that it knows. Default true. */
  readonly idempotent?: boolean;
  /** What an event takes of the CPU. Default constant 1 ms. */
  readonly service?: Distribution;
  /** Calls that were signed longer ago are refused, above 0. Default 5 minutes. */
  readonly tolerance?: Duration;
}

const OPTIONS: OptionFields<WebhookReceiverOptions> = {
  stores: true,
  idempotent: true,
  service: true,
  tolerance: true,
};

export interface WebhookReceiverState {
  /** Ids of the events that have had an effect, in their order; an id twice is an effect twice. */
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

/** Counters: effects, repeats. Throws ConfigError. */
export function webhookReceiver(options: WebhookReceiverOptions = {}): Actor<WebhookReceiverState, WebhookProtocol> {
  checkOptions(options, OPTIONS, 'webhookReceiver');
  const receiver = new Receiver(options);
  return defineActor<WebhookReceiverState, WebhookProtocol>({
    role: 'endpoint',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    flows: { deliver: (call, ctx) => receiver.take(call, ctx) },
    doors: {
      *ask({ op, operation }, ctx) {
        if (op !== 'read') yield* receiver.take({ id: operation ?? ownName(ctx), signedAt: ctx.clock.wall }, ctx);
        return { by: ctx.self.id };
      },
    },
  });
}

/** Holds options only. */
class Receiver {
  private readonly answersFirst: boolean;
  private readonly idempotent: boolean;
  private readonly service: Sampler;
  private readonly tolerance: Micros;

  constructor({ stores = 'before-answering', idempotent = true, service, tolerance }: WebhookReceiverOptions) {
    this.answersFirst =
      oneOf(stores, ['before-answering', 'after-answering'], 'webhookReceiver.stores') === 'after-answering';
    this.idempotent = idempotent;
    this.service = compile(service ?? constant(ms(1)), 'webhookReceiver.service');
    this.tolerance = parsePeriod(tolerance ?? s(300), 'webhookReceiver.tolerance');
  }

  *take({ id, signedAt }: Pick<WebhookCall, 'id' | 'signedAt'>, ctx: ReceiverContext): Flow {
    if (ctx.clock.wall - signedAt > this.tolerance) throw reject('too-old', id);
    if (this.answersFirst) ctx.spawn(this.applyLater(id, ctx));
    else yield* this.apply(id, ctx);
  }

  private *applyLater(id: string, ctx: ReceiverContext): Flow {
    ctx.update((state) => void (state.unstored ??= []).push(id));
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
    yield* ctx.work(this.service.sample(ctx.random));
    yield* JOURNAL.perform(ctx, ({ known }) => {
      const isKnown = this.idempotent && known.has(id);
      ctx.count(isKnown ? 'repeats' : 'effects');
      return isKnown ? undefined : id;
    });
  }
}
