/** One slow, non-essential service at the end of a call chain exhausts every thread pool upstream. */
import { count, holds, ms, s, slow, span, violates } from '../sim/index.ts';
import { bulkhead, circuitBreaker, errorRate, fallback, timeoutPolicy } from '../models/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { PAGE_SLO, shopChecks, shopGraph, shopNemesis, type ShopOptions } from './worlds/shop-graph.ts';
import { someCount } from './worlds/stateful-checks.ts';

const design = defineVariants({
  tags: [
    'overload and resilience',
    'cascading failure',
    'circuit breaker',
    'bulkhead',
    'fallback',
    'timeout',
    'microservices',
    'thread pool exhaustion',
  ],
  seed: 'cascading-failure',
  params: {
    rate: count(80, { min: 1, max: 300, doc: 'page requests per second' }),
    faultFor: span('5s', 'how long the ratings service is slow'),
  },
  duration: s(14),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<ShopOptions, 'reviews'>) =>
    shopGraph({ world, duration, rate: params.rate, ...own }),
  faults: ({ ratings, params }) => [slow({ node: ratings, at: s(3), for: params.faultFor, factor: 40 })],
  checks: shopChecks,
  nemesis: shopNemesis,
});

/** The resilience policies around a call to the reviews service, outermost first. */
const contained = [
  // A page without reviews is still useful.
  fallback({ answer: () => ({ by: 'nobody' }) }),
  // The breaker opens when most of the last 20 calls have failed. Five probes per second detect recovery.
  circuitBreaker({ trip: errorRate({ size: 20, minimumCalls: 10 }), openFor: s(1), probes: 5 }),
  // Calls to the reviews service hold at most six threads, however slow they are.
  bulkhead({ limit: 6 }),
  timeoutPolicy({ after: ms(250) }),
];

export default linkFixes([
  design({
    name: 'cascading-failure',
    title: 'Cascading failure',
    question:
      'Does the shop keep serving pages when the ratings service is slow for 5 s and every caller waits for it?',
    explanation:
      'Each call to the slow ratings service blocks a thread of the reviews service, and each call to that blocks a thread of the shop. Soon every thread of the shop is waiting for reviews, and even pages that need no reviews fail.',
    fixedBy: ['cascading-failure-contained'],
    with: { reviews: { timeout: s(10) } },
    expect: violates(PAGE_SLO),
  }),
  design({
    name: 'cascading-failure-contained',
    title: 'Cascading failure contained by a circuit breaker',
    question:
      'Do a circuit breaker, a bulkhead and a fallback keep the shop serving pages while ratings are slow for 5 s?',
    explanation:
      'The shop waits at most 250 ms for reviews, uses at most six of its 20 threads for them, stops calling while they fail, and serves pages without them.',
    with: { reviews: { policies: contained, propagates: 'always' } },
    // The breaker can open before the ratings service runs out of threads, so the evidence of the slowdown is a page
    // served without reviews.
    checks: (built) => [
      ...shopChecks(built).filter(({ kind }) => kind !== 'sometimes'),
      someCount('a page is served without reviews', [built.shop], 'reviews fallback', { roles: ['client'] }),
    ],
    expect: holds(),
  }),
]);
