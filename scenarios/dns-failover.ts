/** A region is down, but DNS still resolves the service to it. */
import { count, crash, holds, hours, NO_REQUEST_LOST, noRequestLost, s, violates } from '../sim/index.ts';
import { globalService, siteMarkedUnhealthy, type GlobalServiceOptions } from './worlds/global-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'disaster recovery',
    'multi-region',
    'DNS failover',
    'TTL',
    'health check',
    'global server load balancing',
    'region outage',
  ],
  seed: 'dead-region',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests per second' }) },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'ttl' | 'holds' | 'several'>) =>
    globalService({ world, duration, rate: params.rate, ...own }),
  faults: () => [crash({ node: 'east', at: s(3), for: s(5) })],
  // Detection takes three health checks, DNS records have a TTL of 500 ms, and each connected client must fail once.
  checks: (built) => [noRequestLost({ needs: ['site'], within: s(3) }), siteMarkedUnhealthy(built)],
  // Only one region fails at a time.
  nemesis: {
    profiles: ['crashes', 'zones', 'mixed'],
    limits: {
      roles: { client: [], name: [], resolver: [], 'name-server': [], checker: [] },
      families: ['crash', 'pause', 'zone'],
    },
  },
});

export default linkFixes([
  design({
    name: 'dns-failover-long-ttl',
    title: 'DNS failover with a long TTL',
    question: 'Do clients leave a region that is down for 5 s when its DNS record has a TTL of one day?',
    explanation:
      'Health checks remove the failed region from DNS, but resolvers may cache the old record for a day. Their clients keep going to the failed region until it returns.',
    fixedBy: ['dns-failover-short-ttl', 'dns-failover-multiple-addresses'],
    with: { ttl: hours(24) },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'dns-failover-ignored-ttl',
    title: 'DNS resolver that ignores the TTL',
    question: 'Does a short TTL help in a region outage when a resolver caches records for an hour regardless?',
    explanation:
      'The DNS record is correct again after a second, but one resolver ignores the TTL and caches the old address for an hour. Its clients keep going to the failed region.',
    fixedBy: ['dns-failover-multiple-addresses'],
    with: { holds: hours(1) },
    expect: violates(NO_REQUEST_LOST),
  }),
  design({
    name: 'dns-failover-multiple-addresses',
    title: 'DNS records with several addresses',
    question:
      'Do clients survive a region outage when a resolver caches records for an hour but they list both regions?',
    explanation:
      'Each DNS response lists both regions. A client that cannot reach one address tries the other, so it does not depend on its resolver to refresh the record.',
    with: { holds: hours(1), several: true },
    expect: holds(),
  }),
  design({
    name: 'dns-failover-short-ttl',
    title: 'DNS failover with a short TTL',
    question: 'Do all clients leave a failed region within 3 s when the DNS TTL is 500 ms?',
    explanation:
      'Health checks remove the failed region from DNS, and resolvers cache a record for only 500 ms. Clients therefore move to the other region within the detection time plus the TTL.',
    expect: holds(),
  }),
]);
