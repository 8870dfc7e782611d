/** A region repeatedly fails and recovers, and traffic returns to it each time. */
import { latencySlo, choice, count, crashLoop, holds, ms, s, violates } from '../sim/index.ts';
import { globalService, siteMarkedUnhealthy, type GlobalServiceOptions } from './worlds/global-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const SERVED = '90 % of requests meet the latency SLO';

/** This is longer than the flapping region stays up at a time. */
const QUIET = { quiet: s(6) } as const;
const MANY_CHECKS = 30;

const design = defineVariants({
  tags: ['disaster recovery', 'multi-region', 'flapping', 'failback', 'hysteresis', 'health check', 'crash loop'],
  seed: 'flapping-region',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests per second' }) },
  duration: s(20),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'failBack' | 'up'>) =>
    globalService({ world, duration, rate: params.rate, connectedFor: ms(500), ...own }),
  faults: () => [crashLoop({ node: 'east', at: s(3), for: s(12), every: ms(2_400), down: ms(1_000) })],
  checks: (built) => [latencySlo({ within: ms(300), share: 0.9, name: SERVED }), siteMarkedUnhealthy(built)],
  // One region flaps or crashes.
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { client: [], name: [], resolver: [], 'name-server': [], checker: [] },
      families: ['crash'],
      maxFaults: 1,
    },
  },
});

export default linkFixes([
  design({
    name: 'flapping-region',
    title: 'Flapping region',
    question: 'Is the latency SLO met when traffic fails back to a flapping region as soon as it looks healthy?',
    explanation:
      'The region keeps crashing and restarting. After three successful health checks all clients return to the region, and their requests fail when it goes down again.',
    fixedBy: ['flapping-region-hysteresis'],
    expect: violates(SERVED),
  }),
  design({
    name: 'flapping-region-hysteresis',
    title: 'Failback with hysteresis',
    question:
      'Is the latency SLO met when traffic fails back to a flapping region only after it has been stable for a while?',
    explanation:
      'Traffic leaves a failing region quickly, but returns only after the region has been healthy for several seconds. The flapping region never stays up that long, so clients remain in the stable one.',
    params: {
      by: choice<'quiet' | 'checks'>(
        'quiet',
        ['quiet', 'checks'],
        'quiet: the name server delays failback; checks: recovery needs more health checks than failure does',
      ),
    },
    with: ({ by }) => (by === 'quiet' ? { failBack: QUIET } : { up: MANY_CHECKS }),
    expect: holds(),
  }),
]);
