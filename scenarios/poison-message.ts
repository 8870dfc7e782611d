/**
 * A poison message always fails and is redelivered forever, in a queue that preserves order within each message group.
 */
import { holds, s, violates } from '../sim/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { GROUPED, orderedGroupChecks, workGroup, workGroupFaults, workGroupNemesis } from './worlds/work-group.ts';

const design = defineVariants({
  tags: ['queues and logs', 'poison message', 'dead-letter queue', 'DLQ', 'head-of-line blocking', 'FIFO'],
  seed: 'poison-blocks',
  duration: s(16),
  build: ({ world, duration }, own: { maxAttempts: number }) =>
    workGroup({ world, duration, ...GROUPED, queue: { ...GROUPED.queue, ...own } }),
  faults: workGroupFaults,
  checks: orderedGroupChecks,
  nemesis: workGroupNemesis,
});

export default linkFixes([
  design({
    name: 'poison-message',
    title: 'Poison message blocks a queue',
    question: 'Does a message that always fails block the messages behind it in a FIFO queue?',
    explanation:
      "One message fails every time, and the queue redelivers it without limit. A FIFO queue delivers a group's messages in order, so every later message of that group is blocked.",
    fixedBy: ['poison-message-dead-letter-queue'],
    with: { maxAttempts: Infinity },
    recovery: false,
    expect: violates('the queue empties'),
  }),
  design({
    name: 'poison-message-dead-letter-queue',
    title: 'Dead-letter queue',
    question: 'Does a dead-letter queue keep a message group moving when one of its messages always fails?',
    explanation:
      'After three failed deliveries, the message moves to a dead-letter queue, where it can be inspected later. The messages behind it are then delivered.',
    with: { maxAttempts: 3 },
    recovery: s(2),
    expect: holds(),
  }),
]);
