/** Primary-replica replication with failover, for the component types that support it. */
import { ms, type Distribution, type Micros } from '../../sim/index.ts';
import { failoverOperator } from '../../models/replication/failover-operator.ts';
import type { ReplicaProtocol } from '../../models/replication/replica-protocol.ts';
import type { CallDesign } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { upTo } from '../core/limits.ts';
import { ABSENT, FOREVER, never, noLimit, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import {
  after,
  distribution,
  duration,
  oneOf,
  period,
  replicaSet,
  yesOrNo,
  type ReplicaSet,
} from '../core/value-types.ts';
import { locationOf, regionsOf } from './placement.ts';
import { instancesOf, ZONES } from './standard-fields.ts';
import type { Component, ComponentType } from './component-type.ts';
import { asNode, defined, refsOf, WARM_UP, type AnyNodeOptions, type Site } from './site.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  pathToCall,
  problemIf,
  type Inconsistency,
  type Validation,
} from './validation.ts';

export const REPLICAS = field(
  'replicas',
  replicaSet,
  'The number of replicas besides the primary, and the replication mode, which is `async` if it is omitted.',
  {
    absent: 'none',
    keywords: { ...none(ABSENT), '0': ABSENT },
    limit: upTo<ReplicaSet>(100, ' replicas', (replicas) => replicas.count),
  },
);
export const FAILOVER = field(
  'failover',
  after,
  'A replica is promoted when no primary has responded for this time. With an operator, a primary that restarts sooner resumes, after an outage of about 500ms at most. With the other policies, it restarts as a replica.',
  {
    default: '30s',
    source: 'Patroni: ttl',
    synonyms: ['failover timeout'],
    ticks: 'per node',
  },
);
const FAILOVER_POLICY = field(
  'failover policy',
  oneOf(
    'operator',
    term('majority', { synonyms: ['quorum'] }),
    term('no majority', { synonyms: ['naive', 'no quorum'] }),
  ),
  'Who promotes a replica: a separate operator, a majority of the nodes, or any replica by itself. With `majority`, a primary that is cut off steps down. With `no majority`, a partition causes a split brain.',
  { default: 'operator' },
);

const STRICT = field(
  'strict',
  yesOrNo,
  'Whether a primary with too few synchronous replicas rejects writes instead of continuing alone.',
  { default: 'no' },
);
export const SEMI_SYNC_TIMEOUT = field(
  'semi sync timeout',
  period,
  'The time for which a commit waits for a `semi-sync` replica. The primary then continues asynchronously, and a failover can lose those writes.',
  {
    absent: 'the operator drops a silent replica, and does not promote it',
    keywords: { ...never(FOREVER), ...noLimit(FOREVER) },
  },
);
const REPLICA_TIMEOUT = field(
  'replica timeout',
  period,
  'The time after which the operator drops a silent synchronous replica. Until then, the reads and writes that need it wait.',
  { default: '10s', source: 'Patroni: loop_wait' },
);
const REQUEST_TIMEOUT = field(
  'request timeout',
  period,
  'The time for which a node waits for its replicas, or for the node to which it has forwarded a request. The request then fails.',
  { absent: 'no limit, as in PostgreSQL and MySQL' },
);
const REPLICATION_LAG = field(
  'replication lag',
  duration,
  'The delay of asynchronous replicas, in addition to the network latency. If it is set, a synchronous replica confirms a write at once, and applies it this much later.',
  {
    default: '1ms',
    key: 'lag',
  },
);

const readPreference = oneOf(
  'primary',
  term('replicas', { synonyms: ['replica', 'secondary', 'secondary preferred', 'standby'] }),
  term('any', { synonyms: ['all'] }),
  'nearest',
);
export const READ_FROM = field(
  'read from',
  readPreference,
  "The nodes that serve reads, like MongoDB's read preference. Replicas can return stale values. Reads fall back to other nodes while the preferred ones are down.",
  { default: 'primary', synonyms: ['read preference'] },
);
export const CALL_READ_FROM = field(
  'read from',
  readPreference,
  'The nodes of a replicated store that serve the reads of this call.',
  {
    absent: 'as the store specifies',
    synonyms: ['read preference'],
  },
);
export const PRIMARY_AFTER_WRITE = field(
  'primary after write',
  period,
  "The time after a client group's write of a key in which the primary serves its reads of that key. It should exceed the lag.",
  { absent: 'none', synonyms: ['read own writes for'], keywords: none(ABSENT) },
);
const APPLY_TIME = field(
  'apply time',
  distribution,
  'The CPU time that each replica spends on each write before its reads see it.',
  { absent: 'the service time if replicas serve reads, and otherwise none' },
);

