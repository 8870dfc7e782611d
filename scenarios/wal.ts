/** A database acknowledges writes before its write-ahead log (WAL) is on disk, and the machine loses power. */
import { choice, count, crash, holds, ms, s, violates } from '../sim/index.ts';
import {
  singleNodeStore,
  singleNodeStoreChecks,
  singleNodeStoreNemesis,
  type SingleNodeStoreOptions,
} from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['storage engines', 'WAL', 'write-ahead log', 'fsync', 'group commit', 'durability'],
  seed: 'early',
  params: {
    engine: choice<'lsm' | 'btree'>('lsm', ['lsm', 'btree'], 'storage engine: LSM tree or B+ tree'),
    rate: count(200, { min: 1, max: 2_000, doc: 'operations per second' }),
  },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: Pick<SingleNodeStoreOptions, 'fsync'>) =>
    singleNodeStore({ world, duration, keys: 40, ...params, ...own }),
  faults: ({ store }) => [crash({ node: store, at: s(5), for: ms(300) })],
  checks: singleNodeStoreChecks,
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'wal-ack-before-fsync',
    title: 'Acknowledging before fsync',
    question: 'Do acknowledged writes survive a power failure when the database responds before its WAL is on disk?',
    explanation:
      'The write-ahead log is synced every 200 ms, and responses do not wait for that. The last writes that were acknowledged before the power failure are only in memory, and are lost.',
    fixedBy: ['wal-group-commit'],
    with: { fsync: 'interval' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'wal-group-commit',
    title: 'Group commit',
    question: 'Do acknowledged writes survive a power failure when each response waits for the WAL to reach the disk?',
    explanation:
      'Each response waits until its log record is on disk, so a power failure loses no acknowledged write. Writes that arrive while the disk is busy share the next fsync, which keeps throughput high.',
    with: { fsync: 'group' },
    expect: holds(),
  }),
]);
