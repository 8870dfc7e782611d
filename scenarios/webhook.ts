/** Events are delivered by webhook while the receiving endpoint is down, or crashes during a call. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  webhookDelivery,
  webhookDeliveryChecks,
  webhookDeliveryNemesis,
  APPLIED_ONCE,
  shopOutages,
  type WebhookDeliveryOptions,
} from './worlds/webhook-delivery.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['APIs and payments', 'webhook', 'retry', 'at-least-once', 'exactly-once'],
  seed: 'missed-callback',
  params: { rate: count(60, { min: 1, max: 500, doc: 'events per second' }) },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<WebhookDeliveryOptions, 'attempts' | 'stores'>) =>
    webhookDelivery({ world, duration, ...params, ...own }),
  faults: shopOutages,
  checks: webhookDeliveryChecks,
  // A shop that was paused throughout needs four seconds to process the events and their retries.
  nemesis: { ...webhookDeliveryNemesis, limits: { ...webhookDeliveryNemesis.limits, quietAfter: s(7) } },
});

export default linkFixes([
  design({
    name: 'webhook-few-retries',
    title: 'Webhook with too few retries',
    question: 'Does an endpoint that is down for 3 s receive every event when each is attempted three times?',
    explanation:
      'The sender makes three attempts within a second. An endpoint that is down for longer never receives the event.',
    fixedBy: ['webhook-reliable'],
    with: { attempts: 3 },
    expect: violates(APPLIED_ONCE),
  }),
  design({
    name: 'webhook-early-ack',
    title: 'Webhook acknowledged before it is stored',
    question: 'Does an endpoint lose events when it responds before it has stored them?',
    explanation:
      'The endpoint responds first, and crashes before it has stored the event. The sender never resends an event that has been acknowledged, so the event is lost.',
    fixedBy: ['webhook-reliable'],
    with: { attempts: 60, stores: 'after-answering' },
    expect: violates(APPLIED_ONCE),
  }),
  design({
    name: 'webhook-reliable',
    title: 'Reliable webhook delivery',
    question:
      'Is each event applied exactly once when retries outlast the outage and the endpoint stores before it responds?',
    explanation:
      "The sender retries for longer than the outage lasts, and the endpoint responds only after it has stored the event. It stores the event's ID too, so a repeated delivery has no effect.",
    with: { attempts: 60 },
    expect: holds(),
  }),
]);
