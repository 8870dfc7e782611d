/** A new version that fails one request in five reaches the servers, with nothing else being wrong. */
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
import { COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

interface Released {
  readonly servers: readonly NodeRef[];
}

const MOST = 0.01;
const BUDGET = 'a bad version spoils at most one answer in a hundred';

/** Of all answers of the run. */
const withinBudget = ({ servers }: Released): Check => ({
  name: BUDGET,
  kind: 'slo',
  promise: 'errors of the new version stay within the budget',
  begin: ({ metrics }) => ({
    finish() {
      const sum = (name: string): number => servers.reduce((all, { id }) => all + metrics.counter(id, name).value, 0);
      const [errors, served] = [sum('errors'), sum('served')];
      const common = { check: BUDGET, kind: 'slo' } as const;
      const message = `${errors} of ${errors + served} requests failed by what was released`;
      if (errors <= MOST * (errors + served)) return { ...common, status: 'held', message };
      return { ...common, status: 'violated', message, witness: { sentence: message, at: 0, operations: [] } };
    },
  }),
});

const design = sharing({
  seed: 'bad-release',
  params: {
    rate: count(300, { min: 10, max: 5_000, doc: 'requests a second' }),
    errors: number(0.2, { min: 0, max: 1, doc: 'share of the requests that the new version fails' }),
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
        deadline: ms(200),
        active: { interval: ms(100), timeout: ms(50), down: 1, up: 1 },
      }),
    });
    world.node('release', { actor: rollout({ servers, from: 'old', to: 'new', at: s(3), ...own }) });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ does: true }), target: balancer, workload, deadline: ms(400) }),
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
  // Who stands in the way of those that release keeps a bad version where it is. Customers who all come at once after a pause get it from the canary before anybody can judge it.
  nemesis: {
    profiles: ['crashes', 'clocks', 'load'],
    limits: {
      roles: { rollout: [], balancer: [], server: COMES_BACK, client: STAYS_UP.filter((family) => family !== 'pause') },
    },
  },
});

export default [
  // Each server gets ready, so the next one has its turn.
  design({
    name: 'bad-release',
    question: 'Does a version that fails one request in five reach every server when only readiness is asked for?',
    with: {},
    expect: violates(BUDGET),
  }),
  // One server in ten shows it to a few, and gets the old version back. One failure in 70 is let pass: this version is so lucky three times in a million.
  design({
    name: 'bad-release-canary',
    question: 'Does a canary that is judged by its answers keep a bad version from most customers?',
    with: { canary: { requests: 70, failures: 0.02 } },
    expect: holds(),
  }),
];
