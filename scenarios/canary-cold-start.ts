/** A good version is slow while it warms up, like any server that has just started, and canary analysis rejects it. */
import { undecided } from '../sim/base/diagnostics/undecided.ts';
import { count, holds, ms, s, violates, type Check, type NodeRef } from '../sim/index.ts';
import { rollout, steppedCanary, type RolloutState } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { isReleased, rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly Server[];
  readonly release: NodeRef;
}

interface Own {
  readonly baseline: number;
}

const REACHES = 'a good version reaches every server';

const reachesAll = ({ release, servers }: Released): Check =>
  endCheck({
    name: REACHES,
    kind: 'slo',
    promise: 'the version is not rolled back',
    evaluate(view) {
      const { stage, given } = view.state<RolloutState>(release) ?? {};
      if (stage === undefined)
        return undecided('state-unreadable', 'the rollout controller is down at the end of the run');
      const message = `the rollout is ${stage}, and ${given} servers have the new version`;
      if (stage === 'done') return held(message);
      const errors = servers.reduce((sum, { id }) => sum + view.metrics.counter(id, 'errors').value, 0);
      return violated(`${message}; the servers returned ${errors} errors`, {
        at: view.now,
        operations: [],
        nodes: [release.id],
      });
    },
  });

const design = defineVariants({
  tags: ['deployment', 'canary release', 'canary analysis', 'cold start', 'rollback'],
  seed: 'blamed-canary',
  params: { rate: count(200, { min: 50, max: 2_000, doc: 'requests per second' }) },
  duration: s(60),
  recovery: false,
  build({ world, duration, params: { rate } }, { baseline }: Own): Released {
    const versions = { old: { serviceTime: ms(3) }, new: { serviceTime: ms(3) } };
    // A cold server takes 12 ms per request, and anything over 10 ms counts as late.
    const server = { versions, startUp: s(1), warmUp: { for: s(10), factor: 4 }, maxLatency: ms(10) };
    const servers = rolloutService({ world, duration, servers: 8, spare: 2, server, rate });
    const strategy = steppedCanary({
      steps: [{ weight: 20 }, { pause: s(15) }],
      analysis: { interval: s(2), successRate: 0.9, failureLimit: 1 },
      baseline,
    });
    const plan = { servers, replicas: 6, from: 'old', to: 'new', at: s(2), strategy };
    return { servers, release: world.node('release', { actor: rollout(plan) }) };
  },
  faults: () => [],
  checks: (built) => [reachesAll(built), isReleased(built.servers)],
  // Faults spare the servers, because a fault on the canary's machine can reasonably be attributed to its version.
  nemesis: { profiles: ['clocks'], limits: { roles: { ...RELEASE_LIMITS.roles, server: [] } } },
});

export default linkFixes([
  design({
    name: 'canary-cold-start',
    title: 'Canary rolled back for a cold start',
    question: 'Is a good version rolled back only because its servers are still warming up?',
    explanation:
      'The canary has just started, so it is slow until it has warmed up, as any server would be. The analysis compares it with a fixed threshold, blames the new version and rolls it back.',
    fixedBy: ['canary-cold-start-baseline'],
    with: { baseline: 0 },
    expect: violates(REACHES),
  }),
  design({
    name: 'canary-cold-start-baseline',
    title: 'Canary compared with a fresh baseline',
    question: 'Is a good version released when the canary is compared with a baseline of freshly started old servers?',
    explanation:
      'A server with the old version starts at the same time as the canary, and the analysis compares the two. Both are equally slow while they warm up, so the good version is released.',
    with: { baseline: 1 },
    expect: holds(),
  }),
]);
