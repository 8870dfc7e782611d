/** The last write wins, and one node's clock is ahead. */
import { holds, s, span, violates } from '../sim/index.ts';
import { cassandraGroup, cassandraGroupChecks, skewFirstClock } from './worlds/cassandra-group.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'Cassandra', 'clock skew', 'last write wins', 'LWW', 'timestamps'],
  seed: 'skewed-clock-update',
  params: { ahead: span('400ms', "how far n1's clock is ahead"), faultFor: span('3s', 'how long the clock is ahead') },
  duration: s(10),
  recovery: s(2),
  build: ({ world, duration }, own: { timestamps: 'coordinator' | 'client' }) =>
    cassandraGroup({ world, duration, writeLevel: 'QUORUM', readLevel: 'QUORUM', ...own }),
  faults: (group) => skewFirstClock(group, { at: s(3), for: group.params.faultFor, by: group.params.ahead }),
  checks: cassandraGroupChecks,
  nemesis: { profiles: HEALING_PROFILES },
});

export default linkFixes([
  design({
    name: 'skewed-clock-update',
    title: 'Last write wins with clock skew',
    question: "Are later updates lost when the last write wins and one coordinator's clock is ahead?",
    explanation:
      "The coordinator of a write gives it a timestamp from its own clock, and the highest timestamp wins. While n1's clock is ahead, writes through n1 win over later writes through other nodes, even though a quorum has acknowledged those.",
    fixedBy: ['skewed-clock-update-client'],
    with: { timestamps: 'coordinator' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'skewed-clock-update-client',
    title: 'Last write wins with client timestamps',
    question: 'Are all updates kept when the only writer of a row assigns increasing timestamps?',
    explanation:
      'Each row has one writer, which assigns increasing timestamps regardless of its clock. Two writers of one row would need synchronised clocks.',
    with: { timestamps: 'client' },
    expect: holds(),
  }),
]);
