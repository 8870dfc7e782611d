/** The origin is down, but every page is in some cache. */
import { count, crash, holds, NO_REQUEST_LOST, noRequestLost, s, violates } from '../sim/index.ts';
import { cdnSite, servesFromCache, type CdnSiteOptions } from './worlds/cdn-site.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['CDN', 'HTTP caching', 'stale-if-error', 'TTL', 'origin failover'],
  seed: 'origin-outage',
  params: { rate: count(150, { min: 1, max: 1_000, doc: 'reads per second' }) },
  duration: s(10),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<CdnSiteOptions, 'control' | 'origins'>) =>
    cdnSite({ world, duration, rate: params.rate, editedFor: s(1), pages: 5, attempts: 3, ...own }),
  faults: () => [crash({ node: 'o1', at: s(3), for: s(3) })],
  checks: ({ edges }) => [noRequestLost({ needs: ['edge'], within: s(1) }), servesFromCache(edges)],
  // Only origins fail, one at a time. An edge that has lost its cache has nothing to serve in their place.
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { database: [], edge: [], client: [], editor: [] },
      families: ['crash', 'pause'],
      quietBefore: s(3),
    },
  },
});

export default linkFixes([
  design({
    name: 'origin-outage',
    title: 'Origin outage with a short TTL',
    question: 'Are requests lost when the origin is down for 3 s and cached pages expire after 1 s?',
    explanation:
      'Cached pages expire after one second, and an edge must then ask the origin. While the origin is down, the edge returns errors, even though it still has the expired page.',
    fixedBy: ['origin-outage-stale-if-error', 'origin-outage-second-origin'],
    with: { control: 'max-age=1' },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'origin-outage-stale-if-error',
    title: 'Origin outage with stale-if-error',
    question:
      'Is every request served during an origin outage when caches may return a stale page instead of an error?',
    explanation:
      'The stale-if-error directive allows a cache to serve an expired page when the origin fails. Readers get a slightly old page instead of an error.',
    with: { control: 'max-age=1, stale-if-error=60' },
    expect: holds(),
  }),
  design({
    name: 'origin-outage-second-origin',
    title: 'Origin failover',
    question: 'Is every request served during an origin outage when the caches can fail over to a second origin?',
    explanation:
      'An edge that gets no response from the first origin asks a second one. Expired pages are still refreshed, so readers get neither errors nor stale pages.',
    with: { control: 'max-age=1', origins: 2 },
    expect: holds(),
  }),
]);
