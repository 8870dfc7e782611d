/** A new version that fails one request in five is deployed. There are no other faults. */
import { count, holds, ms, number, s, sometimes, violates, type Check, type NodeRef } from '../sim/index.ts';
import {
  requestMix,
  client,
  loadBalancer,
  openLoop,
  rollout,
  roundRobin,
  versionedServer,
  type ComponentProtocol,
  type BalancerPolicy,
  type DeployProtocol,
  type RolloutOptions,
  type VersionedServerState,
} from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly NodeRef[];
}

const MOST = 0.01;
const BUDGET = 'a bad version fails at most 1 % of requests';

/** Checks the error rate over all requests of the run. */
const withinBudget = ({ servers }: Released): Check =>
  endCheck({
    name: BUDGET,
    kind: 'slo',
    promise: 'errors of the new version stay within the budget',
    evaluate(view) {
      const { metrics } = view;
      const sum = (name: string): number => servers.reduce((all, { id }) => all + metrics.counter(id, name).value, 0);
      const errors = sum('errors');
      const served = sum('served');
      const message = `the deployed versions failed ${errors} of ${errors + served} requests`;
      if (errors <= MOST * (errors + served)) return held(message);
      const updated = servers.filter((server) => view.state<VersionedServerState>(server)?.version === 'new');
      const sentence = `${message}, and ${updated.length} of ${servers.length} servers still run the new one`;
      return violated(sentence, { at: view.now, operations: [] });
    },
  });

const design = defineVariants({
  tags: [
    'deployment',
    'canary release',
    'rolling deployment',
    'error budget',
    'rollback',
    'bad deploy',
    'blast radius',
  ],
  seed: 'bad-release',
  params: {
    rate: count(300, { min: 10, max: 5_000, doc: 'requests per second' }),
    errors: number(0.2, { min: 0, max: 1, doc: 'fraction of requests that the new version fails' }),
  },
  duration: s(14),
  recovery: false,
  build({ world, duration, params }, own: Pick<RolloutOptions, 'canary'>): Released {
    const versions = { old: {}, new: { errorRate: params.errors } };
    const servers = world.refs<ComponentProtocol & DeployProtocol>('s', 10);
    for (const ref of servers)
      world.node(ref, { actor: versionedServer({ versions, version: 'old', startUp: ms(500) }) });
    const balancer = world.node('balancer', {
      actor: loadBalancer<ComponentProtocol, unknown>({
        backends: servers,
        policy: roundRobin() as BalancerPolicy<unknown>,
        timeout: ms(200),
        active: { interval: ms(100), timeout: ms(50), down: 1, up: 1 },
      }),
    });
    world.node('release', { actor: rollout({ servers, from: 'old', to: 'new', at: s(3), ...own }) });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ sideEffects: true }), target: balancer, workload, timeout: ms(400) }),
    });
    return { servers };
  },
  faults: () => [],
  checks: (built) => [
    withinBudget(built),
    sometimes(
      'a server has the new version',
      (view) => built.servers.some((server) => view.state<VersionedServerState>(server)?.version === 'new'),
      {
        roles: ['server'],
      },
    ),
  ],
  // Faults spare the rollout controller and its network, because blocking it leaves the bad version in place. Clients
  // are not paused: the burst after a pause reaches the canary before it can be evaluated.
  nemesis: {
    profiles: ['crashes', 'clocks', 'load'],
    limits: {
      roles: {
        rollout: [],
        balancer: [],
        server: RECOVERABLE_FAULTS,
        client: CLIENT_FAULTS.filter((family) => family !== 'pause'),
      },
    },
  },
});

export default linkFixes([
  design({
    name: 'bad-release',
    title: 'Bad release that passes readiness checks',
    question: 'Does a version with a 20 % error rate reach every server when the rollout checks only readiness?',
    explanation:
      'The new version fails one request in five, but it passes its readiness check. The rollout looks at nothing else, so it continues until every server runs the bad version.',
    fixedBy: ['bad-release-canary'],
    expect: violates(BUDGET),
  }),
  design({
    name: 'bad-release-canary',
    title: 'Bad release stopped by a canary',
    question: 'Does a canary that is evaluated by its error rate keep a bad version away from most customers?',
    explanation:
      'One server in ten receives the new version first, and its error rate is measured over 70 requests. It fails too many of them, so it is rolled back before any other server is updated.',
    with: { canary: { requests: 70, failures: 0.02 } },
    expect: holds(),
  }),
]);
