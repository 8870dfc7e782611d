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
import { defineVariants, linkFixes } from './worlds/variants.ts';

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

export default linkFixes([
  design({
    name: 'offset-commit-before-output',
    title: 'Offset committed before the output',
    question: 'Does every order get a bill when the processor commits its offset before it writes the bill?',
    explanation:
      "The processor commits a batch's offset, and crashes before it has written the bills. The partition's next owner starts after that offset, so the missing bills are never written.",
    fixedBy: ['offset-commit-transactional'],
    with: { commit: 'before' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'offset-commit-after-output',
    title: 'Offset committed after the output',
    question: 'Does each order get only one bill when the processor commits its offset after it writes the bill?',
    explanation:
      "The processor writes the bills, and crashes before it has committed the offset. The partition's next owner bills the same orders again. An idempotent producer does not help, because these are new messages from another producer.",
    fixedBy: ['offset-commit-transactional'],
    with: { commit: 'after' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'offset-commit-transactional',
    title: 'Exactly-once processing with transactions',
    question: 'Does each order get exactly one bill when bills and offsets are committed in one transaction?',
    explanation:
      "Bills and offsets are committed in one transaction. The partition's next owner takes over the transactional ID, which aborts the previous owner's transaction and fences it if it resumes.",
    with: { commit: 'together' },
    expect: holds(),
  }),
]);
