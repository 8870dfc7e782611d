/** A new version starts and never gets ready, and the old one has been stopped to make room for it. */
import { ANSWERED_IN_TIME, latencySlo, count, holds, ms, s, violates } from '../sim/index.ts';
import { recreate, rolling, rollout, type RolloutStrategy } from '../models/index.ts';
import { isReleased, releasedService, RELEASE_LIMITS, type Server } from './worlds/released-service.ts';
import { sharing } from './worlds/sharing.ts';

interface Released {
  readonly servers: readonly Server[];
}

interface Own {
  readonly strategy: RolloutStrategy;
}

const PACE = { progressDeadline: s(3), takesBack: true } as const;

const design = sharing({
  seed: 'stalled-release',
  params: { rate: count(200, { min: 10, max: 2_000, doc: 'requests a second' }) },
  duration: s(16),
  recovery: false,
  build({ world, duration, params: { rate } }, { strategy }: Own): Released {
    const versions = { old: {}, new: { getsReady: false } };
    const server = { versions, startUp: ms(500) };
    // Servers queue without bound: a crowd that they let in would keep them busy long after it has gone.
    const servers = releasedService({ world, duration, servers: 8, spare: 2, server, rate, admits: 3_000 });
    world.node('release', { actor: rollout({ servers, replicas: 6, from: 'old', to: 'new', at: s(3), strategy }) });
    return { servers };
  },
  faults: () => [],
  checks: ({ servers }) => [latencySlo({ within: ms(500), share: 0.95, excuse: 'faults' }), isReleased(servers)],
  nemesis: { profiles: ['crashes', 'clocks', 'load'], limits: { ...RELEASE_LIMITS, spare: ['gate'] } },
});

export default [
  design({
    name: 'stalled-release',
    question: 'Who serves customers while a new version starts that never gets ready?',
    with: { strategy: recreate(PACE) },
    expect: violates(ANSWERED_IN_TIME),
  }),
  // Old servers stop when new ones are ready, which these never are.
  design({
    name: 'stalled-release-rolling',
    question: 'Do enough old servers stay when the new version never gets ready?',
    with: { strategy: rolling(PACE) },
    expect: holds(),
  }),
];
