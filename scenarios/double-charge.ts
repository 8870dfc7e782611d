/** The response to a charge is lost, and the customer retries after the timeout, as clients should. */
import { count, crash, holds, linkDelay, loss, ms, s, span, violates, type Micros } from '../sim/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import {
  CHARGED_ONCE,
  paymentService,
  paymentServiceChecks,
  paymentServiceNemesis,
  type PaymentService,
} from './worlds/payment-service.ts';

const design = defineVariants({
  tags: ['APIs and payments', 'idempotency key', 'retry', 'exactly-once', 'duplicate', 'idempotent API', 'start here'],
  seed: 'double-charge',
  params: { rate: count(40, { min: 1, max: 1_000, doc: 'payments per second' }) },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: { keys: 'ignored' | 'in-memory' | 'durable' }) =>
    paymentService({ world, duration, rate: params.rate, ...own }),
  checks: paymentServiceChecks,
  nemesis: paymentServiceNemesis,
});

const lossy = {
  params: { faultFor: span('3s', 'how long responses are lost') },
  faults: ({ server, customers, params }: PaymentService & { params: { faultFor: Micros } }) => [
    loss({ from: server, to: customers, at: s(3), for: params.faultFor, probability: 0.3 }),
  ],
};

export default linkFixes([
  design({
    name: 'double-charge',
    title: 'Double charge on retry',
    question: 'Are customers charged twice when responses are lost for 3 s and they retry?',
    explanation:
      'The server charges the customer, but its response is lost. The customer cannot tell that from a lost request and retries, and the server treats the retry as a new payment.',
    fixedBy: ['double-charge-idempotency-keys'],
    ...lossy,
    with: { keys: 'ignored' },
    expect: violates(CHARGED_ONCE),
  }),
  design({
    name: 'double-charge-volatile-keys',
    title: 'Idempotency keys lost on restart',
    question: 'Are customers charged twice when the payment server keeps idempotency keys only in memory and restarts?',
    explanation:
      'Idempotency keys are held in memory, apart from the charges. If the server restarts between two attempts, it keeps the charge and loses the key, so it charges the retry again.',
    fixedBy: ['double-charge-idempotency-keys'],
    with: { keys: 'in-memory' },
    faults: ({ server, customers }) => [
      linkDelay({ from: server, to: customers, at: s(3), for: ms(500), extra: { kind: 'constant', value: ms(300) } }),
      crash({ node: server, at: '3.45s', for: ms(100) }),
    ],
    expect: violates(CHARGED_ONCE),
  }),
  design({
    name: 'double-charge-idempotency-keys',
    title: 'Durable idempotency keys',
    question: 'Do durable idempotency keys prevent double charges when responses are lost for 3 s?',
    explanation:
      'Every attempt of a payment has the same idempotency key, which is stored in the same record as the charge. The server recognises a retry, even after a restart, and does not charge again.',
    ...lossy,
    with: { keys: 'durable' },
    expect: holds(),
  }),
]);
