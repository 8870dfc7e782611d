/** A CDN edge misses a purge and keeps serving the old page. */
import { count, holds, partitionOneWay, s, violates } from '../sim/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { cdnSite, freshnessChecks, CACHE_FAULTS, type CdnSiteOptions } from './worlds/cdn-site.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['CDN', 'purge', 'invalidation', 'TTL', 'staleness', 'cache busting', 'cache invalidation'],
  seed: 'lost-purge',
  params: { rate: count(90, { min: 1, max: 1_000, doc: 'reads per second' }) },
  duration: s(12),
  recovery: s(3),
  build: ({ world, params, duration }, own: Pick<CdnSiteOptions, 'control' | 'purges' | 'versioned'>) =>
    cdnSite({ world, duration, rate: params.rate, ...own }),
  faults: ({ origins, edges }) => [partitionOneWay({ at: s(3), for: s(2), from: [...origins], to: edges.slice(0, 1) })],
  checks: (built) => freshnessChecks(built, s(2)),
  nemesis: healingNemesis({
    roles: {
      database: RECOVERABLE_FAULTS,
      origin: RECOVERABLE_FAULTS,
      edge: CACHE_FAULTS,
      editor: RECOVERABLE_FAULTS,
    },
    families: EXCEPT_BANDWIDTH,
    quietAfter: s(5),
  }),
});

export default linkFixes([
  design({
    name: 'lost-purge',
    title: 'Lost CDN purge',
    question: 'How long does an edge serve stale pages after purges fail to reach it for 2 s?',
    explanation:
      'Pages have a TTL of one minute, and each purge is sent once. An edge that misses it serves the old page until the TTL expires.',
    fixedBy: ['lost-purge-synced', 'lost-purge-versioned-names'],
    with: { control: 'max-age=60', purges: 'messages' },
    expect: violates('staleness within 2s'),
  }),
  design({
    name: 'lost-purge-synced',
    title: 'CDN edges that poll for missed purges',
    question: 'Is staleness bounded when purges are lost but edges poll for those that they missed?',
    explanation:
      'Purges have sequence numbers, and edges poll for those that they missed. While the polls fail, edges revalidate their pages with the origin.',
    with: { control: 'max-age=60', purges: 'synced' },
    expect: holds(),
  }),
  design({
    name: 'lost-purge-versioned-names',
    title: 'Versioned URLs instead of purges',
    question: 'Can a stale page be served when each version of it has its own URL?',
    explanation:
      "No purge is needed: every read resolves the page's name again, and the name points to an immutable version.",
    with: { control: 'no-store', versioned: true },
    expect: holds(),
  }),
]);
