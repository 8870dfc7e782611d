/** A consumer is presumed dead, and a rebalance assigns its partitions to another. */
import { holds, s, violates } from '../sim/index.ts';
import {
  rebalancedGroup,
  rebalancedGroupChecks,
  rebalancedGroupFaults,
  rebalancedGroupNemesis,
} from './worlds/rebalanced-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'queues and logs',
    'Kafka',
    'consumer group',
    'rebalance',
    'offset commit',
    'exactly-once',
    'idempotent consumer',
    'GC pause',
    'delivery semantics',
    'at-least-once',
    'at-most-once',
  ],
  seed: 'rebalance-lost',
  duration: s(18),
  recovery: s(3),
  build: ({ world, duration }, own: { commit: 'before' | 'after'; idempotent?: boolean }) =>
    rebalancedGroup({ world, duration, ...own }),
  faults: rebalancedGroupFaults,
  checks: rebalancedGroupChecks,
  nemesis: rebalancedGroupNemesis,
});

export default linkFixes([
  design({
    name: 'rebalance-at-most-once',
    title: 'At-most-once consumer group',
    question: 'Is every message processed when consumers commit their offsets before processing?',
    explanation:
      'Consumers commit offsets before processing, which gives at-most-once delivery. One takes over the backlog of a member whose session has expired, commits it and crashes halfway through, so the rest is never processed.',
    fixedBy: ['rebalance-idempotent'],
    with: { commit: 'before' },
    expect: violates('no acknowledged message is lost', {
      also: ['nothing is committed before it is processed (billing)', 'no effect happens twice'],
    }),
  }),
  design({
    name: 'rebalance-at-least-once',
    title: 'At-least-once consumer group',
    question: 'Is each message processed only once when consumers commit their offsets after processing?',
    explanation:
      'Consumers commit offsets after processing, which gives at-least-once delivery. One pauses for longer than its session timeout and loses its partitions. The new owner processes the same messages, and the paused consumer resumes without knowing it.',
    fixedBy: ['rebalance-idempotent'],
    with: { commit: 'after' },
    expect: violates('no effect happens twice'),
  }),
  design({
    name: 'rebalance-idempotent',
    title: 'Idempotent consumer group',
    question:
      'Does each message take effect exactly once when offsets are committed after processing and the store deduplicates?',
    explanation:
      'Consumers commit offsets after processing, so no message is lost. The store records the ID of each processed message, so processing it again has no effect, whichever consumer does it.',
    with: { commit: 'after', idempotent: true },
    expect: holds(),
  }),
]);
