/**
 * Whoever takes things to people: a carrier with parcels, a provider of mail. It sends each thing once, by its name, however often it is asked to; what was answered
 * is on its way whatever happens. Asked as any other part (`ask`), it sends something under the operation's name.
 */
import { checkOptions, compile, constant, defineActor, ms } from '../../sim/index.ts';
import type { Actor, Context, Distribution, Flow, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal } from '../storage/journal.ts';

export interface CourierOptions {
  /** What taking one thing takes of the CPU. Default constant 1 ms. */
  readonly service?: Distribution;
  /** Default `courier`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<CourierOptions> = { service: true, role: true };

export interface Sending {
  /** The same for all attempts. */
  readonly id: string;
  /** For whom, or what it belongs to: an order. */
  readonly of: string;
}

export interface CourierProtocol extends ComponentProtocol {
  send(request: Sending): void;
}

export interface CourierState {
  sent: Map<string, Sending>;
  broken: boolean;
}

const JOURNAL = new Journal<CourierState, Sending>(
  'sendings',
  () => ({ sent: new Map(), broken: false }),
  ({ sent }, sending) => void sent.set(sending.id, sending),
);

/** The actor. Counter: sent. Throws ConfigError. */
export function courier(options: CourierOptions = {}): Actor<CourierState, CourierProtocol> {
  checkOptions(options, OPTIONS, 'courier');
  const service = compile(options.service ?? constant(ms(1)), 'courier.service');
  function* send({ id, of }: Sending, ctx: Context<CourierState>): Flow {
    yield* ctx.work(service.sample(ctx.random));
    yield* JOURNAL.perform(ctx, ({ sent }) => {
      if (sent.has(id)) return undefined;
      ctx.count('sent');
      return { id, of };
    });
  }
  return defineActor<CourierState, CourierProtocol>({
    role: options.role ?? 'courier',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    flows: { send },
    doors: {
      *ask({ op, operation, key }, ctx) {
        const id = operation ?? ownName(ctx);
        if (op !== 'read') yield* send({ id, of: key ?? id }, ctx);
        return { by: ctx.self.id };
      },
    },
  });
}
