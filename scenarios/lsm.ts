/** An LSM tree compacts its tables while power fails, rows are deleted and the disk is slow. */
import { always, diskSlow, goodputRecovers, holds, ms, s, violates, type Check } from '../sim/index.ts';
import { lsm, type EngineStoreState, type LsmOptions, type LsmState } from '../models/index.ts';
import { singleNodeStoreNemesis } from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { STORE_RESTARTS, powerFlickers, slowDisks, slowDisksChecks, type SlowDisks } from './worlds/slow-disks.ts';

const SMALL: LsmOptions = { memoryRows: 4, compactionTrigger: 2, ratio: 2, stopFrom: 3 };
/** When writes stall, one more memtable may already be full. */
const MAX_TABLES = 4;
const FEW_TABLES = `a read has at most ${MAX_TABLES} unmerged tables to look into`;

const checks = (built: SlowDisks): readonly Check[] => [
  always(
    FEW_TABLES,
    (view) => {
      const tables = view.state<EngineStoreState<LsmState>>(built.store)?.engine.levels[0]?.length ?? 0;
      return tables <= MAX_TABLES || `${built.store.id} has ${tables} flushed tables that wait for compaction`;
    },
    { roles: ['store'] },
  ),
  ...slowDisksChecks(built),
];

const design = defineVariants({
  tags: ['storage engines', 'LSM tree', 'compaction', 'tombstone', 'write stall', 'manifest'],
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
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'lsm-early-table-deletion',
    title: 'LSM compaction deletes tables too early',
    question:
      'Does an LSM tree survive a crash when compaction deletes its input tables before it updates the manifest?',
    explanation:
      'Compaction deletes its input tables before it updates the manifest, which lists the live tables. Power fails between the two steps, so the manifest lists tables that no longer exist and the store cannot start.',
    fixedBy: ['lsm-safe-compaction'],
    with: { dropsTables: 'before-manifest' },
    expect: violates(STORE_RESTARTS, { also: ['goodput recovers'] }),
  }),
  design({
    name: 'lsm-early-tombstone-drop',
    title: 'LSM compaction drops tombstones too early',
    question: 'Does a deleted row stay deleted when every compaction drops tombstones?',
    explanation:
      'A deletion is stored as a tombstone that hides older versions of the row. Compaction drops the tombstone while a deeper level still holds the row, so the row reappears.',
    fixedBy: ['lsm-safe-compaction'],
    with: { dropsTombstones: 'any-merge' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'lsm-no-write-stalls',
    title: 'LSM tree without write stalls',
    question: 'Does read amplification stay bounded when writes never wait for compaction to catch up?',
    explanation:
      'Writes never wait, so flushes use all the time of the slow disk and compaction falls behind. Unmerged tables pile up, and every read has more of them to consult.',
    fixedBy: ['lsm-safe-compaction'],
    with: { slowFrom: Infinity, stopFrom: Infinity },
    expect: violates(FEW_TABLES),
  }),
  design({
    name: 'lsm-safe-compaction',
    title: 'Safe LSM compaction with write stalls',
    question:
      'Is an LSM tree correct and fast to read when it keeps tables and tombstones as long as needed and stalls writes?',
    explanation:
      'Compaction deletes its input tables only after the manifest is updated, and keeps a tombstone while a deeper level may hold its row. Writes stall when compaction falls behind, and this backpressure bounds the number of tables per read.',
    recovery: false,
    // After a long partition, a connection retransmits up to 3 s later.
    checks: (built) => [...checks(built), goodputRecovers({ within: ms(3250) })],
    expect: holds(),
  }),
]);
