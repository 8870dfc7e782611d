/**
 * A parcel service notifies a shop by webhook. Variants differ in how long it retries, and in when the shop responds.
 */
import { constant, crash, equalJitter, ms, s, sometimes, exactlyOnce } from '../../sim/index.ts';
import type { Check, Fault, Micros, NodeRef, RunView, WorldBuilder } from '../../sim/index.ts';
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
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './tolerated-faults.ts';

export interface CalledBack {
  readonly shop: NodeRef;
  readonly sender: NodeRef;
}

export interface CalledBackOptions extends Pick<WebhookReceiverOptions, 'stores' | 'idempotent'> {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** The number of events per second. */
  readonly rate: number;
  /** The maximum number of delivery attempts per event. */
  readonly attempts: number;
}

/** Events stop this long before the end of the run, so that every event can be delivered. */
const LAST_EVENT = s(6);

export function calledBack({ world, duration, rate, attempts, ...own }: CalledBackOptions): CalledBack {
  const shop = world.node('shop', { actor: webhookReceiver({ ...own, service: constant(ms(4)) }) });
  const retry = equalJitter({ attempts, base: ms(200), cap: s(1) });
  const sender = world.node('sender', { actor: webhookSender({ endpoint: shop, deadline: ms(200), retry }) });
  const workload = openLoop({ rate, until: duration - LAST_EVENT });
  world.node('parcels', {
    actor: client({ ...requestMix({ does: true, keys: 20 }), target: sender, workload, deadline: s(1) }),
  });
  return { shop, sender };
}

/** Takes the shop down for longer than a few attempts last, then crashes it with calls in progress. */
export const shopIsAway = ({ shop }: CalledBack): Fault[] => [
  crash({ node: shop, at: s(2), for: s(3) }),
  ...[s(5.5), s(6), s(6.5)].map((at) => crash({ node: shop, at, for: ms(100) })),
];

export const HEARD_ONCE = 'the shop applies each accepted event exactly once';

/** Returns the events that the sender will still deliver, and those that the shop has acknowledged and is still storing. */
function pendingEvents(view: RunView, { shop, sender }: CalledBack): string[] | undefined {
  const undelivered = view.state<WebhookSenderState>(sender)?.pending;
  return undelivered && [...undelivered.keys(), ...(view.state<WebhookReceiverState>(shop)?.unstored ?? [])];
}

export const calledBackChecks = (built: CalledBack): readonly Check[] => [
  exactlyOnce({
    f: 'do',
    name: HEARD_ONCE,
    effects: (view) => view.state<WebhookReceiverState>(built.shop)?.effects,
    pending: (view) => pendingEvents(view, built),
  }),
  sometimes('an event is accepted', ({ operations }) => operations.some(({ outcome }) => outcome === 'ok'), {
    roles: ['client'],
  }),
];

/** Neither the sender nor the shop is replicated, so each must restart with its disk. */
export const calledBackNemesis = {
  profiles: ALL_THAT_HEALS,
  limits: { roles: { sender: COMES_BACK, endpoint: COMES_BACK, client: STAYS_UP } },
} as const;
