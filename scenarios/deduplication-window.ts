/**
 * An acknowledgement is lost, and the queue redelivers an order after its ID has left the consumer's deduplication
 * window.
 */
import { holds, loss, s, exactlyOnce, violates, type Duration } from '../sim/index.ts';
import { queuedMessages } from '../design/index.ts';
import { client, inboxWorker, openLoop, transactionalStore, workQueue, type QueueProtocol } from '../models/index.ts';
import { BILLED_ONCE, billsIn } from './worlds/billed-orders.ts';
import { CLIENT_FAULTS, healingNemesis, recoverable } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someOperation } from './worlds/stateful-checks.ts';

const design = defineVariants({
  tags: ['queues and logs', 'deduplication', 'inbox', 'redelivery', 'exactly-once', 'TTL'],
  seed: 'late-repeat',
  duration: '30m',
  recovery: '1m',
  build({ world }, { keepFor }: { readonly keepFor: Duration }) {
    const queue = world.node('queue', { actor: workQueue({ maxAttempts: Infinity, visibilityTimeout: '6m' }) });
    const bills = world.node('bills', { actor: transactionalStore() });
    const billing = world.node('billing', { actor: inboxWorker({ queue, store: bills, keepFor, wait: s(20) }) });
    const shop = client<QueueProtocol>({
      target: queue,
      workload: openLoop({ gap: s(20), until: '20m' }),
      operation(_ctx, n) {
        const id = `order-${n}`;
        return { message: 'publish', payload: { id, body: { id } }, f: 'order', input: id };
      },
    });
    world.node('shop', { actor: shop });
    return { queue, bills, billing };
  },
  faults: ({ billing, queue }) => [loss({ from: billing, to: queue, at: '2m', for: '12m', probability: 0.4 })],
  checks: ({ bills, queue }) => [
    exactlyOnce({
      name: BILLED_ONCE,
      f: 'order',
      effects: (view) => billsIn(view, bills),
      pending: (view) => queuedMessages(queue)(view)?.queued,
    }),
    someOperation('an order is placed', ({ outcome }) => outcome === 'ok', { roles: ['client'] }),
  ],
  nemesis: healingNemesis({
    roles: { ...recoverable('store', 'broker', 'worker'), client: CLIENT_FAULTS },
    quietAfter: '16m',
  }),
});

export default linkFixes([
  design({
    name: 'deduplication-window-short',
    title: 'Deduplication window too short',
    question: 'Is each order billed once when duplicates are detected for 5 minutes but redelivery takes 6?',
    explanation:
      'The consumer remembers processed IDs for five minutes. An acknowledgement is lost and the queue redelivers the order after six, so the consumer no longer recognises it and bills it again.',
    fixedBy: ['deduplication-window-long'],
    with: { keepFor: '5m' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'deduplication-window-long',
    title: 'Long deduplication window',
    question: 'Is each order billed once when IDs are kept for longer than any outage and redelivery?',
    explanation:
      'The consumer remembers processed IDs for a day, which is longer than any outage and redelivery here. It recognises every duplicate and does not bill it again.',
    with: { keepFor: '24h' },
    expect: holds(),
  }),
]);
