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
import { defineVariants, linkFixes } from './worlds/variants.ts';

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

export default linkFixes([
  design({
    name: 'slow-webhook',
    title: 'Slow webhook endpoint applies duplicates',
    question: 'Is each event applied once when a slow endpoint applies every call, including retries?',
    explanation:
      "The endpoint takes longer than the sender's timeout, so the sender retries an event that is still being processed. A timeout does not mean that the call had no effect, and the endpoint applies both calls.",
    fixedBy: ['slow-webhook-idempotent'],
    with: { idempotent: false },
    expect: violates(APPLIED_ONCE),
  }),
  design({
    name: 'slow-webhook-idempotent',
    title: 'Idempotent webhook endpoint',
    question: 'Is each event applied once when a slow endpoint stores the event ID together with its effect?',
    explanation:
      "The endpoint stores each event's ID together with its effect. It recognises a retry by that ID, and acknowledges it without applying the event again.",
    with: { idempotent: true },
    expect: holds(),
  }),
]);
