/** A new version starts but never becomes ready, after the old version has been stopped to make room for it. */
import { LATENCY_SLO, latencySlo, count, holds, ms, s, violates } from '../sim/index.ts';
import { recreate, rolling, rollout, type RolloutStrategy } from '../models/index.ts';
import { isReleased, rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly Server[];
}

interface Own {
  readonly strategy: RolloutStrategy;
}

const PACE = { progressDeadline: s(3), rollBack: true } as const;

const design = defineVariants({
  tags: ['deployment', 'rolling update', 'recreate', 'readiness check', 'Kubernetes'],
  seed: 'stalled-release',
  params: { rate: count(200, { min: 10, max: 2_000, doc: 'requests per second' }) },
  duration: s(16),
  recovery: false,
  build({ world, duration, params: { rate } }, { strategy }: Own): Released {
    const versions = { old: {}, new: { getsReady: false } };
    const server = { versions, startUp: ms(500) };
    // Admission is limited because the servers' queues are unbounded: a traffic spike would keep them busy long after
    // it ended.
    const servers = rolloutService({ world, duration, servers: 8, spare: 2, server, rate, admits: 3_000 });
    world.node('release', { actor: rollout({ servers, replicas: 6, from: 'old', to: 'new', at: s(3), strategy }) });
    return { servers };
  },
  faults: () => [],
  checks: ({ servers }) => [latencySlo({ within: ms(500), share: 0.95, excuse: 'faults' }), isReleased(servers)],
  nemesis: { profiles: ['crashes', 'clocks', 'load'], limits: { ...RELEASE_LIMITS, spare: ['gate'] } },
});

export default linkFixes([
  design({
    name: 'unready-release-recreate',
    title: 'Recreate deployment that never becomes ready',
    question: 'Are requests served when all old servers are stopped first and the new version never becomes ready?',
    explanation:
      'The recreate strategy stops all old servers before it starts the new ones. The new version never becomes ready, so no server is left until the rollout times out and is rolled back.',
    fixedBy: ['unready-release-rolling'],
    with: { strategy: recreate(PACE) },
    expect: violates(LATENCY_SLO),
  }),
  design({
    name: 'unready-release-rolling',
    title: 'Rolling update that never becomes ready',
    question: 'Does a rolling update keep enough old servers when the new version never becomes ready?',
    explanation:
      'A rolling update replaces a few servers at a time, and continues only when the new ones are ready. They never are, so the rollout stalls while the remaining old servers keep serving.',
    with: { strategy: rolling(PACE) },
    expect: holds(),
  }),
]);
