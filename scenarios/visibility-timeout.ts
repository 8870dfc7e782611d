/** A message's visibility timeout expires before its consumer has finished, so a second consumer receives it too. */
import { holds, ms, s, uniform, violates } from '../sim/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import {
  workGroup,
  workGroupChecks,
  workGroupFaults,
  workGroupNemesis,
  type WorkGroupOptions,
} from './worlds/work-group.ts';

const design = defineVariants({
  tags: [
    'queues and logs',
    'SQS',
    'visibility timeout',
    'redelivery',
    'idempotent consumer',
    'exactly-once',
    'work queue',
  ],
  seed: 'worked-twice',
  duration: s(16),
  recovery: s(2),
  build: ({ world, duration }, own: Partial<Pick<WorkGroupOptions, 'queue' | 'consumer'>>) =>
    workGroup({
      world,
      duration,
      queue: { visibilityTimeout: ms(100), ...own.queue },
      consumer: { work: uniform(ms(20), ms(120)), ...own.consumer },
    }),
  faults: workGroupFaults,
  checks: workGroupChecks,
  nemesis: workGroupNemesis,
});

export default linkFixes([
  design({
    name: 'visibility-timeout',
    title: 'Visibility timeout too short',
    question: 'Is each message processed once when some take longer than the visibility timeout?',
    explanation:
      'The queue hides a delivered message for 100 ms, and then assumes that its consumer has failed. Some messages take longer than that, so they are delivered again while they are still being processed, and take effect twice.',
    fixedBy: ['visibility-timeout-heartbeat'],
    expect: violates('no effect happens twice'),
  }),
  design({
    name: 'visibility-timeout-heartbeat',
    title: 'Visibility timeout with heartbeats',
    question: 'Do extended visibility timeouts and an idempotent store prevent duplicate processing?',
    explanation:
      'Consumers extend the visibility timeout while they work. A paused consumer cannot do that, so the store also records the ID of each processed message.',
    with: { queue: { maxAttempts: 50 }, consumer: { extendEvery: ms(30), idempotent: true } },
    expect: holds(),
  }),
]);