export const REPLICATION: readonly Field[] = [
  REPLICAS,
  READ_FROM,
  PRIMARY_AFTER_WRITE,
  FAILOVER,
  FAILOVER_POLICY,
  STRICT,
  REPLICA_TIMEOUT,
  REQUEST_TIMEOUT,
  REPLICATION_LAG,
  APPLY_TIME,
];

/** The one-way latency that few messages exceed with the engine's default links between regions. */
const REGION_LATENCY = ms(60);
const DEFAULT_LEASE = ms(240);
/** The time by which an election timeout outlasts a lease. */
const LEASE_MARGIN = ms(60);
/** The time allowed for the disk writes and heartbeats of a first election, apart from its round trips. */
const FIRST_ELECTION = ms(100);

/** Returns whether the nodes of a component form one service with several addresses. */
export const isReplicaGroup = (component: Component): boolean =>
  component.type.isConsensusGroup === true || isSet(component, REPLICAS);

/** Returns the number of nodes of an unsharded component, or of one shard. */
export function groupSize(component: Component): number {
  const replicas = valueOf(component, REPLICAS);
  return replicas === undefined ? instancesOf(component) : replicas.count + 1;
}

export const spansRegions = (component: Component): boolean => regionsOf(component).length > 1;

export const roundTripOf = (component: Component, { regionLatency = REGION_LATENCY }: Site): Micros =>
  spansRegions(component) ? 2 * regionLatency : 0;

function replicasServeReads(component: Component, components: ReadonlyMap<string, Component>): boolean {
  const usesReplicas = (call: CallDesign): boolean =>
    call.to === component.name && (valueOf(call, CALL_READ_FROM) ?? 'primary') !== 'primary';
  return (
    valueOf(component, READ_FROM) !== 'primary' ||
    [...components.values()].some(({ calls }) => calls.some(usesReplicas))
  );
}

/** Returns the options that let replicas serve reads. A store without any has replicas that only store the log. */
function readOptions(component: Component, { components }: Site, serviceTime: Distribution | undefined) {
  if (!replicasServeReads(component, components) && !isSet(component, APPLY_TIME)) return {};
  return {
    readFrom: valueOf(component, READ_FROM),
    ...defined({
      applyTime: valueOf(component, APPLY_TIME) ?? serviceTime,
      primaryAfterWrite: valueOf(component, PRIMARY_AFTER_WRITE),
    }),
  };
}

/** Returns the `semi sync timeout`, if it applies. */
export const semiSyncTimeoutOf = (component: Component): Micros | undefined =>
  valueOf(component, REPLICAS)?.mode === 'semi-sync' && hasOperator(component) && !valueOf(component, STRICT)
    ? valueOf(component, SEMI_SYNC_TIMEOUT)
    : undefined;

/** Returns whether an operator keeps track of the replicas that are in sync. */
const dropsReplicas = (component: Component): boolean =>
  hasOperator(component) &&
  valueOf(component, REPLICAS)?.mode !== 'async' &&
  semiSyncTimeoutOf(component) === undefined;

/** Returns the `failoverTimers` of a component that can have `replicas`. */
export function replicationTimers(component: Component): ReturnType<NonNullable<ComponentType['failoverTimers']>> {
  if (!isSet(component, REPLICAS)) return [];
  return [
    [FAILOVER, '500ms'],
    ...(dropsReplicas(component) && !blocksCommits(component) ? [[REPLICA_TIMEOUT, '500ms'] as const] : []),
  ];
}

export const electsByMajority = (component: Component): boolean => valueOf(component, FAILOVER_POLICY) === 'majority';

