/**
 * A webhook endpoint is slower than the sender's timeout, and receives a retry of an event that it is still processing.
 */
import { holds, s, slow, violates } from '../sim/index.ts';
import {
  webhookDelivery,
  webhookDeliveryChecks,
  webhookDeliveryNemesis,
  APPLIED_ONCE,
} from './worlds/webhook-delivery.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['APIs and payments', 'webhook', 'timeout', 'idempotency key', 'exactly-once', 'duplicate'],
  seed: 'slow-endpoint',
  duration: s(16),
  recovery: s(2),
  build: ({ world, duration }, own: { readonly idempotent: boolean }) =>
    webhookDelivery({ world, duration, rate: 10, attempts: 60, ...own }),
  faults: ({ shop }) => [slow({ node: shop, at: s(2), for: s(2), factor: 60 })],
  checks: webhookDeliveryChecks,
  nemesis: webhookDeliveryNemesis,
});

export default [
  // No message is lost and no node crashes. A timeout means only that no response arrived, not that the call had no
  // effect.
  design({
    name: 'slow-webhook',
    title: 'Slow webhook endpoint applies duplicates',
    question: 'Is each event applied once when a slow endpoint applies every call, including retries?',
    with: { idempotent: false },
    expect: violates(APPLIED_ONCE),
  }),
  design({
    name: 'slow-webhook-idempotent',
    title: 'Idempotent webhook endpoint',
    question: 'Is each event applied once when a slow endpoint stores the event ID together with its effect?',
    with: { idempotent: true },
    expect: holds(),
  }),
];
