/** The edge caches of a CDN restart empty under full load. */
import { correlated, count, goodputRecovers, holds, ms, s, violates } from '../sim/index.ts';
import { RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { cdnSite, servesFromCache, SLOW_PAGE, type CdnSiteOptions } from './worlds/cdn-site.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'CDN',
    'cold cache',
    'thundering herd',
    'request collapsing',
    'origin shield',
    'edge cache',
    'PoP',
    'cache warm-up',
  ],
  seed: 'cold-edge',
  params: { rate: count(300, { min: 1, max: 2_000, doc: 'reads per second; the origin can serve 100' }) },
  duration: s(14),
  build: ({ world, params, duration }, own: Pick<CdnSiteOptions, 'edge' | 'shield'>) =>
    cdnSite({
      world,
      duration,
      rate: params.rate,
      control: 'max-age=4',
      pages: 60,
      editedFor: s(1),
      grownBy: s(5),
      service: SLOW_PAGE,
      ...own,
    }),
  faults: ({ edges }) => [correlated({ nodes: [...edges], at: s(6), for: ms(300), mode: 'crash' })],
  checks: ({ edges }) => [goodputRecovers({ within: s(3) }), servesFromCache(edges)],
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { edge: RECOVERABLE_FAULTS, origin: RECOVERABLE_FAULTS, database: [], editor: [], client: [] },
      families: ['crash', 'slow', 'zone'],
      quietBefore: s(6),
      quietAfter: s(5),
    },
  },
});

export default linkFixes([
  design({
    name: 'cdn-cold-cache',
    title: 'Cold CDN caches overload the origin',
    question:
      'Does the site recover when three edge caches restart empty under load and forward every miss to the origin?',
    explanation:
      'The edges restart with empty caches and forward every miss to the origin. The overloaded origin responds after the edges have timed out, so nothing is cached and the overload continues.',
    fixedBy: ['cdn-cold-cache-origin-shield'],
    with: { edge: { collapses: false } },
    expect: violates('goodput recovers'),
  }),
  design({
    name: 'cdn-cold-cache-origin-shield',
    title: 'Origin shield with request collapsing',
    question: 'Do three empty edge caches warm up under load when the origin receives only one request per page?',
    explanation:
      'Edges collapse concurrent misses for a page into one request, and send it through a shared cache in front of the origin. The origin gets one request per page, which continues even after its readers have timed out, so the caches fill.',
    with: { shield: true, edge: { timeout: s(5) } },
    expect: holds(),
  }),
]);
