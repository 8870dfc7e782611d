/** Four gateways each grant a tenant the full rate limit, because each sees only a quarter of its requests. */
import { count, holds, s, span, trafficSpike, violates } from '../sim/index.ts';
import { limiter, slidingWindowLog } from '../models/index.ts';
import { limitChecks, limitedService, limitNemesis, tenantOf } from './worlds/limited-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['rate limiting', 'rate limiter', 'per-tenant quota', 'local counters', 'sticky routing'],
  seed: 'unsynced-gateways',
  params: {
    limit: count(50, { min: 1, max: 1_000, doc: 'requests per second that a tenant is allowed' }),
    rate: count(20, { min: 1, max: 500, doc: 'requests per second that each of four tenants sends' }),
    spikeFor: span('2s', 'how long the tenants send 10 times as many'),
  },
  duration: s(15),
  recovery: s(2),
  build: ({ world, params: { limit, rate }, duration }, own: { sticky: boolean }) =>
    limitedService({
      world,
      duration,
      rate,
      tenants: 4,
      gateways: 4,
      gateway: (target) =>
        limiter({ target, policy: slidingWindowLog({ limit }), keyOf: tenantOf, afterCrash: 'wait' }),
      ...own,
    }),
  faults: ({ clients, params }) => [trafficSpike({ nodes: clients, at: s(5), for: params.spikeFor, factor: 10 })],
  checks: (built) => limitChecks(built.params.limit, built),
  nemesis: limitNemesis,
});

export default linkFixes([
  design({
    name: 'rate-limit-local-counters',
    title: 'Rate limiter with local counters',
    question: 'Does a per-tenant rate limit hold when each gateway counts only its own requests?',
    explanation:
      'Each of four gateways counts only the requests that it receives, and grants a tenant the full limit. Together they admit up to four times the limit.',
    fixedBy: ['rate-limit-local-counters-sticky'],
    with: { sticky: false },
    expect: violates('the limit holds in any second'),
  }),
  design({
    name: 'rate-limit-local-counters-sticky',
    title: 'Rate limiter with sticky routing',
    question: 'Does a per-tenant rate limit hold with local counters when each tenant always uses the same gateway?',
    explanation:
      'Each tenant uses one gateway, which sees all its requests, so no shared store is needed. A tenant is not served while its gateway is down, because another gateway would start counting from zero.',
    with: { sticky: true },
    expect: holds(),
  }),
]);
