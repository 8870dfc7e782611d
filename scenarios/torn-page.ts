/** The machine loses power while a database overwrites pages in place. */
import { choice, count, crash, diskSlow, holds, ms, s, violates } from '../sim/index.ts';
import {
  singleNodeStore,
  singleNodeStoreChecks,
  singleNodeStoreNemesis,
  type SingleNodeStoreOptions,
} from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['storage engines', 'B-tree', 'torn write', 'WAL', 'full page writes', 'doublewrite buffer', 'checkpoint'],
  seed: 'page',
  params: { rate: count(400, { min: 1, max: 2_000, doc: 'operations per second' }) },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: Pick<SingleNodeStoreOptions, 'engine' | 'protection'>) =>
    singleNodeStore({ world, duration, keys: 400, ...params, ...own }),
  faults: ({ store }) => [
    diskSlow({ node: store, at: s(2), for: s(4), factor: 60 }),
    // There are several crashes, because not every one interrupts a page write.
    ...Array.from({ length: 9 }, (_, i) => crash({ node: store, at: ms(2_500 + 400 * i), for: ms(150) })),
  ],
  checks: singleNodeStoreChecks,
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'torn-page',
    title: 'Torn page',
    question: 'Does a B+ tree survive a power failure while its pages are being overwritten?',
    explanation:
      'A checkpoint overwrites live pages, and power fails partway through. One page is torn, or some pages are new and others old, so the WAL is replayed onto pages that it does not match.',
    fixedBy: ['torn-page-protected'],
    with: { engine: 'btree', protection: 'none' },
    expect: violates('goodput recovers', { also: ['linearizable register'] }),
  }),
  design({
    name: 'torn-page-protected',
    title: 'Torn page protection',
    question:
      'Do page images or double writes keep a B+ tree intact when power fails while its pages are being overwritten?',
    explanation:
      'A complete copy of each page is written to the write-ahead log or a doublewrite buffer before the page is overwritten. Recovery replaces a torn page with that copy.',
    params: {
      protection: choice<'page-images' | 'double-write'>(
        'page-images',
        ['page-images', 'double-write'],
        'protection against torn pages',
      ),
    },
    with: ({ protection }) => ({ engine: 'btree', protection }),
    expect: holds(),
  }),
]);
