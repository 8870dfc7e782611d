/** Gateways that enforce a shared rate limit race to update the counter in their store. */
import { count, holds, s, span, trafficSpike, violates } from '../sim/index.ts';
import { readThenWrite, scripted } from '../models/index.ts';
import { centralService, limitChecks, limitNemesis, type CentralServiceOptions } from './worlds/limited-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'rate limiting',
    'rate limiter',
    'distributed counter',
    'race condition',
    'Redis',
    'atomic',
    'distributed rate limiter',
  ],
  seed: 'limit-race',
  params: {
    limit: count(100, { min: 1, max: 1_000, doc: 'requests per second that a tenant is allowed' }),
    rate: count(60, { min: 1, max: 500, doc: 'requests per second that the tenant sends' }),
    spikeFor: span('2s', 'how long the tenant sends 10 times as many'),
  },
  duration: s(15),
  recovery: s(2),
  build: ({ world, params: { limit, rate }, duration }, own: Pick<CentralServiceOptions, 'counting'>) =>
    centralService({ world, duration, limit, rate, ...own }),
  faults: ({ clients, params }) => [trafficSpike({ nodes: clients, at: s(5), for: params.spikeFor, factor: 10 })],
  checks: (built) => limitChecks(built.params.limit, built),
  nemesis: limitNemesis,
});

export default linkFixes([
  design({
    name: 'rate-limit-race',
    title: 'Rate limiter with a read-modify-write race',
    question: 'Does a shared rate limit hold when each gateway reads the counter and then writes it back?',
    explanation:
      'When two gateways read the counter before either writes it, two requests are admitted and one is counted. Races become more frequent with load, so the limit fails when it is needed most.',
    fixedBy: ['rate-limit-race-atomic'],
    with: { counting: readThenWrite },
    expect: violates('the limit holds in any second'),
  }),
  design({
    name: 'rate-limit-race-atomic',
    title: 'Rate limiter with an atomic script',
    question: 'Does a shared rate limit hold when the store counts and decides in one atomic step?',
    explanation:
      'A script in the store counts and decides atomically, so no two requests see the same count. It also saves a round trip.',
    with: { counting: scripted },
    expect: holds(),
  }),
]);
