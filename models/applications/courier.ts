/**
 * A delivery service, such as a parcel carrier or an email provider. It deduplicates shipments by id, and an
 * acknowledged shipment survives any crash. A generic `ask` request sends a shipment whose id is the request's
 * idempotency key.
 */
import { checkOptions, compile, constant, defineModel, ms } from '../../sim/internal.ts';
import type { Actor, Context, Distribution, Flow, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';

export interface CourierOptions {
  /**
   * The CPU time to accept one shipment.
   * @defaultValue A constant 1 ms.
   */
  readonly serviceTime?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'courier'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<CourierOptions> = { serviceTime: true, role: true };

export interface Shipment {
  /** The idempotency key, which is the same for all attempts. */
  readonly id: string;
  /** The recipient, or the order that the shipment belongs to. */
  readonly of: string;
}

export interface CourierProtocol extends ComponentProtocol {
  send(request: Shipment): void;
}

export interface CourierState {
  sent: Map<string, Shipment>;
  broken: boolean;
}

const JOURNAL = new Journal<CourierState, Shipment>(
  'sendings',
  () => ({ sent: new Map(), broken: false }),
  ({ sent }, sending) => void sent.set(sending.id, sending),
);

/**
 * Creates a delivery service (parcels or email) that sends each shipment exactly once, however often it is requested.
 * Counter: `sent`.
 * @throws ConfigError if an option is invalid.
 */
export function courier(options: CourierOptions = {}): Actor<CourierState, CourierProtocol> {
  checkOptions(options, OPTIONS, 'courier');
  const service = compile(options.serviceTime ?? constant(ms(1)), 'courier.serviceTime');
  function* send({ id, of }: Shipment, ctx: Context<CourierState>): Flow {
    yield* ctx.work(service.sample(ctx.random));
    yield* JOURNAL.perform(ctx, ({ sent }) => {
      if (sent.has(id)) return undefined;
      ctx.count('sent');
      ctx.narrator?.say(`sends shipment ${sentKeyOf(id)}${of === id ? '' : ` of ${of}`}`);
      return { id, of };
    });
  }
  return defineModel<CourierState, CourierProtocol>({
    role: options.role ?? 'courier',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    flows: { send },
    optionalFlows: {
      *ask({ op, operation, key }, ctx) {
        const id = operation ?? newIdempotencyKey(ctx);
        if (op !== 'read') yield* send({ id, of: key ?? id }, ctx);
        return { by: ctx.self.id };
      },
    },
  });
}
