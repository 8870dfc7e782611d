/** A page passes through two tiers of caches, and the second tier restarts its TTL from zero. */
import { count, holds, s, violates } from '../sim/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { cdnSite, freshnessChecks, CACHE_FAULTS } from './worlds/cdn-site.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['CDN', 'HTTP caching', 'TTL', 'Age header', 'staleness'],
  seed: 'ignored-age',
  params: { rate: count(90, { min: 1, max: 1_000, doc: 'reads per second' }) },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: { age: boolean }) =>
    cdnSite({ world, duration, rate: params.rate, control: 'max-age=3', shield: true, edge: own }),
  checks: (built) => freshnessChecks(built, s(3)),
  nemesis: healingNemesis({
    roles: {
      database: RECOVERABLE_FAULTS,
      origin: RECOVERABLE_FAULTS,
      edge: CACHE_FAULTS,
      shield: CACHE_FAULTS,
      editor: RECOVERABLE_FAULTS,
    },
    families: EXCEPT_BANDWIDTH,
    quietAfter: s(5),
  }),
});

export default linkFixes([
  design({
    name: 'cache-tiers-ttl-stacking',
    title: 'TTLs add up across cache tiers',
    question: 'Can a page with a TTL of 3 s be served older than that behind two caches that ignore the Age header?',
    explanation:
      'Each cache starts the TTL from zero when it receives the page. A page stays in the origin shield for nearly three seconds and then at an edge for three more, so readers get it at almost twice its TTL.',
    fixedBy: ['cache-tiers-age-header'],
    with: { age: false },
    expect: violates('staleness within 3s'),
  }),
  design({
    name: 'cache-tiers-age-header',
    title: 'Cache tiers with the Age header',
    question: 'Does a TTL of 3 s hold across two cache tiers when the first one sends the Age header?',
    explanation:
      'Each response says in its Age header how long the page has already been cached. The edge subtracts that from the TTL, so the page expires at the same time in both tiers.',
    with: { age: true },
    expect: holds(),
  }),
]);
