/** A B+ tree splits a leaf, and the disk fills up or power fails before all affected pages are written. */
import { choice, diskFull, goodputRecovers, holds, ms, s, violates } from '../sim/index.ts';
import { btree, type BtreeOptions } from '../models/index.ts';
import { finalCheck } from './worlds/final-check.ts';
import { singleNodeStoreChecks, singleNodeStoreNemesis } from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { powerFlickers, slowDisks } from './worlds/slow-disks.ts';

const FOUND = 'a row that was stored is found';
const DAMAGED: readonly unknown[] = ['page-damaged', 'storage-refused'];

const storedIsFound = finalCheck(
  FOUND,
  'no read misses a stored row, and no operation finds the tree corrupt',
  ({ operations }) => {
    const stored = new Map(
      operations
        .filter(({ f, outcome }) => f === 'write' && outcome === 'ok')
        .map((write) => [write.key, write] as const)
        .reverse(),
    );
    const missed = operations.find(
      ({ f, key, outcome, output, error, invokedAt }) =>
        DAMAGED.includes(error) ||
        (f === 'read' && outcome === 'ok' && output === null && invokedAt > (stored.get(key)?.completedAt ?? Infinity)),
    );
    if (missed === undefined) return undefined;
    const write = operations.findLast(
      ({ f, key, outcome, completedAt }) =>
        f === 'write' && key === missed.key && outcome === 'ok' && completedAt < missed.invokedAt,
    );
    return {
      sentence: `the tree no longer leads to ${missed.key}: ${missed.error ?? 'a read found nothing'}`,
      operations: write === undefined ? [missed.id] : [write.id, missed.id],
      at: missed.completedAt,
    };
  },
);

const design = defineVariants({
  tags: ['storage engines', 'B-tree', 'page split', 'WAL', 'full page writes', 'disk full'],
  seed: 'half-split',
  duration: s(14),
  recovery: s(2),
  // Unlike in torn-page.ts, no page is torn: each page is written completely or not at all.
  build: ({ world, duration }, own: BtreeOptions) =>
    slowDisks({
      world,
      duration,
      keys: 100,
      rate: 40,
      crashKeeps: 'subset',
      store: { engine: btree({ leafRows: 2, fanOut: 4, checkpointAfter: 1, ...own }) },
    }),
  faults: ({ store }) => [diskFull({ node: store, at: s(1.5), for: s(3) }), powerFlickers(store, s(5.5), s(5))],
  checks: (built) => [storedIsFound, ...singleNodeStoreChecks(built)],
  nemesis: singleNodeStoreNemesis,
});

const LOSES_ROWS = violates(FOUND, { also: ['linearizable register', 'goodput recovers'] });

export default linkFixes([
  design({
    name: 'btree-split-crash',
    title: 'Incomplete B+ tree page split',
    question: 'Can a B+ tree without page images lose rows in a crash, even on a disk that never tears a page?',
    explanation:
      'A split changes several pages, and power fails after only some of them are written. The old leaf has lost its upper half while its parent does not yet point to the new leaf, or the other way round, so rows can no longer be found.',
    fixedBy: ['btree-split-page-images'],
    with: { protection: 'none' },
    expect: LOSES_ROWS,
  }),
  design({
    name: 'btree-split-full-disk',
    title: 'B+ tree split on a full disk',
    question: 'Does a B+ tree lose rows when it splits a leaf in place before it knows that the disk has space?',
    explanation:
      'The tree splits a leaf in place, and only then finds that the disk has no space for the new page. The write is rejected, but the aborted split loses rows that were already stored.',
    fixedBy: ['btree-split-page-images'],
    with: { splits: 'in-place' },
    expect: LOSES_ROWS,
  }),
  design({
    name: 'btree-split-page-images',
    title: 'B+ tree split logged with page images',
    question:
      'Does a B+ tree keep its rows when a split takes effect only after it is logged with images of its pages?',
    explanation:
      'A split takes effect only after complete images of all its pages are on disk. Recovery restores those images, so a split happens completely or not at all.',
    params: {
      protection: choice('page-images', ['page-images', 'double-write'], 'protection against partial page writes'),
    },
    with: ({ protection }) => ({ protection }),
    recovery: false,
    // After a long partition, a connection retransmits up to 3 s later.
    checks: (built) => [storedIsFound, ...singleNodeStoreChecks(built), goodputRecovers({ within: ms(3250) })],
    expect: holds(),
  }),
]);
