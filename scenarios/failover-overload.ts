/** Two regions each run at 60 % utilisation, and one of them must take over all traffic. */
import { latencySlo, count, crash, holds, ms, s, violates } from '../sim/index.ts';
import { globalService, siteMarkedUnhealthy, type GlobalServiceOptions } from './worlds/global-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const SERVED = '80 % of requests meet the latency SLO';

const design = defineVariants({
  tags: ['disaster recovery', 'multi-region', 'failover', 'load shedding', 'capacity planning', 'SLO'],
  seed: 'failover-overload',
  params: { rate: count(120, { min: 1, max: 1_000, doc: 'requests per second; two workers can handle 100' }) },
  duration: s(16),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'workers' | 'queue' | 'up'>) =>
    globalService({ world, duration, rate: params.rate, ...own }),
  faults: () => [crash({ node: 'east', at: s(3), for: s(9) })],
  checks: (built) => [latencySlo({ within: ms(300), share: 0.8, name: SERVED }), siteMarkedUnhealthy(built)],
  // One region fails, once. Two workers can serve at most five requests in six, so in a longer outage chance decides
  // whether they reach 80 %.
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { client: [], name: [], resolver: [], 'name-server': [], checker: [] },
      families: ['crash'],
      maxFaults: 1,
      maxDuration: s(9),
    },
  },
});

export default linkFixes([
  design({
    name: 'failover-overload',
    title: 'Failover overloads the remaining region',
    question:
      'Is the latency SLO met when one of two regions at 60 % utilisation fails and the other accepts all traffic?',
    explanation:
      'When one region fails, the other receives 120 % of its capacity. Requests queue there until they time out, and their retries add more load, so few are served in time.',
    fixedBy: ['failover-overload-shedding', 'failover-overload-headroom'],
    with: { workers: 2 },
    expect: violates(SERVED),
  }),
  design({
    name: 'failover-overload-shedding',
    title: 'Regional failover with load shedding',
    question:
      'Is the latency SLO met when one of two regions at 60 % utilisation fails and the other sheds excess load?',
    explanation:
      'The remaining region bounds its queue and immediately rejects the requests that do not fit. The queue stays short, so the requests that it accepts are served in time.',
    with: { workers: 2, queue: 12, up: 8 },
    expect: holds(),
  }),
  design({
    name: 'failover-overload-headroom',
    title: 'Regional failover with spare capacity',
    question: 'Is the latency SLO met when one of two regions fails and each has capacity for all traffic?',
    explanation:
      'Each region has enough capacity for all traffic, so one can take over from the other without queueing. The cost is that most of this capacity is idle in normal operation.',
    with: { workers: 4 },
    expect: holds(),
  }),
]);
