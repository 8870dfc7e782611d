/** A gray failure: one replica in five responds 30 times more slowly and dominates tail latency. */
import { count, holds, ms, s, slow, span, violates } from '../sim/index.ts';
import { hedge, type Policy } from '../models/index.ts';
import {
  P99_SLO,
  replicatedService,
  replicatedServiceChecks,
  replicatedServiceNemesis,
} from './worlds/replicated-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['overload and resilience', 'tail latency', 'p99', 'hedged requests', 'gray failure'],
  seed: 'slow-replica',
  params: {
    rate: count(120, { min: 1, max: 800, doc: 'requests per second' }),
    faultFor: span('5s', 'how long the replica is slow'),
  },
  duration: s(15),
  recovery: s(2),
  build: ({ world, params, duration }, own: { policies: Policy[] }) =>
    replicatedService({ world, duration, rate: params.rate, ...own }),
  faults: ({ replicas, params }) => [slow({ node: replicas[0] ?? 'r1', at: s(4), for: params.faultFor, factor: 30 })],
  checks: replicatedServiceChecks,
  nemesis: replicatedServiceNemesis,
});

export default linkFixes([
  design({
    name: 'slow-replica',
    title: 'Tail latency from a slow replica',
    question: 'Does p99 latency stay low with round robin when one of five replicas is slow for 5 s?',
    explanation:
      'Round robin sends one request in five to the slow replica, where it waits in a queue. The median hardly changes, but p99 latency is that of the slowest replica.',
    fixedBy: ['slow-replica-hedged'],
    with: { policies: [] },
    expect: violates(P99_SLO),
  }),
  design({
    name: 'slow-replica-hedged',
    title: 'Hedged requests',
    question: 'Does p99 latency stay low with hedged requests when one of five replicas is slow for 5 s?',
    explanation:
      "A request with no response after 25 ms, five times the mean, is also sent to the next replica, and the first response wins. The other attempt is cancelled, so that the slow replica's queue does not fill with finished requests.",
    // The budget covers the 20 % of requests that go to the slow replica, plus the usual 1 %.
    with: { policies: [hedge({ after: ms(25), budget: { share: 0.3, initial: 50, max: 200 } })] },
    expect: holds(),
  }),
]);
