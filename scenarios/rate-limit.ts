/** A burst of requests straddles the boundary between two windows of a rate limiter. */
import { choice, count, holds, ms, s, span, trafficSpike, violates } from '../sim/index.ts';
import {
  burstAndRate,
  fixedWindow,
  leakingBucket,
  limiter,
  slidingWindowCounter,
  slidingWindowLog,
  tokenBucket,
  type LimiterPolicy,
} from '../models/index.ts';
import {
  GATE_KEEPS,
  gateKeeps,
  limitChecks,
  limitedService,
  limitHolds,
  limitNemesis,
  tenantOf,
} from './worlds/limited-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

type Policy = LimiterPolicy<unknown>;

const design = defineVariants({
  tags: ['rate limiting', 'rate limiter', 'throttling', 'burst'],
  seed: 'edge-burst',
  params: {
    limit: count(100, { min: 1, max: 1_000, doc: 'requests per second that a tenant is allowed' }),
    rate: count(60, { min: 1, max: 500, doc: 'requests per second that the tenant sends' }),
    spikeFor: span('800ms', 'how long the tenant sends 20 times as many'),
  },
  duration: s(15),
  recovery: s(2),
  build: ({ world, params, duration }, own: { policy: Policy; afterCrash?: 'wait' }) =>
    limitedService({
      world,
      duration,
      rate: params.rate,
      gateway: (target) => limiter({ target, keyOf: tenantOf, ...own }),
    }),
  faults: ({ clients, params }) => [
    trafficSpike({ nodes: clients, at: s(5) - ms(300), for: params.spikeFor, factor: 20 }),
  ],
  nemesis: limitNemesis,
});

const SLIDING = {
  'sliding-window-log': (limit: number) => slidingWindowLog({ limit }) as Policy,
  'sliding-window-counter': (limit: number) => slidingWindowCounter({ limit }) as Policy,
};

/** Splits a limit into a bucket's size and rate, so that a full bucket and a second of refills stay within it. */
function bucketFor(limit: number): { readonly burst: number; readonly rate: number } {
  const burst = Math.ceil(limit / 5);
  return { burst, rate: limit - burst };
}

/** A bucket needs a size and a rate of at least 1. */
const BUCKET_PARAMS = {
  limit: count(100, { min: 2, max: 1_000, doc: 'requests per second that a tenant is allowed' }),
};

export default linkFixes([
  design({
    name: 'rate-limit-fixed-window',
    title: 'Fixed window rate limiter',
    question: 'Does a fixed window enforce a per-second limit when a burst straddles the boundary between two windows?',
    explanation:
      'A fixed window counter admits its full limit at the end of one window and again at the start of the next, so a burst across the boundary gets nearly twice the limit within half a second.',
    fixedBy: ['rate-limit-sliding-window', 'rate-limit-token-bucket', 'rate-limit-leaky-bucket'],
    with: ({ limit }) => ({ policy: fixedWindow({ limit }) as Policy }),
    checks: (built) => {
      const { limit } = built.params;
      return [...limitChecks(limit, built), ...gateKeeps({ limit, window: s(1) })];
    },
    expect: violates(['the limit holds in any second', GATE_KEEPS]),
  }),
  design({
    name: 'rate-limit-sliding-window',
    title: 'Sliding window rate limiter',
    question: 'Does a sliding window enforce a per-second limit under the same burst?',
    explanation:
      "The sliding window log enforces the limit in every second. The sliding window counter stores two numbers instead of a hundred timestamps and gives the guarantee of a token bucket: a burst up to the limit, then no more than the limit's rate.",
    params: {
      policy: choice<keyof typeof SLIDING>(
        'sliding-window-log',
        ['sliding-window-log', 'sliding-window-counter'],
        'rate limiting algorithm',
      ),
    },
    with: ({ limit, policy }) => ({ policy: SLIDING[policy](limit), afterCrash: 'wait' }),
    checks: (built) => {
      const { limit, policy } = built.params;
      const [inAnySecond, ...others] = limitChecks(limit, built);
      const bursts = limitHolds(burstAndRate(limit, limit, s(1)), 'bursts and rate stay within the limit');
      return policy === 'sliding-window-log' && inAnySecond !== undefined
        ? [inAnySecond, ...gateKeeps({ limit, window: s(1) }), bursts, ...others]
        : [bursts, ...gateKeeps({ rate: limit, burst: limit }), ...others];
    },
    expect: holds(),
  }),
  design({
    name: 'rate-limit-token-bucket',
    title: 'Token bucket rate limiter',
    question: 'Does a token bucket enforce a per-second limit under the same burst?',
    explanation:
      'Each request takes a token from a bucket that holds 20 and is refilled with 80 per second, and is rejected if there is none. A burst can use the saved tokens at once, and then continues at the refill rate. There is no window boundary, so no second has more than 100 requests.',
    params: BUCKET_PARAMS,
    with: ({ limit }) => ({ policy: tokenBucket(bucketFor(limit)) as Policy, afterCrash: 'wait' }),
    checks: (built) => [...limitChecks(built.params.limit, built), ...gateKeeps(bucketFor(built.params.limit))],
    expect: holds(),
  }),
  design({
    name: 'rate-limit-leaky-bucket',
    title: 'Leaky bucket rate limiter',
    question: 'Does a leaky bucket enforce a per-second limit under the same burst?',
    explanation:
      'Requests wait in a short queue that drains at a constant rate of 80 per second, and are rejected when it is full. Unlike a token bucket, it smooths a burst instead of letting it through, at the cost of the time in the queue.',
    params: BUCKET_PARAMS,
    with({ limit }) {
      const { rate } = bucketFor(limit);
      return { policy: leakingBucket({ rate, queue: Math.floor(rate / 10) }) as Policy, afterCrash: 'wait' };
    },
    checks: (built) => limitChecks(built.params.limit, built),
    expect: holds(),
  }),
]);
