/** Primary-replica replication with failover, for the component types that support it. */
import { failoverOperator } from '../../models/replication/failover-operator.ts';
import type { ReplicaProtocol } from '../../models/replication/replica-protocol.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { upTo } from '../core/limits.ts';
import { ABSENT, none } from '../core/special-values.ts';
import { after, duration, replicaSet, yesOrNo, type ReplicaSet } from '../core/value-types.ts';
import { instancesOf, REGION, ZONES } from './standard-fields.ts';
import type { Component } from './component-type.ts';
import { asNode, defined, refsOf, type AnyNodeOptions, type Site } from './site.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

export const REPLICAS = field(
  'replicas',
  replicaSet,
  'The number of replicas besides the primary, and the replication mode.',
  {
    absent: 'none',
    keywords: { ...none(ABSENT), '0': ABSENT },
    limit: upTo<ReplicaSet>(100, ' replicas', (replicas) => replicas.count),
  },
);
const FAILOVER = field('failover', after, 'A replica is promoted when no primary has responded for this time.', {
  default: '500ms',
  synonyms: ['failover timeout'],
  ticks: 'per node',
});
const STRICT = field(
  'strict',
  yesOrNo,
  'Whether a primary with too few synchronous replicas rejects writes instead of continuing alone.',
  { default: 'no' },
);
export const REPLICATION_LAG = field(
  'replication lag',
  duration,
  'The delay of asynchronous replicas, in addition to the network latency.',
  {
    default: '1ms',
    key: 'lag',
  },
);

export const REPLICATION: readonly Field[] = [REPLICAS, FAILOVER, STRICT, REPLICATION_LAG];

/** Returns whether the nodes of a component form one service with several addresses. */
export const isReplicaGroup = (component: Component): boolean =>
  component.type.isConsensusGroup === true || isSet(component, REPLICAS);

/** Returns the number of nodes of an unsharded component, or of one shard. */
export function groupSize(component: Component): number {
  const replicas = valueOf(component, REPLICAS);
  return replicas === undefined ? instancesOf(component) : replicas.count + 1;
}

/** Returns the model options of a component that has `replicas`. */
export function replicationOptions(component: Component, site: Site) {
  const { mode } = valueOf(component, REPLICAS) as ReplicaSet;
  return {
    nodes: refsOf<ReplicaProtocol>(site, component.name),
    replication: mode,
    onReplicaLoss: mode !== 'async' && valueOf(component, STRICT) ? 'read-only' : 'continue',
    ...(mode === 'async' ? { lag: valueOf(component, REPLICATION_LAG) } : {}),
  } as const;
}

/** Returns the node that promotes a replica. If the replicas have zones, it gets its own, like a witness, so that no zone outage affects both. */
export function operatorNode(component: Component, id: string, site: Site): AnyNodeOptions {
  const { nodes, replication } = replicationOptions(component, site);
  const use = site.use({ failoverOperator });
  return asNode({
    actor: use.failoverOperator({ nodes, replication, failoverAfter: valueOf(component, FAILOVER) }),
    ...defined({ zone: isSet(component, ZONES) ? id : undefined, region: valueOf(component, REGION) }),
  });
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
      isSet(component, REPLICATION_LAG) && valueOf(component, REPLICAS)?.mode !== 'async',
      pathTo(component, REPLICATION_LAG),
      'only asynchronous replicas have a replication lag; set `replicas: 1, async`',
    ),
  ];
}
