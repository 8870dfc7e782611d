/** Two regions at sixty per cent each, and one of them has to do it all. */
import { latencySlo, count, crash, holds, ms, s, violates } from '../sim/index.ts';
import { globalService, somebodyMoves, type GlobalServiceOptions } from './worlds/global-service.ts';
import { sharing } from './worlds/sharing.ts';

const SERVED = 'four requests of five are answered in time';

const design = sharing({
  seed: 'failover-overload',
  params: { rate: count(120, { min: 1, max: 1_000, doc: 'requests a second; two workers can do 100' }) },
  duration: s(16),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<GlobalServiceOptions, 'workers' | 'queue' | 'up'>) =>
    globalService({ world, duration, rate: params.rate, ...own }),
  faults: () => [crash({ node: 'east', at: s(3), for: s(9) })],
  checks: (built) => [latencySlo({ within: ms(300), share: 0.8, name: SERVED }), somebodyMoves(built)],
  // One region goes, once. Two workers serve five requests of six at best: over a longer outage, chance decides whether it is four of five.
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

export default [
  // Everybody moves to the region that is left, waits there behind everybody else, gives up, and comes again.
  design({
    name: 'failover-overload',
    question: 'One of two regions at 60 % is lost: what do users get when the other one takes all that come?',
    with: { workers: 2 },
    expect: violates(SERVED),
  }),
  // Somebody is refused, and the others are served. There is no room for moving twice: a region that comes and goes stays out.
  design({
    name: 'failover-overload-shedding',
    question: 'One of two regions at 60 % is lost: how many are served when the other one refuses what it cannot do?',
    with: { workers: 2, queue: 12, up: 8 },
    expect: holds(),
  }),
  design({
    name: 'failover-overload-headroom',
    question: 'One of two regions is lost: is everybody served when each has room for all?',
    with: { workers: 4 },
    expect: holds(),
  }),
];