/** Returns whether a design says who promotes a replica, when, or what the primary does without one. */
const asksForFailoverManager = (component: Component): boolean =>
  isSet(component, FAILOVER_POLICY) ||
  isSet(component, STRICT) ||
  isSet(component, REPLICA_TIMEOUT) ||
  (givenValue(component, FAILOVER) ?? FOREVER) < FOREVER;

/** Without a failover manager, nothing removes a silent standby from PostgreSQL's `synchronous_standby_names`. */
export const blocksCommits = (database: Component): boolean =>
  database.preset === 'postgres' && valueOf(database, REPLICAS)?.mode !== 'async' && !asksForFailoverManager(database);

/** Returns the model options of a component that has `replicas`. */
export function replicationOptions(component: Component, site: Site, serviceTime: Distribution | undefined) {
  const { mode } = valueOf(component, REPLICAS) as ReplicaSet;
  // A lease must outlast a round trip and two heartbeats.
  const lease = roundTripOf(component, site) + ms(120);
  const electionTimeout = Math.max(lease + LEASE_MARGIN, valueOf(component, FAILOVER));
  const failover = electsByMajority(component) ? 'quorum' : 'naive';
  // A design describes a group that is running when the clients start, and before its operator misses a primary.
  const startsAt =
    (hasOperator(component) ? Math.max(lease, DEFAULT_LEASE) + LEASE_MARGIN : electionTimeout) + FIRST_ELECTION;
  const startsLate =
    startsAt + 3 * roundTripOf(component, site) >= WARM_UP ||
    (hasOperator(component) && startsAt >= valueOf(component, FAILOVER));
  return {
    ...(startsLate && { startsAtOnce: true }),
    ...defined({
      semiSyncTimeout: semiSyncTimeoutOf(component),
      // A primary whose commits block keeps serving reads, so it must notice a silent standby at once.
      replicaTimeout:
        dropsReplicas(component) && !blocksCommits(component) ? valueOf(component, REPLICA_TIMEOUT) : undefined,
    }),
    maxWait: valueOf(component, REQUEST_TIMEOUT) ?? site.duration,
    nodes: refsOf<ReplicaProtocol>(site, component.name),
    replication: mode,
    onReplicaLoss: mode !== 'async' && valueOf(component, STRICT) ? 'read-only' : 'continue',
    ...(mode === 'async' || isSet(component, REPLICATION_LAG) ? { lag: valueOf(component, REPLICATION_LAG) } : {}),
    ...(lease > DEFAULT_LEASE ? { lease, electionTimeout: lease + LEASE_MARGIN } : {}),
    ...(hasOperator(component)
      ? {}
      : ({ failover, onReplicaLoss: 'wait', electionTimeout, lease: electionTimeout - LEASE_MARGIN } as const)),
    ...readOptions(component, site, serviceTime),
  } as const;
}

export const hasOperator = (component: Component): boolean =>
  isSet(component, REPLICAS) && valueOf(component, FAILOVER_POLICY) === 'operator';

export const operatorName = ({ name }: Component): string => `${name}.operator`;

/**
 * Returns the node that promotes a replica. If the replicas have zones or several regions, it gets its own, like a witness, so that no outage
 * affects both. Of equally fresh replicas, it prefers one in the first region.
 */
export function operatorNode(component: Component, site: Site): AnyNodeOptions {
  const id = operatorName(component);
  const [home] = regionsOf(component);
  const all = refsOf<ReplicaProtocol>(site, component.name);
  const isHome = (_node: unknown, i: number): boolean => locationOf(component, i).region === home;
  const actor = site.use({ failoverOperator }).failoverOperator({
    nodes: [...all.filter(isHome), ...all.filter((node, i) => !isHome(node, i))],
    replication:
      semiSyncTimeoutOf(component) === undefined ? (valueOf(component, REPLICAS) as ReplicaSet).mode : 'async',
    failoverAfter: valueOf(component, FAILOVER),
    ...(spansRegions(component) ? { timeout: roundTripOf(component, site) + ms(100) } : {}),
  });
  const region = spansRegions(component) ? id : home;
  return asNode({ actor, ...defined({ zone: isSet(component, ZONES) ? id : undefined, region }) });
}

