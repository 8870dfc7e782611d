/** The leader of a partition is lost, with messages that it alone has acknowledged. */
import { holds, s, violates } from '../sim/index.ts';
import {
  anotherLeader,
  leaderFaults,
  logCluster,
  logClusterChecks,
  logClusterNemesis,
  type LogClusterOptions,
} from './worlds/log-cluster.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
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

export default [
  // acks = 1: a message is acknowledged when the leader has it. The leader is cut off with a producer, and goes on acknowledging; the
  // controller takes it for dead, a follower leads, and after the heal the old leader cuts off what only it has.
  design({
    name: 'leader-lost',
    question: 'Does a message that the leader of a partition has acknowledged survive the loss of that leader?',
    with: { acks: 'leader', minInSync: 1 },
    expect: violates(['no acknowledged message is lost', 'the other subscriber sees every message too']),
  }),
  // acks = all, but of as few in-sync replicas as there are. Cut off from its followers the leader is soon the only one in sync, acknowledges
  // by itself, and crashes; rather than wait for it the controller elects a follower that has nothing of that. Consumers that have read beyond
  // it go back to where the logs part, and so do their commits.
  design({
    name: 'leader-lost-unclean',
    question: 'Does an acknowledged message survive the election of a leader that was not in sync?',
    with: { minInSync: 1, uncleanElection: true },
    expect: violates(['the other subscriber sees every message too'], {
      also: [
        'no acknowledged message is lost',
        'a new primary has all that was acknowledged (orders-0)',
        'a new primary has all that was acknowledged (orders-1)',
        'committed offsets never go back (billing)',
        'committed offsets never go back (audit)',
      ],
    }),
  }),
  // A message is acknowledged when all in-sync replicas have it, of which there must be two, and only these are elected: a cut-off leader
  // refuses its producers, and a partition without a replica in sync waits for one.
  design({
    name: 'leader-lost-in-sync',
    question: 'Do two in-sync replicas and clean elections keep every acknowledged message when leaders are lost?',
    with: {},
    expect: holds(),
  }),
];
