/** One slow leaf, the least essential of all services, exhausts every pool upstream. */
import { count, holds, ms, s, slow, sometimes, span, violates } from '../sim/index.ts';
import { bulkhead, circuitBreaker, errorRate, fallback, timeoutPolicy } from '../models/index.ts';
import { sharing } from './worlds/sharing.ts';
import { PAGES_COME, shopChecks, shopGraph, shopNemesis, type ShopOptions } from './worlds/shop-graph.ts';

const design = sharing({
  seed: 'cascading-failure',
  params: {
    rate: count(80, { min: 1, max: 300, doc: 'pages a second' }),
    faultFor: span('5s', 'how long ratings are slow'),
  },
  duration: s(14),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<ShopOptions, 'reviews'>) =>
    shopGraph({ world, duration, rate: params.rate, ...own }),
  faults: ({ ratings, params }) => [slow({ node: ratings, at: s(3), for: params.faultFor, factor: 40 })],
  checks: shopChecks,
  nemesis: shopNemesis,
});

/** What stands around a call for reviews, the first outermost. */
const contained = [
  // A page without reviews is a page.
  fallback({ answer: () => ({ by: 'nobody' }) }),
  // Once most of the last twenty calls failed nobody waits for them any more; five probes a second find out when that is over.
  circuitBreaker({ trip: errorRate({ size: 20, minimumCalls: 10 }), openFor: s(1), probes: 5 }),
  // However slow they are, they hold six threads at most.
  bulkhead({ limit: 6 }),
  timeoutPolicy({ after: ms(250) }),
];

export default [
  // Callers of the slow service wait, each holding a thread, then their callers; soon every thread of the shop waits for reviews, and pages
  // that never needed any do not come either.
  design({
    name: 'cascading-failure',
    question:
      'Ratings are slow for five seconds: do pages of the shop still come, when every call waits for its answer?',
    with: { reviews: { deadline: s(10) } },
    expect: violates(PAGES_COME),
  }),
  // The shop waits for reviews for a quarter of a second, in six of its twenty threads, stops asking while they fail, and serves pages
  // without them.
  design({
    name: 'cascading-failure-contained',
    question:
      'Ratings are slow for five seconds: do pages of the shop still come, with a breaker, a bulkhead and a fallback?',
    with: { reviews: { policies: contained, propagates: 'always' } },
    // The breaker can open before every thread of ratings is taken: what shows that they were slow is a page without them.
    checks: (built) => [
      ...shopChecks(built).filter(({ kind }) => kind !== 'sometimes'),
      sometimes(
        'a page comes without its reviews',
        ({ metrics }) => metrics.counter(built.shop.id, 'reviews fallback').value > 0,
        { roles: ['client'] },
      ),
    ],
    expect: holds(),
  }),
];
