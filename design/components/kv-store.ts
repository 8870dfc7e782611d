/** The `kv store` component. */
import type { NodeRef } from '../../sim/index.ts';
import { failOver } from '../framework/action-handlers.ts';
import { btree } from '../../models/engines/btree.ts';
import { engineStore } from '../../models/engines/engine-store.ts';
import type { EngineState, StorageEngine } from '../../models/engines/engine.ts';
import { lsm } from '../../models/engines/lsm.ts';
import { primaryReplica } from '../../models/replication/primary-replica.ts';
import { connectionLimit } from '../../models/storage/connection-limit.ts';
import { kvStore } from '../../models/storage/kv-store.ts';
import { noStaleLockWrites } from '../checks/stale-lock-writes.ts';
import { REPLICA_CHECKS } from '../framework/replica-checks.ts';
import { engineValues, storedValues } from '../observation/state-readers.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { ABSENT, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, oneOf, yesOrNo } from '../core/value-types.ts';
import { CORES, cpuOf, optionalServiceTimeField, SHARDING, SHARDS } from '../framework/standard-fields.ts';
import {
  IN_LEDGER,
  linearizabilityCheck,
  ownWrites,
  nodesOfSubject,
  type ComponentCheck,
  type Located,
} from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { tableHolding } from '../framework/holdings.ts';
import {
  REPLICAS,
  REPLICATION,
  replicationOptions,
  replicationProblems,
  replicationTimers,
} from '../framework/replication.ts';
import { retryHandlingOf, STORE_DEDUPLICATION, withDeduplication } from '../framework/deduplication.ts';
import { asNode, defined, type Site, type Topology } from '../framework/site.ts';
import { deadlineOptions } from '../framework/store-deadlines.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import type { Holding } from '../ledger/account.ts';

const OPERATION_TIME = optionalServiceTimeField('The CPU time of one read or write.');
const MAX_CONNECTIONS = field(
  'max connections',
  count,
  "The maximum number of requests in progress and idle connections of pools on each node, like Redis's `maxclients`. Further ones are rejected with `too-many-connections`.",
  { absent: 'no limit', synonyms: ['connections'] },
);
const ENGINE = field(
  'engine',
  oneOf('lsm', term('btree', { synonyms: ['b tree'] })),
  'The storage engine of a store without replicas: an LSM tree or a B-tree. Its amplification is reported as a metric.',
  { absent: 'a WAL and an in-memory table', keywords: none(ABSENT) },
);
const FENCING = field(
  'fencing',
  yesOrNo,
  'Whether the store checks fencing tokens and rejects writes from a former lock holder.',
  {
    default: 'no',
    key: 'checks tokens',
    synonyms: ['fencing tokens'],
  },
);

function engineOf(component: Component, topology: Topology): StorageEngine<EngineState> | undefined {
  const name = valueOf(component, ENGINE);
  return name && (topology.use({ btree, lsm })[name]() as unknown as StorageEngine<EngineState>);
}

function holding(subject: Located): Holding {
  const use = subject.use({ engineValues, storedValues });
  const engine = engineOf(subject.component, subject);
  return tableHolding(subject, (nodes) =>
    engine === undefined ? use.storedValues(...nodes) : use.engineValues(engine, ...nodes),
  );
}

const locks: ComponentCheck = {
  traffic: (subject) => ({ ...ownWrites(subject), locked: true }),
  build(subject) {
    const shards = nodesOfSubject(subject);
    const store = shards.length === 1 ? (shards[0] as NodeRef) : shards;
    return subject.use({ noStaleLockWrites }).noStaleLockWrites({ name: subject.name, store });
  },
};

export const KV_STORE: ComponentType = {
  ...term('kv store', { key: 'store', synonyms: ['key value store', 'kv'] }),
  description:
    'A durable key-value store with optional sharding, and primary-replica replication with failover and read replicas.',
  fields: [
    SHARDS,
    SHARDING,
    ...REPLICATION,
    OPERATION_TIME,
    CORES,
    MAX_CONNECTIONS,
    ENGINE,
    FENCING,
    STORE_DEDUPLICATION,
  ],
  storesValues: true,
  isolatesUpdates: () => false,
  actions: [failOver],
  failoverTimers: replicationTimers,
  holding,
  checks: { writes: IN_LEDGER, reads: linearizabilityCheck(retryHandlingOf), locks, ...REPLICA_CHECKS },
  validate: (component, design) => [
    ...replicationProblems(component, design),
    ...problemIf(
      isSet(component, ENGINE) && isSet(component, REPLICAS),
      pathTo(component, ENGINE),
      'a store with replicas has no choice of storage engine; remove `engine` or `replicas`',
    ),
  ],
  build(component, site) {
    const store = withDeduplication(storeOf(component, site), component, site);
    const maxConnections = valueOf(component, MAX_CONNECTIONS);
    const use = site.use({ connectionLimit });
    return asNode({
      ...cpuOf(component),
      actor: maxConnections === undefined ? store : use.connectionLimit({ store, maxConnections }),
    });
  },
};

function storeOf(component: Component, site: Site): object {
  const use = site.use({ engineStore, kvStore, primaryReplica });
  const serviceTime = valueOf(component, OPERATION_TIME);
  if (isSet(component, REPLICAS))
    return use.primaryReplica({
      failover: 'operator',
      ...replicationOptions(component, site, serviceTime),
      ...defined({ serviceTime, fencing: valueOf(component, FENCING) || undefined }),
      ...deadlineOptions(site),
    });
  const options = { ...defined({ serviceTime }), ...deadlineOptions(site), fencing: valueOf(component, FENCING) };
  const engine = engineOf(component, site);
  return engine === undefined ? use.kvStore(options) : use.engineStore({ engine, ...options });
}
