/** A new version is found to fail requests, but the rollback must first restart the old version. */
import { count, holds, instantText, ms, s, violates } from '../sim/index.ts';
import type { Check, Micros, NodeRef, NodeView, WorldBuilder } from '../sim/index.ts';
import {
  requestMix,
  blueGreen,
  client,
  loadBalancer,
  openLoop,
  rollout,
  roundRobin,
  steppedCanary,
  trafficSplit,
  versionedServer,
  type ComponentProtocol,
  type BalancerPolicy,
  type CanaryAnalysisOptions,
  type CanaryStep,
  type RolloutStrategy,
  type TrafficOptions,
} from '../models/index.ts';
import { violated } from '../models/base/end-check.ts';
import { isReleased, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly Server[];
  readonly release: NodeRef;
}

interface Own {
  strategy(second: TrafficOptions): RolloutStrategy;
}

const WITHIN = s(1);
const BACK = 'a bad version is rolled back within 1 s of detection';
const ANALYSIS: CanaryAnalysisOptions = { interval: s(1), successRate: 0.9, requests: 20 };

const AT_ONCE: readonly CanaryStep[] = [{ weight: 100 }, { pause: s(5) }];

/** The error that the new version returns. */
const FAILED = 'error';
/** Errors that count against the rollback: those of the new version and of a server that is starting. */
const BAD = [FAILED, 'not-ready'];

const wayBack = ({ release }: Released): Check => ({
  name: BACK,
  kind: 'slo',
  promise: 'later requests are served by the old version',
  watches: () => [release.id],
  begin(view) {
    let noticedAt: Micros | undefined;
    return {
      handled({ phase }: NodeView) {
        if (phase === 'taking back') noticedAt ??= view.now;
      },
      finish() {
        const common = { check: BACK, kind: 'slo' } as const;
        if (noticedAt === undefined) {
          // If servers are down, the new version may never receive traffic.
          if (view.operations.every(({ error }) => error !== FAILED))
            return { ...common, status: 'held', message: 'no request reached a bad version' };
          return { ...common, status: 'undecided', message: 'the bad version was never detected' };
        }
        const until = noticedAt + WITHIN;
        const late = view.operations.filter(({ error = '', invokedAt }) => BAD.includes(error) && invokedAt > until);
        const [first] = late;
        const message = `detected at ${instantText(noticedAt)}, and ${late.length} requests failed more than 1 s later`;
        if (first === undefined) return { ...common, status: 'held', message };
        return { ...common, ...violated(message, { at: until, operations: [first.id], nodes: [release.id] }) };
      },
    };
  },
});

/** Adds a group of servers with its own load balancer. */
function side(world: WorldBuilder, name: string, spare: boolean) {
  const versions = { old: {}, new: { errorRate: 0.5 } };
  const servers = world.refs(name, 4) as readonly Server[];
  for (const ref of servers)
    world.node(ref, { actor: versionedServer({ versions, version: 'old', startUp: s(2), spare }) });
  const balancer = world.node(`${name}-balancer`, {
    actor: loadBalancer<ComponentProtocol, unknown>({
      backends: servers,
      policy: roundRobin() as BalancerPolicy<unknown>,
      timeout: ms(200),
      attempts: 2,
      active: { interval: ms(100), timeout: ms(50), down: 1, up: 1 },
    }),
  });
  return { servers, balancer };
}

const design = defineVariants({
  tags: ['deployment', 'rollback', 'blue-green deployment', 'canary analysis'],
  seed: 'slow-way-back',
  params: { rate: count(200, { min: 50, max: 2_000, doc: 'requests per second' }) },
  duration: s(16),
  recovery: false,
  build({ world, duration, params: { rate } }, { strategy }: Own): Released {
    const live = side(world, 'blue', false);
    const next = side(world, 'green', true);
    const sides = { live: live.balancer, next: next.balancer };
    const split = world.node('split', { actor: trafficSplit({ sides }) });
    const plan = { servers: live.servers, from: 'old', to: 'new', at: s(2) };
    const second = { split, servers: next.servers };
    const release = world.node('release', { actor: rollout({ ...plan, strategy: strategy(second) }) });
    const workload = openLoop({ rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ sideEffects: true }), target: split, workload, timeout: ms(500) }),
    });
    return { servers: [...live.servers, ...next.servers], release };
  },
  faults: () => [],
  checks: (built) => [wayBack(built), isReleased(built.servers)],
  nemesis: { profiles: ['crashes', 'load'], limits: { roles: { ...RELEASE_LIMITS.roles, split: [], client: [] } } },
});

export default linkFixes([
  design({
    name: 'rollback-slow',
    title: 'Slow rollback',
    question: 'How long do requests fail after a bad version is detected, if the old version has to start again?',
    explanation:
      'The new version has replaced the old one on every server by the time that its errors are detected. The old version needs two seconds to start again, and requests keep failing until then.',
    fixedBy: ['rollback-blue-green'],
    with: { strategy: () => steppedCanary({ steps: AT_ONCE, unavailable: '100%', analysis: ANALYSIS }) },
    expect: violates(BACK),
  }),
  design({
    name: 'rollback-blue-green',
    title: 'Blue-green rollback',
    question: 'Is a bad version rolled back immediately when the old version is kept warm?',
    explanation:
      'The new version runs on a second group of servers, while the old group stays running. Rolling back only switches the traffic to the old group, which takes effect at once.',
    with: { strategy: (second) => blueGreen({ ...second, analysis: ANALYSIS, keepWarm: s(5) }) },
    expect: holds(),
  }),
]);
