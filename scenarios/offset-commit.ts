/** A stream processor writes a bill for each order, and crashes between writing the bill and committing its offset. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  orderProcessors,
  orderProcessorsChecks,
  orderProcessorsNemesis,
  BILLED_ONCE,
  processorFaults,
  type OrderProcessorsOptions,
} from './worlds/order-processors.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'queues and logs',
    'Kafka',
    'exactly-once',
    'transactional producer',
    'offset commit',
    'consume-transform-produce',
  ],
  seed: 'unanswered-order',
  params: { rate: count(40, { min: 1, max: 100, doc: 'orders per second' }) },
  duration: s(20),
  recovery: s(3),
  build: ({ world, params, duration }, own: Pick<OrderProcessorsOptions, 'commit'>) =>
    orderProcessors({ world, duration, ...params, ...own }),
  faults: processorFaults,
  checks: orderProcessorsChecks,
  nemesis: orderProcessorsNemesis,
});

export default [
  // The processor commits the batch's offset first. The partition's next owner starts after that offset, so the missing
  // bills are never written.
  design({
    name: 'offset-commit-before-output',
    title: 'Offset committed before the output',
    question: 'Does every order get a bill when the processor commits its offset before it writes the bill?',
    with: { commit: 'before' },
    expect: violates(BILLED_ONCE),
  }),
  // The processor writes first. An idempotent producer does not help, because the next owner writes new messages for
  // the same orders.
  design({
    name: 'offset-commit-after-output',
    title: 'Offset committed after the output',
    question: 'Does each order get only one bill when the processor commits its offset after it writes the bill?',
    with: { commit: 'after' },
    expect: violates(BILLED_ONCE),
  }),
  // Bills and offsets are committed in one transaction. The partition's next owner takes over the transactional ID,
  // which aborts the previous owner's transaction and fences it if it resumes.
  design({
    name: 'offset-commit-transactional',
    title: 'Exactly-once processing with transactions',
    question: 'Does each order get exactly one bill when bills and offsets are committed in one transaction?',
    with: { commit: 'together' },
    expect: holds(),
  }),
];
