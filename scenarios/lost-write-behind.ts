/** A write-behind cache loses power with writes that it has acknowledged but not flushed. */
import { count, holds, s, span, violates } from '../sim/index.ts';
import { someCount } from './worlds/stateful-checks.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import {
  cacheCrash,
  orderChecks,
  writeBehindChecks,
  writeBehindNemesis,
  writeBehindOrders,
  type WriteBehindOrdersOptions,
} from './worlds/write-behind-orders.ts';

const design = defineVariants({
  tags: ['caching', 'write-behind', 'write-back', 'durability', 'journal'],
  seed: 'lost-write-behind',
  params: {
    rate: count(100, { min: 1, max: 1_000, doc: 'operations per second' }),
  },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: Pick<WriteBehindOrdersOptions, 'flush' | 'journal' | 'writesThrough'>) =>
    writeBehindOrders({ world, duration, ...params, ...own }),
  faults: cacheCrash,
  checks: writeBehindChecks,
  nemesis: writeBehindNemesis,
});

const FLUSH = { flush: span('500ms', 'interval between flushes') };

export default linkFixes([
  design({
    name: 'lost-write-behind',
    title: 'Write-behind cache loses power',
    question: 'Do acknowledged orders survive when a write-behind cache loses power before it flushes them?',
    explanation:
      'The cache acknowledges writes from memory and flushes them within 500 ms. The crash loses orders that were confirmed to clients.',
    fixedBy: ['lost-write-behind-journal', 'lost-write-behind-write-through'],
    params: FLUSH,
    with: ({ flush }) => ({ flush, journal: false }),
    expect: violates('no acknowledged write is lost', { also: ['linearizable register'] }),
  }),
  design({
    name: 'lost-write-behind-journal',
    title: 'Write-behind cache with a journal',
    question: 'Does a journal preserve acknowledged orders when a write-behind cache loses power?',
    explanation:
      "An order is acknowledged once it is in a journal on the cache's own disk. After the crash, the cache flushes the remaining orders from the journal.",
    params: FLUSH,
    with: ({ flush }) => ({ flush, journal: true }),
    expect: holds(),
  }),
  design({
    name: 'lost-write-behind-write-through',
    title: 'Write-through cache',
    question: 'Do acknowledged orders survive a power failure of a cache that writes to the database first?',
    explanation:
      'A write-through cache acknowledges a write only after the database has it, and then updates its own copy. A crash loses only copies, which reads load again. The cost is that every write waits for the database.',
    with: { flush: 0, journal: false, writesThrough: true },
    checks: (built) => [
      ...orderChecks(built),
      someCount('a read is served from the cache', [built.cache], 'hits', { roles: ['cache'] }),
    ],
    expect: holds(),
  }),
]);
