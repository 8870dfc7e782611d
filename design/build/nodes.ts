/** Makes the nodes of a document's parts: each kind is a model that exists, under the options that the words stand for. */
import {
  ConfigError,
  ms,
  s,
  type Actor,
  type Distribution,
  type Micros,
  type NodeRef,
  type WorldBuilder,
} from '../../sim/index.ts';
import { type LockProtocol, type LockServerProtocol } from '../../models/lease/lock-server.ts';
import type { LimiterPolicy } from '../../models/limiter/policy.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { type QueueProtocol } from '../../models/queue/work-queue.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { nodesOf, type CallDesign, type ComponentDesign } from '../language/topology.ts';
import { EVENT_PARTS, inboxWorkers } from '../event-parts.ts';
import { FRONT_PARTS } from '../front-parts.ts';
import { multiplexedOf } from '../network.ts';
import { release, releaseOf, versioned } from '../release-parts.ts';
import { doesThings } from '../requests.ts';
import {
  backoffOf,
  callsOf,
  cpuOf,
  engineOf,
  MANY,
  node,
  nodesNamed,
  policiesOf,
  replicationOf,
  routingTo,
  valueOf,
  WARM,
  type AnyOptions,
  type Builder,
  type Site,
} from '../framework/calls.ts';
import { STREAM_PARTS } from '../stream-parts.ts';
import type { Allowance, RateSteps, Replicas } from '../core/value-types.ts';

function clients(part: ComponentDesign, site: Site): AnyOptions {
  const { use } = site;
  const call = part.calls[0] as CallDesign;
  const rate = valueOf<RateSteps>(part, 'rate') as RateSteps;
  const policies = policiesOf(call, site);
  const backoff = backoffOf(call, site);
  const callee = site.parts.get(call.to) as ComponentDesign;
  return node({
    actor: use.client<ComponentProtocol>({
      ...use.requestMix({
        keys: valueOf<number>(part, 'keys') ?? 100,
        skew: 0.9,
        reads: valueOf<number>(part, 'reads') ?? 1,
        does: doesThings(part, site.parts),
      }),
      target: nodesNamed(site, call.to) as readonly NodeRef<ComponentProtocol>[],
      deadline: valueOf<Micros>(call, 'timeout') ?? s(1),
      ...routingTo(callee),
      ...(backoff === undefined ? {} : { retry: backoff }),
      ...(policies.length === 0 ? {} : { policies }),
      workload: use.openLoop({
        from: WARM,
        rate: rate.length === 1 ? (rate[0] as readonly [number, number])[1] : use.steps(rate),
        until: valueOf<Micros>(part, 'until') ?? Math.max(WARM + 1, site.duration - s(1)),
      }),
    }),
  });
}

function store(part: ComponentDesign, site: Site): AnyOptions {
  const { use } = site;
  const service = valueOf<Distribution>(part, 'work');
  const replicas = valueOf<Replicas>(part, 'replicas');
  const work = service === undefined ? {} : { service };
  if (replicas === undefined) {
    const options = { ...work, fencing: valueOf<boolean>(part, 'checks tokens') ?? false };
    const engine = engineOf(part, use);
    if (engine !== undefined) return node({ ...cpuOf(part), actor: use.engineStore({ engine, ...options }) });
    return node({ ...cpuOf(part), actor: use.kvStore(options) });
  }
  return node({
    ...cpuOf(part),
    actor: use.primaryReplica({ ...replicationOf(part, site), failover: 'operator', ...work }),
  });
}

/** The failover operator. If the replicas name their zones it gets a zone of its own, like a witness, so that no zone outage takes both. */
function placeOperator(part: ComponentDesign, site: Site): void {
  const name = `${part.name}.operator`;
  const { nodes, replication } = replicationOf(part, site);
  const region = valueOf<string>(part, 'region');
  const silence = valueOf<Micros>(part, 'failover') ?? ms(500);
  site.world.node(name, {
    actor: site.use.failoverOperator({ nodes, replication, silence }) as unknown as Actor<never, never>,
    ...(part.values['zones'] === undefined ? {} : { zone: name }),
    ...(region === undefined ? {} : { region }),
  });
}

function workers(part: ComponentDesign, site: Site): AnyOptions {
  if (part.values['inbox'] !== undefined) return inboxWorkers(part, site);
  const queue = valueOf<string>(part, 'takes from');
  const resource = valueOf<string>(part, 'locks');
  const service = part.calls.find(({ to }) => site.parts.get(to)?.is === 'lock service');
  return node({
    ...cpuOf(part),
    actor: site.use.queueWorker({
      ...(queue === undefined ? {} : { queue: nodesNamed(site, queue)[0] as NodeRef<QueueProtocol> }),
      ...(resource === undefined || service === undefined
        ? {}
        : {
            lock: {
              service: nodesNamed(site, service.to) as readonly NodeRef<LockProtocol>[],
              resource,
              deadline: valueOf<Micros>(service, 'timeout') ?? ms(200),
            },
          }),
      from: WARM,
      ...(queue === undefined ? { until: site.duration - ms(500) } : {}),
      service: valueOf<Distribution>(part, 'work') ?? ms(1),
      atOnce: valueOf<number>(part, 'at once') ?? 1,
      calls: callsOf(part, site),
    }),
  });
}

