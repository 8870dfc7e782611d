/** An fsync of a database's write-ahead log (WAL) fails, or a power failure tears the last record. */
import { fsyncFail, holds, ms, restart, s, violates } from '../sim/index.ts';
import { lsm, type LogRecovery } from '../models/index.ts';
import { singleNodeStoreNemesis } from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { STORE_RESTARTS, powerFlickers, slowDisks, slowDisksChecks } from './worlds/slow-disks.ts';

interface Logging {
  readonly afterFailedSync?: 'stop' | 'retry';
  readonly recovery?: LogRecovery;
}

const design = defineVariants({
  tags: ['storage engines', 'WAL', 'write-ahead log', 'fsync', 'fsyncgate', 'torn write', 'durability'],
  seed: 'broken-log',
  duration: s(10),
  recovery: s(2),
  // There are three shards because the search injects fsync failures only if a majority of the nodes in a role keep
  // running.
  build: ({ world, duration }, { recovery = 'point-in-time', ...own }: Logging) =>
    slowDisks({
      world,
      duration,
      shards: 3,
      keys: 10,
      rate: 15,
      crashKeeps: 'torn',
      store: { engine: lsm({ recovery }), ...own },
    }),
  faults: ({ stores }) =>
    stores.flatMap((node) => [
      fsyncFail({ node, at: s(1), for: ms(800) }),
      restart({ node, at: s(2.5) }),
      powerFlickers(node, s(3), s(3)),
    ]),
  checks: slowDisksChecks,
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'wal-failure-fsync-retry',
    title: 'Retrying a failed fsync',
    question: 'Does a database keep acknowledged writes when it retries a failed fsync?',
    explanation:
      'A failed fsync marks its pages as clean, so the retry succeeds without writing them and the write is acknowledged. The log now has a gap, and recovery stops there at the next restart.',
    fixedBy: ['wal-failure-safe-recovery'],
    with: { afterFailedSync: 'retry' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'wal-failure-torn-record',
    title: 'Torn WAL record blocks startup',
    question: 'Does a database recover from a power failure when it rejects a WAL with any damage?',
    explanation:
      'A power failure tears the last record of the write-ahead log. That record was never acknowledged, so dropping it would lose nothing, but the store treats any damage as fatal and never starts again.',
    fixedBy: ['wal-failure-safe-recovery'],
    with: { recovery: 'absolute' },
    expect: violates(STORE_RESTARTS, { also: ['goodput recovers'] }),
  }),
  design({
    name: 'wal-failure-safe-recovery',
    title: 'Stop on a failed fsync, truncate a torn record',
    question:
      'Does a database keep acknowledged writes when it stops after a failed fsync and truncates a torn WAL record?',
    explanation:
      'After a failed fsync the store stops and recovers from what is really on disk, so it acknowledges no write that is missing there. A torn last record was never acknowledged, so recovery can truncate it.',
    expect: holds(),
  }),
]);
