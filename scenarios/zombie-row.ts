/** A deleted row reappears from a replica that was down for longer than hints and tombstones are retained. */
import { holds, ms, s, span, violates, type Micros } from '../sim/index.ts';
import { cassandraGroup, deletionChecks, rowsStayDeleted, crashThirdNode } from './worlds/cassandra-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'Cassandra', 'tombstone', 'gc_grace', 'anti-entropy repair', 'zombie data'],
  seed: 'zombie-row',
  params: {
    faultFor: span('4500ms', 'how long n3 is down'),
    gcGrace: span('1s', 'age at which tombstones are purged'),
  },
  duration: s(10),
  recovery: s(2),
  build: ({ world, params: { gcGrace }, duration }, own: { purge?: 'repaired'; repairEvery?: Micros }) =>
    cassandraGroup({
      world,
      duration,
      writeLevel: 'QUORUM',
      readLevel: 'QUORUM',
      deletes: true,
      gcGrace,
      hintWindow: ms(500),
      ...own,
    }),
  faults: (group) => crashThirdNode(group, { at: s(2), for: group.params.faultFor }),
  checks: deletionChecks,
  nemesis: rowsStayDeleted,
});

export default linkFixes([
  design({
    name: 'zombie-row',
    title: 'Deleted rows resurrected',
    question: 'Does a deleted row reappear when a node was down for longer than gc_grace?',
    explanation:
      'Rows are deleted while n3 is down, and the other nodes purge the tombstones. n3 returns with the rows, no record of the deletions remains, and read repair spreads them.',
    fixedBy: ['zombie-row-repaired'],
    expect: violates('a deleted row stays deleted', { also: ['linearizable register'] }),
  }),
  design({
    name: 'zombie-row-repaired',
    title: 'Tombstones purged only after repair',
    question: 'Do deleted rows stay deleted when only repaired tombstones are purged?',
    explanation:
      'Repairs run continually, and an expired tombstone is purged only after a repair has seen it on the disks of all replicas. n3 therefore learns of the deletions, however long it was down.',
    params: { repairEvery: span('600ms', 'interval between repairs on each node') },
    with: ({ repairEvery }) => ({ purge: 'repaired', repairEvery }),
    expect: holds(),
  }),
]);
