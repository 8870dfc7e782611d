/**
 * Customers make payments and retry when they get no response. Variants differ in whether the server can tell a retry
 * from a new payment.
 */
import { fullJitter, ms, s, exactlyOnce, type Check, type NemesisLimits, type NodeRef } from '../../sim/index.ts';
import { client, openLoop, payments } from '../../models/index.ts';
import type { PaymentsOptions, PaymentsProtocol, PaymentsState } from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface PaymentService {
  readonly customers: readonly NodeRef[];
  readonly server: NodeRef<PaymentsProtocol>;
}

export interface PaymentServiceOptions extends BuildContext {
  /** The number of payments per second. */
  readonly rate: number;
  readonly keys: NonNullable<PaymentsOptions['keys']>;
}

const CUSTOMERS = 3;

export function paymentService({ world, duration, rate, keys }: PaymentServiceOptions): PaymentService {
  const server = world.node('payments', { actor: payments({ keys }) });
  const actor = client<PaymentsProtocol>({
    target: server,
    workload: openLoop({ rate: rate / CUSTOMERS, until: duration - s(2) }),
    operation(ctx, n) {
      const order = `${ctx.self.id}/${n}`;
      return { message: 'charge', payload: { order, amount: 100, key: order }, key: order };
    },
    timeout: ms(100),
    retry: fullJitter({ attempts: 6, base: ms(50), cap: ms(500) }),
  });
  const customers = world.refs<Record<never, never>>('c', CUSTOMERS);
  for (const ref of customers) world.node(ref, { actor });
  return { customers, server };
}

export const CHARGED_ONCE = 'no order is charged twice';

export const paymentServiceChecks = (built: PaymentService): readonly Check[] => [
  exactlyOnce({
    f: 'charge',
    name: CHARGED_ONCE,
    idOf: ({ key }) => key,
    effects(view) {
      const charged = view.state<PaymentsState>(built.server)?.charged;
      if (charged === undefined) return undefined;
      const orders: string[] = [];
      for (const [order, times] of charged) for (let i = 0; i < times; i++) orders.push(order);
      return orders;
    },
  }),
  someCount('a payment is retried', built.customers, 'retries', { roles: ['client'] }),
];

/**
 * The only server must restart with its disk. Disk faults are excluded, because it stops after a failed fsync until it
 * is restarted.
 */
const limits: NemesisLimits = { roles: { payments: RECOVERABLE_FAULTS.filter((family) => family !== 'disk') } };

export const paymentServiceNemesis = { profiles: HEALING_PROFILES.filter((profile) => profile !== 'disks'), limits };
