/** One of three nodes is isolated from the others and serves stale reads. */
import { choice, holds, s, span, violates } from '../sim/index.ts';
import {
  cassandraGroup,
  cassandraGroupChecks,
  partitionThirdNode,
  type CassandraGroupOptions,
} from './worlds/cassandra-group.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'Cassandra',
    'consistency level',
    'quorum',
    'stale read',
    'linearizability',
    'tunable consistency',
    'LOCAL_QUORUM',
  ],
  seed: 'stale-one',
  params: { faultFor: span('3s', 'how long n3 is isolated') },
  duration: s(10),
  recovery: s(2),
  build: ({ world, duration }, own: Pick<CassandraGroupOptions, 'writeLevel' | 'readLevel'>) =>
    cassandraGroup({ world, duration, ...own }),
  faults: (group) => partitionThirdNode(group, { at: s(3), for: group.params.faultFor }),
  checks: cassandraGroupChecks,
  nemesis: { profiles: HEALING_PROFILES },
});

export default linkFixes([
  design({
    name: 'consistency-level-one',
    title: 'Consistency level ONE',
    question: 'Can a read at consistency level ONE miss an earlier write that was acknowledged at ONE?',
    explanation:
      "At consistency level ONE, a single replica is enough for a read or a write. The isolated n3 keeps serving both, so it misses the others' writes and they miss its writes.",
    fixedBy: ['consistency-level-quorum'],
    params: { writeLevel: choice<'ONE' | 'QUORUM'>('ONE', ['ONE', 'QUORUM'], 'consistency level of writes') },
    with: ({ writeLevel }) => ({ writeLevel, readLevel: 'ONE' }),
    expect: violates('linearizable register'),
  }),
  design({
    name: 'consistency-level-quorum',
    title: 'Consistency level QUORUM',
    question: 'Does every read at QUORUM see the latest write at QUORUM?',
    explanation:
      'Any two of three replicas overlap with any other two, and a read repairs two replicas before it returns. The isolated n3 rejects requests. Each row has one writer with increasing timestamps.',
    params: {
      level: choice<'QUORUM' | 'LOCAL_QUORUM'>(
        'QUORUM',
        ['QUORUM', 'LOCAL_QUORUM'],
        'consistency level of reads and writes; the two are equivalent with one data centre',
      ),
    },
    with: ({ level }) => ({ writeLevel: level, readLevel: level }),
    expect: holds(),
  }),
]);
