/** An acknowledgement is lost, and the queue brings the order again when billing has forgotten its id. */
import { holds, loss, s, sometimes, exactlyOnce, violates, type Duration } from '../sim/index.ts';
import { queuedMessages } from '../design/index.ts';
import { client, inboxWorker, openLoop, transactionalStore, workQueue, type QueueProtocol } from '../models/index.ts';
import { BILLED_ONCE, billsIn } from './worlds/billed-orders.ts';
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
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
    sometimes('an order is placed', ({ operations }) => operations.some(({ outcome }) => outcome === 'ok'), {
      roles: ['client'],
    }),
  ],
  nemesis: {
    profiles: ALL_THAT_HEALS,
    limits: {
      roles: { store: COMES_BACK, broker: COMES_BACK, worker: COMES_BACK, client: STAYS_UP },
      quietAfter: '16m',
    },
  },
});

export default [
  // Five minutes are the window of Amazon SQS. This queue waits for six before it delivers again.
  design({
    name: 'late-repeat',
    question: 'Is each order billed once when repeats are known for five minutes?',
    with: { keepFor: '5m' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'late-repeat-remembered',
    question: 'Is each order billed once when ids are kept for longer than any outage and redelivery take?',
    with: { keepFor: '24h' },
    expect: holds(),
  }),
];
