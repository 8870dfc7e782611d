/** A region returns from an outage, and its replica still lacks the writes that it has missed. */
import { boundedStaleness, count, holds, ms, regionOutage, s, sometimes, violates } from '../sim/index.ts';
import type { Micros, NodeRef, WorldBuilder } from '../sim/index.ts';
import {
  client,
  failoverOperator,
  healthChecker,
  nameServer,
  nearestRouting,
  openLoop,
  primaryReplica,
  requestMix,
  resolvedName,
  serverNode,
  type CheckedProtocol,
  type ComponentProtocol,
  type ReplicaProtocol,
} from '../models/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

/** The primary is in the first region. */
const REGIONS = ['west', 'east'];
const FRESH = 'staleness within 2s';

/** Adds a site and a replica in each region, and DNS. Each site reads from its own replica. Returns the name server. */
function twoRegions(world: WorldBuilder, maxLag: Micros | undefined) {
  world.links({ betweenRegions: { latency: ms(40) } });
  const replicas = REGIONS.map((region) => world.ref<ReplicaProtocol>(`${region}-db`));
  // A replica applies at most 100 writes per second, so it needs seconds to work off a backlog.
  const group = { nodes: replicas, replication: 'async', applyTime: ms(10) } as const;
  const records = REGIONS.map((region, i) => {
    const local = replicas[i] as NodeRef<ReplicaProtocol>;
    world.node(local, {
      region,
      cpu: { servers: 1 },
      actor: primaryReplica({ ...group, failover: 'operator', readFrom: 'nearest' }),
    });
    const site = serverNode({ serviceTime: ms(1), calls: [{ target: local, timeout: ms(300) }], role: 'site' });
    return { region, local, target: world.node(region, { ...site, region }) as NodeRef };
  });
  const operator = world.node('db-operator', {
    actor: failoverOperator({ nodes: replicas, failoverAfter: 'never', timeout: ms(200) }),
  });
  const names = world.node('names', {
    actor: nameServer({ zone: { shop: { records, routing: nearestRouting(), ttl: ms(500) } } }),
  });
  const data = records.map(({ target, local }) => ({ target, operator, nodes: [local] }));
  world.node('checker', {
    actor: healthChecker({
      targets: records.map(({ target }) => target as NodeRef<CheckedProtocol>),
      notify: [names],
      interval: ms(200),
      timeout: ms(150),
      // The check reads from the replica, so the site also leaves DNS when only its replica fails.
      deep: true,
      ...(maxLag === undefined ? {} : { catchUp: { maxLag, replicas: data } }),
    }),
  });
  return names;
}

const design = defineVariants({
  tags: ['disaster recovery', 'multi-region', 'failback', 'replication lag', 'DNS failover'],
  seed: 'stale-failback',
  params: { rate: count(60, { min: 1, max: 500, doc: 'requests per second in each region' }) },
  duration: s(16),
  recovery: false,
  build({ world, params, duration }, { maxLag }: { readonly maxLag?: Micros }) {
    const names = twoRegions(world, maxLag);
    for (const region of REGIONS) {
      const actor = client<ComponentProtocol>({
        ...requestMix({ keys: 20, reads: 0.5 }),
        target: resolvedName({ name: 'shop', servers: [names], region, resolvers: 5 }),
        workload: openLoop({ rate: params.rate, from: s(1), until: duration - s(1) }),
      });
      // The users are near their region but not in its data centre, so they outlive its outage.
      world.node(`${region}-users`, { actor });
    }
    return { names };
  },
  faults: () => [regionOutage({ region: 'east', at: s(2), for: s(4) })],
  checks: ({ names }) => [
    boundedStaleness({ within: s(2) }),
    sometimes('traffic fails back', ({ metrics }) => metrics.counter(names.id, 'changes').value >= 2, {
      roles: ['name-server'],
    }),
  ],
  // An asynchronous replica misses the last writes of a failed primary in any design, so only the east fails.
  nemesis: {
    profiles: ['zones'],
    limits: {
      spare: ['west', 'west-db'],
      roles: { client: [], 'name-server': [], checker: [], operator: [] },
      families: ['zone'],
      maxFaults: 1,
    },
  },
});

export default linkFixes([
  design({
    name: 'stale-failback',
    title: 'Failback to a lagging region',
    question: 'Are reads at most 2 s old when traffic returns to a region as soon as it passes its health checks?',
    explanation:
      'The region passes its health checks as soon as it is up, so traffic returns to it. Its replica still has to apply the writes that it missed, so users read data that is several seconds old.',
    fixedBy: ['stale-failback-caught-up'],
    expect: violates(FRESH),
  }),
  design({
    name: 'stale-failback-caught-up',
    title: 'Failback after the replica has caught up',
    question: 'Are reads at most 2 s old when traffic returns to a region only after its replica has caught up?',
    explanation:
      'The health check also measures replication lag. The region stays out of DNS until its replica is at most 300 ms behind, so the returning users read fresh data.',
    with: { maxLag: ms(300) },
    expect: holds(),
  }),
]);
