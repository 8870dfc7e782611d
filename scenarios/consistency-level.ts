/** One of three nodes is isolated from the others and serves stale reads. */
import { choice, holds, s, span, violates } from '../sim/index.ts';
import {
  cassandraGroup,
  cassandraGroupChecks,
  partitionThirdNode,
  type CassandraGroupOptions,
} from './worlds/cassandra-group.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'Cassandra', 'consistency level', 'quorum', 'stale read', 'linearizability'],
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

export default [
  // With reads and writes at ONE, any node can always respond. n3 accepts writes that the others do not see.
  design({
    name: 'consistency-level-one',
    title: 'Consistency level ONE',
    question: 'Can a read at consistency level ONE miss an earlier write that was acknowledged at ONE?',
    params: { writeLevel: choice<'ONE' | 'QUORUM'>('ONE', ['ONE', 'QUORUM'], 'consistency level of writes') },
    with: ({ writeLevel }) => ({ writeLevel, readLevel: 'ONE' }),
    expect: violates('linearizable register'),
  }),
  // Any two of three replicas overlap with any other two, and a read repairs two replicas before it returns. The
  // isolated n3 rejects requests. Each row has one writer with increasing timestamps.
  design({
    name: 'consistency-level-quorum',
    title: 'Consistency level QUORUM',
    question: 'Does every read at QUORUM see the latest write at QUORUM?',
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
];
