/** A sync of a database's log fails, or a loss of power tears its last record. */
import { fsyncFail, holds, ms, restart, s, violates } from '../sim/index.ts';
import { lsm, type LogRecovery } from '../models/index.ts';
import { oneDiskNemesis } from './worlds/one-disk.ts';
import { sharing } from './worlds/sharing.ts';
import { OPENS, powerFlickers, slowDisks, slowDisksChecks } from './worlds/slow-disks.ts';

interface Logging {
  readonly afterFailedSync?: 'stop' | 'retry';
  readonly recovery?: LogRecovery;
}

const design = sharing({
  seed: 'broken-log',
  duration: s(10),
  recovery: s(2),
  // Three shards: a search lets syncs fail only where most nodes of a role go on.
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
  nemesis: oneDiskNemesis,
});

export default [
  // The second sync succeeds, since the pages of the first count as clean. The log has a hole, and the next restart ends there.
  design({
    name: 'broken-log',
    question: 'Does a database keep what it has acknowledged when it tries a failed sync again?',
    with: { afterFailedSync: 'retry' },
    expect: violates('linearizable register'),
  }),
  // Nobody was told of the torn record, and nothing is lost with it. The store stays shut all the same.
  design({
    name: 'broken-log-torn',
    question: 'Does a database come back from a loss of power when it refuses a log with any damage?',
    with: { recovery: 'absolute' },
    expect: violates(OPENS, { also: ['goodput returns'] }),
  }),
  design({
    name: 'broken-log-cut-off',
    question: 'Does a database keep its word when it stops at a failed sync, and cuts a torn record off its log?',
    with: {},
    expect: holds(),
  }),
];
