/**
 * A new version leaks memory. It works for ten minutes, and then all servers that run it crash at about the same time.
 */
import { LATENCY_SLO, latencySlo, badVersion, count, holds, ms, s, violates } from '../sim/index.ts';
import { regionByRegion, rolling, rollout, type RolloutStrategy } from '../models/index.ts';
import { isReleased, rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly Server[];
}

interface Own {
  strategy(regions: readonly (readonly Server[])[]): RolloutStrategy;
}

const REGIONS = 3;
const MINUTE = s(60);
const RELEASE_AT = 2 * MINUTE;

const design = defineVariants({
  tags: ['deployment', 'memory leak', 'bake time', 'staged rollout', 'correlated failure'],
  seed: 'leaky-release',
  params: { rate: count(3, { min: 1, max: 100, doc: 'requests per second' }) },
  duration: 45 * MINUTE,
  recovery: false,
  build({ world, duration, params: { rate } }, { strategy }: Own): Released {
    const server = { versions: { old: {}, new: {} }, startUp: s(5) };
    const servers = rolloutService({ world, duration, servers: 2 * REGIONS, server, rate, probes: s(1) });
    const regions = Array.from({ length: REGIONS }, (_, i) => servers.slice(2 * i, 2 * i + 2));
    const plan = { servers, from: 'old', to: 'new', at: RELEASE_AT, strategy: strategy(regions) };
    world.node('release', { actor: rollout(plan) });
    return { servers };
  },
  faults: () => [badVersion({ at: 0, nodes: '*', version: 'new', diesAfter: 10 * MINUTE, down: MINUTE })],
  checks: ({ servers }) => [latencySlo({ within: ms(500), share: 0.99 }), isReleased(servers)],
  // The version is bad from before its release to the end of the run: baking cannot catch one that turns bad after it has reached every region.
  // The analysis reads the servers' own counters, which show neither the errors that a bad-version fault injects nor late responses.
  nemesis: {
    profiles: ['clocks', 'releases'],
    limits: ({ duration }) => ({
      ...RELEASE_LIMITS,
      releaseEffects: ['dies'],
      quietBefore: 0,
      quietAfter: 0,
      minDuration: duration - RELEASE_AT,
    }),
  },
});

export default linkFixes([
  design({
    name: 'memory-leak-rollout',
    title: 'Memory leak released everywhere',
    question:
      'Does a service stay available when a version with a slow memory leak is rolled out to all regions at once?',
    explanation:
      'The new version works for ten minutes before it runs out of memory, and the rollout reaches every server much sooner. All servers then crash at about the same time.',
    fixedBy: ['memory-leak-rollout-bake-time'],
    with: { strategy: () => rolling() },
    expect: violates(LATENCY_SLO),
  }),
  design({
    name: 'memory-leak-rollout-bake-time',
    title: 'Regional rollout with bake time',
    question: 'Does a bake time of 15 minutes per region keep a version with a memory leak out of the other regions?',
    explanation:
      "The rollout waits for 15 minutes after each region, which is longer than the leak takes to show. Only the first region's servers crash, while the other regions keep serving with the old version.",
    with: {
      strategy: (regions) =>
        regionByRegion({ regions, bake: 15 * MINUTE, analysis: { interval: s(20), consecutiveErrorLimit: 1 } }),
    },
    expect: holds(),
  }),
]);
