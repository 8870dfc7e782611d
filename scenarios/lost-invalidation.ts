/** A near cache misses an invalidation and keeps serving the old value. */
import { count, holds, s, span, violates, type Micros } from '../sim/index.ts';
import { lostInvalidations, nearCacheChecks, nearCacheNemesis, nearCaches } from './worlds/near-caches.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['caching', 'near cache', 'invalidation', 'cache coherence', 'staleness'],
  seed: 'lost-invalidation',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'operations per second' }) },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: { coherence: 'messages' | 'synced'; trust?: Micros }) =>
    nearCaches({ world, duration, rate: params.rate, ...own }),
  faults: lostInvalidations,
  checks: nearCacheChecks,
  nemesis: nearCacheNemesis,
});

export default linkFixes([
  design({
    name: 'lost-invalidation',
    title: 'Lost cache invalidation',
    question: 'How long does a near cache serve stale values after its invalidation messages are lost for 2 s?',
    explanation:
      'The shared cache sends invalidations to the near caches. A lost message is not resent, so a near cache serves the old value until the key happens to be written again.',
    fixedBy: ['lost-invalidation-synced'],
    with: { coherence: 'messages' },
    expect: violates('staleness within 1s'),
  }),
  design({
    name: 'lost-invalidation-synced',
    title: 'Near cache that polls for missed invalidations',
    question: 'Is staleness bounded when invalidations are lost but the near cache polls for those that it missed?',
    explanation:
      'Invalidations have sequence numbers, and near caches poll for those that they missed. A near cache trusts its entries for at most 900 ms after it sent its last successful poll. When isolated, it stops serving rather than serve stale values.',
    params: { trust: span('900ms', 'how long a near cache trusts its entries after a successful poll') },
    with: ({ trust }) => ({ coherence: 'synced', trust }),
    expect: holds(),
  }),
]);
