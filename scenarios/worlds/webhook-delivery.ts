/**
 * A parcel service notifies a shop by webhook. Variants differ in how long it retries, and in when the shop responds.
 */
import { constant, crash, equalJitter, ms, s, exactlyOnce } from '../../sim/index.ts';
import type { Check, Fault, NodeRef, RunView } from '../../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  webhookReceiver,
  webhookSender,
  type WebhookReceiverOptions,
  type WebhookReceiverState,
  type WebhookSenderState,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface WebhookDelivery {
  readonly shop: NodeRef;
  readonly sender: NodeRef;
}

export interface WebhookDeliveryOptions extends Pick<WebhookReceiverOptions, 'stores' | 'idempotent'>, BuildContext {
  /** The number of events per second. */
  readonly rate: number;
  /** The maximum number of delivery attempts per event. */
  readonly attempts: number;
}

/** Events stop this long before the end of the run, so that every event can be delivered. */
const LAST_EVENT = s(6);

export function webhookDelivery({ world, duration, rate, attempts, ...own }: WebhookDeliveryOptions): WebhookDelivery {
  const shop = world.node('shop', { actor: webhookReceiver({ ...own, serviceTime: constant(ms(4)) }) });
  const retry = equalJitter({ attempts, base: ms(200), cap: s(1) });
  const sender = world.node('sender', { actor: webhookSender({ endpoint: shop, timeout: ms(200), retry }) });
  const workload = openLoop({ rate, until: duration - LAST_EVENT });
  world.node('parcels', {
    actor: client({ ...requestMix({ sideEffects: true, keys: 20 }), target: sender, workload, timeout: s(1) }),
  });
  return { shop, sender };
}

/** Takes the shop down for longer than a few attempts last, then crashes it with calls in progress. */
export const shopOutages = ({ shop }: WebhookDelivery): Fault[] => [
  crash({ node: shop, at: s(2), for: s(3) }),
  ...[s(5.5), s(6), s(6.5)].map((at) => crash({ node: shop, at, for: ms(100) })),
];

export const APPLIED_ONCE = 'the shop applies each accepted event exactly once';

/** Returns the events that the sender will still deliver, and those that the shop has acknowledged and is still storing. */
function pendingEvents(view: RunView, { shop, sender }: WebhookDelivery): string[] | undefined {
  const undelivered = view.state<WebhookSenderState>(sender)?.pending;
  return undelivered && [...undelivered.keys(), ...(view.state<WebhookReceiverState>(shop)?.unstored ?? [])];
}

export const webhookDeliveryChecks = (built: WebhookDelivery): readonly Check[] => [
  exactlyOnce({
    f: 'do',
    name: APPLIED_ONCE,
    effects: (view) => view.state<WebhookReceiverState>(built.shop)?.effects,
    pending: (view) => pendingEvents(view, built),
  }),
  someOperation('an event is accepted', ({ outcome }) => outcome === 'ok', {
    roles: ['client'],
  }),
];

/** Neither the sender nor the shop is replicated, so each must restart with its disk. */
export const webhookDeliveryNemesis = healingNemesis({
  roles: { sender: RECOVERABLE_FAULTS, endpoint: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
});
