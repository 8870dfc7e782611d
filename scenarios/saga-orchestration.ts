/** A saga orchestrator loses power while orders are in progress. */
import { count, holds, number, s, violates } from '../sim/index.ts';
import { orderSaga, orderSagaChecks, orderSagaFaults, orderSagaNemesis, SAGAS_WHOLE } from './worlds/order-saga.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['event-driven systems', 'saga', 'orchestration', 'compensation', 'distributed transaction'],
  seed: 'half-done-saga',
  params: {
    rate: number(50, { min: 1, max: 500, doc: 'orders per second' }),
    stock: count(120, { min: 0, max: 10_000, doc: 'number of items in stock' }),
  },
  duration: s(9),
  // Recovery is not required: once the stock runs out, orders are rejected even with all nodes up.
  recovery: false,
  build: ({ world, params, duration }, own: { log: 'none' | 'durable' }) =>
    orderSaga({ world, ...own, ...params, duration }),
  faults: orderSagaFaults,
  checks: orderSagaChecks,
  nemesis: orderSagaNemesis,
});

export default linkFixes([
  design({
    name: 'saga-orchestration-in-memory',
    title: 'Saga state kept in memory',
    question: 'Is every saga completed or compensated when the orchestrator keeps its state in memory and loses power?',
    explanation:
      'The orchestrator keeps its sagas in memory and loses them in the crash. Some customers have been charged for orders that will never be shipped or refunded.',
    fixedBy: ['saga-orchestration-durable-log'],
    with: { log: 'none' },
    expect: violates(SAGAS_WHOLE),
  }),
  design({
    name: 'saga-orchestration-durable-log',
    title: 'Saga with a durable log',
    question: 'Is every saga completed or compensated when the orchestrator keeps a durable log?',
    explanation:
      'The orchestrator records the progress of each saga in a log on disk. After the restart it resumes each one, and either completes it or compensates the steps that were done.',
    with: { log: 'durable' },
    expect: holds(),
  }),
]);
