/** The leader of a log partition fails while it holds acknowledged messages that no follower has. */
import { holds, s, violates } from '../sim/index.ts';
import {
  anotherLeader,
  leaderFaults,
  logCluster,
  logClusterChecks,
  logClusterNemesis,
  type LogClusterOptions,
} from './worlds/log-cluster.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'queues and logs',
    'Kafka',
    'in-sync replicas',
    'ISR',

    'replication',
    'durability',
    'partitioned log',
  ],
  seed: 'leader-lost',
  duration: s(18),
  // A stream retransmits up to 3 s after a fault has healed, and a producer needs a moment more.
  recovery: '3250ms',
  build: ({ world, duration }, own: Pick<LogClusterOptions, 'acks' | 'minInSync' | 'uncleanElection'>) =>
    logCluster({
      world,
      duration,
      groups: { billing: { consumers: 2 }, audit: { consumers: 1, role: 'auditor' } },
      ...own,
    }),
  faults: leaderFaults,
  checks: (cluster) => [...logClusterChecks(cluster), anotherLeader(cluster)],
  nemesis: logClusterNemesis,
});

export default linkFixes([
  design({
    name: 'kafka-acks-1',
    title: 'Partition leader lost with acks=1',
    question: 'Does a message that only the partition leader has acknowledged survive the loss of that leader?',
    explanation:
      'With acks = 1, a message is acknowledged as soon as the leader has it. The leader is isolated together with a producer and keeps acknowledging. The controller elects a follower, and after the partition heals the old leader truncates its unreplicated messages.',
    fixedBy: ['kafka-acks-all'],
    with: { acks: 'leader', minInSync: 1 },
    expect: violates(['no acknowledged message is lost', 'the audit group receives every message']),
  }),
  design({
    name: 'kafka-unclean-election',
    title: 'Unclean leader election',
    question: 'Does an acknowledged message survive the election of a leader that was not in sync?',
    explanation:
      'With acks = all but no minimum number of in-sync replicas, an isolated leader soon becomes the only one, acknowledges alone and crashes. Instead of waiting for it, the controller elects a follower that lacks those messages, so they are lost.',
    fixedBy: ['kafka-acks-all'],
    with: { minInSync: 1, uncleanElection: true },
    expect: violates(['the audit group receives every message'], {
      also: [
        'no acknowledged message is lost',
        'a new primary has all that was acknowledged (orders-0)',
        'a new primary has all that was acknowledged (orders-1)',
        'committed offsets never go back (billing)',
        'committed offsets never go back (audit)',
      ],
    }),
  }),
  design({
    name: 'kafka-acks-all',
    title: 'Two in-sync replicas with acks=all',
    question: 'Do two in-sync replicas and clean leader election keep every acknowledged message when leaders fail?',
    explanation:
      'A message is acknowledged when all in-sync replicas have it, there must be at least two, and only they can be elected. An isolated leader rejects its producers, and a partition with no in-sync replica waits for one.',
    expect: holds(),
  }),
]);