/** Returns the replication modes that a component has in any of its variants. */
export const replicationModes = (component: Component, design: Validation): readonly string[] =>
  design.valuesOf(component, REPLICAS).map(({ mode }) => mode);

export function replicationProblems(component: Component, design: Validation): readonly Inconsistency[] {
  if (design.isUnparsed(component, REPLICAS)) return [];
  const isStrict = design.valuesOf(component, STRICT).includes(true);
  return [
    ...problemIf(
      isStrict && replicationModes(component, design).every((mode) => mode === 'async'),
      pathTo(component, STRICT),
      '`strict` applies only to synchronous replicas; set `replicas: 1, sync`, or remove `strict`',
    ),
    ...problemIf(
      isSet(component, REPLICATION_LAG) && replicationModes(component, design).length === 0,
      pathTo(component, REPLICATION_LAG),
      'only replicas have a replication lag; set `replicas: 1`',
    ),
    ...harmless(
      noEffectIf(
        isSet(component, PRIMARY_AFTER_WRITE) && !replicasServeReads(component, design.components),
        pathTo(component, PRIMARY_AFTER_WRITE),
        'the primary serves every read; set `read from: replicas`',
      ),
    ),
    ...noEffectIf(
      isSet(component, SEMI_SYNC_TIMEOUT) && semiSyncTimeoutOf(component) === undefined,
      pathTo(component, SEMI_SYNC_TIMEOUT),
      'it needs `semi-sync` replicas and an operator, without `strict`; set `replicas: 1, semi-sync`',
    ),
    ...noEffectIf(
      isSet(component, REPLICA_TIMEOUT) && !dropsReplicas(component),
      pathTo(component, REPLICA_TIMEOUT),
      'it needs synchronous replicas and an operator, without a `semi sync timeout`; set those, or remove it',
    ),
    ...noEffectIf(
      isSet(component, REQUEST_TIMEOUT) && !isSet(component, REPLICAS),
      pathTo(component, REQUEST_TIMEOUT),
      'a single node waits for no other; set `replicas`, or the `timeout` of the calls to it',
    ),
    ...problemIf(
      isSet(component, APPLY_TIME) && replicationModes(component, design).length === 0,
      pathTo(component, APPLY_TIME),
      'only replicas apply writes; set `replicas: 1`, or remove `apply time`',
    ),
    ...problemIf(
      valueOf(component, STRICT) && valueOf(component, FAILOVER_POLICY) !== 'operator',
      pathTo(component, STRICT),
      'without an operator, a primary always waits for its synchronous replicas; remove `strict`',
    ),
    ...readPreferenceProblems(component, design),
  ];
}

/** Returns whether a type passes requests on without choosing a node by their content, as a load balancer does. */
export const isProxy = ({ type }: Component): boolean =>
  type.probes !== undefined && type.calls?.routesToShards !== true;

function readPreferenceProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const preferences = design.valuesOf(component, READ_FROM);
  const path = pathTo(component, READ_FROM);
  if (preferences.some((one) => one !== 'primary') && replicationModes(component, design).length === 0)
    return [{ path, message: 'there are no replicas to read from; set `replicas: 1`, or remove `read from`' }];
  const proxy = [...design.components.values()].find(
    (one) => isProxy(one) && one.calls.some(({ to }) => to === component.name),
  );
  return problemIf(
    proxy !== undefined && preferences.includes('nearest'),
    path,
    `"${proxy?.name}" has type ${proxy?.type.name} and cannot choose the nearest node; put a server in front of "${component.name}", or use \`any\``,
  );
}

/** Checks the `read from` option of a call. */
export function callReadProblems(caller: Component, call: CallDesign, design: Validation): readonly Inconsistency[] {
  const callee = design.components.get(call.to) as Component;
  if (design.valuesOf(caller, CALL_READ_FROM, call).length === 0 || design.isUnparsed(callee, REPLICAS)) return [];
  return problemIf(
    replicationModes(callee, design).length === 0,
    `${pathToCall(caller, call)}.${CALL_READ_FROM.key}`,
    `"${call.to}" has no replicas to read from; remove \`read from\``,
  );
}
