/** Load steps up, and the autoscaler adds replicas too late. */
import { count, holds, s, violates, type Micros } from '../sim/index.ts';
import { STEP_SLO, scaledService, scaledServiceChecks, scaledServiceNemesis } from './worlds/scaled-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'overload and resilience',
    'autoscaling',
    'autoscaler',
    'SLO',
    'headroom',
    'capacity planning',
    'horizontal scaling',
  ],
  seed: 'scale-up-lag',
  params: {
    rate: count(80, { min: 1, max: 300, doc: 'requests per second before the step; one replica can handle 100' }),
  },
  duration: s(26),
  recovery: false,
  build: ({ world, params, duration }, own: { min: number; target: number; every: Micros }) =>
    scaledService({ world, duration, rate: params.rate, startUp: s(5), ...own }),
  checks: scaledServiceChecks,
  nemesis: scaledServiceNemesis,
});

export default linkFixes([
  design({
    name: 'scale-up-lag',
    title: 'Autoscaling lag',
    question: 'Is the SLO met while an autoscaler adds replicas after load rises by a factor of 2.5?',
    explanation:
      'The autoscaler runs its replicas at nearly full utilisation, so there is no headroom for the step. It takes up to five seconds to notice and five more to start new replicas. Meanwhile the existing ones receive twice their capacity.',
    fixedBy: ['scale-up-headroom'],
    with: { min: 1, target: 4, every: s(5) },
    expect: violates(STEP_SLO),
  }),
  design({
    name: 'scale-up-headroom',
    title: 'Autoscaling with headroom',
    question: 'Is the SLO met when load rises by a factor of 2.5 and the pool keeps enough headroom?',
    explanation:
      'The autoscaler evaluates every second and runs its replicas at 25 % utilisation, which leaves capacity for the step and for the loss of one replica. Headroom costs extra replicas at all times, and faster scaling cannot replace it.',
    with: { min: 4, target: 0.5, every: s(1) },
    expect: holds(),
  }),
]);
