/** A delayed cache fill stores an old value after a write has invalidated the key. */
import { count, holds, linearizable, register, s, violates } from '../sim/index.ts';
import { cachedStore, cachedStoreChecks, cachedStoreNemesis, delayedReads } from './worlds/cached-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['caching', 'cache-aside', 'race condition', 'invalidation', 'stale read', 'lease'],
  seed: 'cache-race',
  params: { rate: count(80, { min: 1, max: 500, doc: 'operations per second' }) },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: { leases: boolean }) =>
    cachedStore({ world, duration, rate: params.rate, ...own }),
  faults: delayedReads,
  checks: cachedStoreChecks,
  nemesis: cachedStoreNemesis,
});

export default linkFixes([
  design({
    name: 'cache-race',
    title: 'Cache-aside race',
    question: 'Can a delayed read put a stale value in the cache after a write has invalidated the key?',
    explanation:
      'One application server misses the cache, reads the old value from the database and is delayed. Another writes a new value and deletes the key from the cache. The first then stores the old value in the cache, and nothing invalidates it.',
    fixedBy: ['cache-race-leases'],
    with: { leases: false },
    expect: violates('staleness within 100ms'),
  }),
  design({
    name: 'cache-race-leases',
    title: 'Cache-aside with leases',
    question: 'Do leases keep a stale value out of the cache when a read is delayed during a write?',
    explanation:
      'A cache miss grants a lease and a delete revokes it, so the late fill is rejected and the reader retries. A write is acknowledged only after the key is deleted from the cache, and no read bypasses the cache, so the system is linearizable.',
    with: { leases: true },
    checks: (built) => [...cachedStoreChecks(built), linearizable(register())],
    expect: holds(),
  }),
]);