const BUILDERS: Readonly<Record<string, Builder>> = {
  ...EVENT_PARTS,
  ...FRONT_PARTS,
  ...STREAM_PARTS,
  clients,
  store,
  workers,
  limiter(part, site) {
    const call = part.calls[0] as CallDesign;
    const target = nodesNamed(site, call.to) as readonly NodeRef<ComponentProtocol>[];
    const policy = site.use.tokenBucket(valueOf<Allowance>(part, 'lets in') as Allowance) as LimiterPolicy<unknown>;
    // It notices a silent primary only by a timeout of its own.
    const failover = { routing: 'failover', deadline: valueOf<Micros>(call, 'timeout') ?? s(1) } as const;
    const isReplicated = site.parts.get(call.to)?.values['replicas'] !== undefined;
    return node({
      actor: site.use.limiter<ComponentProtocol, unknown>({ target, policy, ...(isReplicated ? failover : {}) }),
    });
  },
  release,
  server(part, site) {
    const next = releaseOf(part, site.parts.values());
    if (next !== undefined) return versioned(part, next, site);
    const threads = valueOf<number>(part, 'threads');
    return node(
      site.use.serverNode({
        servers: valueOf<number>(part, 'cores') ?? 1,
        service: valueOf<Distribution>(part, 'work') ?? ms(1),
        calls: callsOf(part, site),
        ...(threads === undefined ? {} : { threads }),
        ...(part.values['sessions'] === 'in memory'
          ? { admission: [site.use.localSessions({ servers: nodesNamed(site, part.name) }) as Policy] }
          : {}),
      }),
    );
  },
  cache(part, { use }) {
    const ttl = valueOf<Micros>(part, 'expires');
    return node({
      actor: use.cacheServer({
        capacity: valueOf<number>(part, 'holds') ?? 10_000,
        policy: use.lru(),
        tokens: valueOf<string>(part, 'on miss') === 'one loads' ? 'exclusive' : 'none',
        ...(ttl === undefined ? {} : { ttl }),
      }),
    });
  },
  queue: (part, { use }) =>
    node({
      ...cpuOf(part),
      actor: use.workQueue({
        visibilityTimeout: valueOf<Micros>(part, 'redeliver') ?? s(30),
        maxAttempts: valueOf<number>(part, 'give up') ?? 5,
        ...(part.values['work'] === undefined ? {} : { service: valueOf<Distribution>(part, 'work') as Distribution }),
      }),
    }),
  'lock service': (part, site) =>
    node({
      actor: site.use.lockServer({
        nodes: nodesNamed(site, part.name) as readonly NodeRef<LockServerProtocol>[],
        term: valueOf<Micros>(part, 'lease') ?? s(1),
      }),
    }),
  payments: (part, { use }) =>
    node({
      cpu: { servers: MANY },
      actor: use.payments({
        keys: valueOf<'durable' | 'ignored'>(part, 'keys') ?? 'durable',
        service: valueOf<Distribution>(part, 'work') ?? ms(1),
      }),
    }),
};

/** Places the nodes of one part. What a model refuses is told as the part's. */
export function placePart(part: ComponentDesign, site: Site): void {
  const nodes = nodesNamed(site, part.name);
  const zones = valueOf<readonly string[]>(part, 'zones') ?? [];
  const region = valueOf<string>(part, 'region');
  const placeOf = (i: number) => ({
    ...(zones.length === 0 ? {} : { zone: zones[i % zones.length] as string }),
    ...(region === undefined ? {} : { region }),
  });
  try {
    const own = site.own[part.is];
    for (const [i, ref] of nodes.entries()) {
      const options =
        own === undefined
          ? (BUILDERS[part.is] as Builder)(part, site, i)
          : node(own({ self: ref, nodes, calls: callsOf(part, site), options: part.values['with'] }));
      site.world.node(ref as NodeRef<never>, { ...options, ...placeOf(i), ...multiplexedOf(part, site) });
    }
    if (part.values['replicas'] !== undefined) placeOperator(part, site);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const path = `parts.${part.name}`;
    const line = site.places[path]?.line;
    throw new ConfigError(
      `${line === undefined ? '' : `line ${line}, `}${path}: ${error.field}`,
      error.value,
      error.expected,
    );
  }
}

/** References to all nodes, so that parts can name each other in any order. */
export const refsOf = (
  parts: readonly ComponentDesign[],
  world: WorldBuilder,
): ReadonlyMap<string, readonly NodeRef[]> =>
  new Map(parts.map((part) => [part.name, nodesOf(part).map((id) => world.ref(id))]));
