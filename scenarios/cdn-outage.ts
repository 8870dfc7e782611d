/** The CDN is down while the origin behind it is healthy. */
import { correlated, count, holds, NO_REQUEST_LOST, noRequestLost, s, violates } from '../sim/index.ts';
import { cdnSite, servesFromCache } from './worlds/cdn-site.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['CDN', 'fallback', 'outage', 'single point of failure'],
  seed: 'dead-edge',
  params: { rate: count(90, { min: 1, max: 1_000, doc: 'reads per second' }) },
  duration: s(10),
  recovery: s(2),
  build: ({ world, params, duration }, own: { fallsBack: boolean }) =>
    cdnSite({ world, duration, rate: params.rate, control: 'max-age=2', editedFor: s(1), attempts: 3, ...own }),
  faults: ({ edges }) => [correlated({ nodes: [...edges], at: s(3), for: s(3), mode: 'crash' })],
  checks: ({ edges }) => [noRequestLost({ needs: ['origin'], within: s(1) }), servesFromCache(edges)],
  nemesis: {
    profiles: ['crashes', 'zones', 'mixed'],
    limits: {
      roles: { database: [], origin: [], client: [], editor: [] },
      families: ['crash', 'pause', 'zone'],
      quietBefore: s(1),
    },
  },
});

export default linkFixes([
  design({
    name: 'cdn-outage',
    title: 'CDN outage without a fallback',
    question: 'Are requests lost when all CDN edges are down for 3 s and clients have no fallback?',
    explanation:
      "Clients know only the CDN's edges. When all of them are down, every request fails, even though the origin behind them is healthy.",
    fixedBy: ['cdn-outage-origin-fallback'],
    with: { fallsBack: false },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'cdn-outage-origin-fallback',
    title: 'CDN outage with fallback to the origin',
    question: 'Is every request served when all CDN edges are down and clients fall back to the origin?',
    explanation:
      'A client that gets no response from the CDN sends its request straight to the origin. That is slower, and the origin needs spare capacity for the extra load.',
    with: { fallsBack: true },
    expect: holds(),
  }),
]);
