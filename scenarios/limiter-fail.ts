/** Gateways cannot reach the store that holds their counters, while a tenant exceeds its rate limit by 30 %. */
import { count, goodputRecovers, holds, partition, s, span, violates } from '../sim/index.ts';
import { scripted } from '../models/index.ts';
import { centralService, limitChecks, limitNemesis } from './worlds/limited-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['rate limiting', 'rate limiter', 'fail open', 'fail closed', 'network partition'],
  seed: 'limiter-fail-open',
  params: {
    limit: count(100, { min: 1, max: 1_000, doc: 'requests per second that a tenant is allowed' }),
    rate: count(130, { min: 1, max: 500, doc: 'requests per second that the tenant sends' }),
    faultFor: span('3s', 'how long the store is unreachable'),
  },
  duration: s(15),
  recovery: s(2),
  build: ({ world, params: { limit, rate }, duration }, own: { onStoreFailure: 'open' | 'closed' }) =>
    centralService({ world, duration, limit, rate, counting: scripted, ...own }),
  faults: ({ gateways, store, params }) => [
    partition({ groups: [gateways, store === undefined ? [] : [store]], at: s(4), for: params.faultFor }),
  ],
  // Only 25 % of goodput is required: a slow gateway keeps consuming quota for requests that it has rejected, because
  // the store counts them too late.
  checks: (built) => [...limitChecks(built.params.limit, built), goodputRecovers({ within: s(2), share: 0.25 })],
  nemesis: limitNemesis,
});

export default linkFixes([
  design({
    name: 'limiter-fail-open',
    title: 'Rate limiter that fails open',
    question: 'Does the rate limit hold when gateways admit every request while the counter store is unreachable?',
    explanation:
      'Gateways that cannot reach the counter store admit every request. The service stays available, but the tenant exceeds its limit for as long as the partition lasts.',
    fixedBy: ['limiter-fail-closed'],
    with: { onStoreFailure: 'open' },
    expect: violates('the limit holds in any second'),
  }),
  design({
    name: 'limiter-fail-closed',
    title: 'Rate limiter that fails closed',
    question: 'Does the rate limit hold when gateways reject every request while the counter store is unreachable?',
    explanation:
      'Gateways reject requests that they cannot count. The limit holds, no request is served during the outage, and service resumes as soon as the store is reachable.',
    with: { onStoreFailure: 'closed' },
    expect: holds(),
  }),
]);
