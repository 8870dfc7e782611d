/** A region comes back and goes again, and everybody follows it each time. */
import { latencySlo, choice, count, crashLoop, holds, ms, s, violates } from '../sim/index.ts';
import { globalService, somebodyMoves, type GlobalServiceOptions } from './worlds/global-service.ts';
import { sharing } from './worlds/sharing.ts';

const SERVED = 'nine requests of ten are answered in time';

/** Longer than a region that comes and goes is there at a time. */
const QUIET = { quiet: s(6) } as const;
const MANY_CHECKS = 30;

const design = sharing({
  seed: 'flapping-region',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests a second' }) },
  duration: s(20),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'failBack' | 'up'>) =>
    globalService({ world, duration, rate: params.rate, connectedFor: ms(500), ...own }),
  faults: () => [crashLoop({ node: 'east', at: s(3), for: s(12), every: ms(2_400), down: ms(1_000) })],
  checks: (built) => [latencySlo({ within: ms(300), share: 0.9, name: SERVED }), somebodyMoves(built)],
  // One region comes and goes, or only goes.
  nemesis: {
    profiles: ['crashes', 'mixed'],
    limits: {
      roles: { client: [], name: [], resolver: [], 'name-server': [], checker: [] },
      families: ['crash'],
      maxFaults: 1,
    },
  },
});

export default [
  // Each time it has answered three checks everybody goes back, and finds out by failing that it is gone.
  design({
    name: 'flapping-region',
    question: 'A region comes back and goes again: what do users get who are sent there each time it is well?',
    with: {},
    expect: violates(SERVED),
  }),
  design({
    name: 'flapping-region-hysteresis',
    question:
      'A region comes back and goes again: are users spared who are sent there only when it has been well for a while?',
    params: {
      by: choice<'quiet' | 'checks'>(
        'quiet',
        ['quiet', 'checks'],
        'the name server waits, or checkers want to see it well more often than they want to see it ill',
      ),
    },
    with: ({ by }) => (by === 'quiet' ? { failBack: QUIET } : { up: MANY_CHECKS }),
    expect: holds(),
  }),
];
