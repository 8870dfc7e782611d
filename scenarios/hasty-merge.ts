/** A log-structured merge-tree merges its tables while power fails, rows are removed, and the disk falls behind. */
import { always, diskSlow, goodputReturns, holds, ms, s, violates, type Check } from '../sim/index.ts';
import { lsm, type EngineStoreState, type LsmOptions, type LsmState } from '../models/index.ts';
import { oneDiskNemesis } from './worlds/one-disk.ts';
import { sharing } from './worlds/sharing.ts';
import { OPENS, powerFlickers, slowDisks, slowDisksChecks, type SlowDisks } from './worlds/slow-disks.ts';

const SMALL: LsmOptions = { memoryRows: 4, gather: 2, ratio: 2, stopFrom: 3 };
/** When writes are stopped, one more memory table may be full already. */
const MOST_TABLES = 4;
const FEW_TABLES = `a read has at most ${MOST_TABLES} unmerged tables to look into`;

const checks = (built: SlowDisks): readonly Check[] => [
  always(
    FEW_TABLES,
    (view) => (view.state<EngineStoreState<LsmState>>(built.store)?.engine.levels[0]?.length ?? 0) <= MOST_TABLES,
    { roles: ['store'] },
  ),
  ...slowDisksChecks(built),
];

const design = sharing({
  seed: 'hasty-merge',
  duration: s(18),
  recovery: s(2),
  build: ({ world, duration }, own: LsmOptions) =>
    slowDisks({ world, duration, keys: 40, rate: 36, removals: 0.3, store: { engine: lsm({ ...SMALL, ...own }) } }),
  faults: ({ store }) => [
    diskSlow({ node: store, at: s(1), for: s(7), factor: 6 }),
    powerFlickers(store, s(8), s(6.5)),
  ],
  checks,
  nemesis: oneDiskNemesis,
});

export default [
  // Power fails between the new table and the manifest, which still names the old ones.
  design({
    name: 'hasty-merge',
    question: 'Does a merge-tree survive a crash when it removes merged tables before its manifest names the new one?',
    with: { dropsTables: 'before-manifest' },
    expect: violates(OPENS, { also: ['goodput returns'] }),
  }),
  // A deeper level still has the row that the tombstone hid.
  design({
    name: 'hasty-merge-tombstones',
    question: 'Does a removed row stay removed when each merge leaves tombstones out?',
    with: { dropsTombstones: 'any-merge' },
    expect: violates('linearizable register'),
  }),
  // Flushes take all the time that the disk has, and merges never have their turn.
  design({
    name: 'hasty-merge-no-stalls',
    question: 'Do reads stay cheap when writes never wait for merges that have fallen behind?',
    with: { slowFrom: Infinity, stopFrom: Infinity },
    expect: violates(FEW_TABLES),
  }),
  design({
    name: 'hasty-merge-patient',
    question:
      'Does a merge-tree stay right and quick when it keeps tables and tombstones while they are needed, and lets writes wait?',
    with: {},
    recovery: false,
    // After a long partition, a connection retransmits up to 3 s later.
    checks: (built) => [...checks(built), goodputReturns({ within: ms(3250) })],
    expect: holds(),
  }),
];
