/** A message broker loses power while it holds messages that are not yet on disk. */
import { choice, count, holds, s, violates } from '../sim/index.ts';
import { queueGroup, queueGroupChecks, queueGroupFaults, queueGroupNemesis } from './worlds/queue-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['queues and logs', 'message broker', 'durability', 'fsync', 'publisher confirms', 'message queue'],
  seed: 'lost-message',
  params: {
    producers: count(2, { min: 1, max: 20, doc: 'number of producers; each sends 50 messages per second' }),
    consumers: count(2, { min: 1, max: 20, doc: 'number of consumers; each handles up to 80 messages per second' }),
  },
  duration: s(14),
  recovery: s(2),
  build: ({ world, params, duration }, own: { fsync: 'never' | 'always' | 'group' }) =>
    queueGroup({ world, ...params, ...own, duration }),
  faults: queueGroupFaults,
  checks: queueGroupChecks,
  nemesis: queueGroupNemesis,
});

export default linkFixes([
  design({
    name: 'lost-message',
    title: 'Broker that acknowledges before fsync',
    question: 'Does an acknowledged message survive a power failure when the broker does not sync its journal?',
    explanation:
      'The broker acknowledges before its journal is on disk. That is fast, and works until it loses power with messages queued. Those messages are lost, and their producers will not publish them again.',
    fixedBy: ['lost-message-fsync'],
    with: { fsync: 'never' },
    expect: violates('no acknowledged message is lost'),
  }),
  design({
    name: 'lost-message-fsync',
    title: 'Broker with a durable journal',
    question: 'Does every acknowledged message survive a power failure when the broker syncs before it acknowledges?',
    explanation:
      'The broker acknowledges a message only after its journal is on disk, and replays the journal after a power failure. A message that is lost was never acknowledged, so its producer knows that it may have to publish it again.',
    params: {
      fsync: choice<'always' | 'group'>('always', ['always', 'group'], 'fsync each message, or use group commit'),
    },
    with: ({ fsync }) => ({ fsync }),
    expect: holds(),
  }),
]);
