/** Translates the fields of a leaderless store to the options of the Dynamo or the Cassandra model. */
import { cassandraNode } from '../../models/cassandra/cassandra-node.ts';
import type { ConsistencyLevel } from '../../models/cassandra/consistency-level.ts';
import { rowVersions } from '../../models/cassandra/row-versions.ts';
import { dynamoNode } from '../../models/dynamo/dynamo-node.ts';
import type { DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { timestamps } from '../../models/versioning/timestamps.ts';
import { s, type Micros } from '../../sim/index.ts';
import { givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { actionsOn, SCALE } from './actions.ts';
import type { Component } from './component-type.ts';
import { locationOf, regionsOf } from './placement.ts';
import { spansRegions } from './replication.ts';
import {
  ANTI_ENTROPY,
  BOOTSTRAP,
  CASSANDRA,
  CONFLICTS,
  HANDOFF_INTERVAL,
  HINTS,
  HINT_WINDOW,
  NODES,
  OPERATION_TIME,
  READ_QUORUM,
  READ_REPAIR,
  READ_TIMEOUT,
  REPAIR_AFTER_CRASH,
  REPLICATION_FACTOR,
  SLOPPY,
  SPECULATIVE_RETRY,
  STREAMING_RATE,
  SYNC,
  SYNC_PERIOD,
  TIMEOUT,
  VIRTUAL_NODES,
  WRITE_QUORUM,
  WRITE_TIMEOUT,
  type Level,
} from './ring-fields.ts';
import { asNode, defined, refsOf, type AnyNodeOptions, type Location, type Site, type Topology } from './site.ts';
import { cpuOf } from './standard-fields.ts';

/** The key of the number of nodes that are in the ring at the start, if others join later. */
export const MEMBERS = 'members';

export const QUORUMS: readonly Field<Level>[] = [READ_QUORUM, WRITE_QUORUM];

export const membersOf = (store: Component): number =>
  (store.values[MEMBERS] as number | undefined) ?? valueOf(store, NODES);

export const isScaled = (store: Component): boolean => actionsOn(store, SCALE).length > 0;

/** Returns whether a level counts replicas by region. In one region, such a level equals `one` or `quorum`. */
const isRegional = (store: Component, quorum: Field<Level>): boolean =>
  spansRegions(store) && /^(local|each) /.test(String(valueOf(store, quorum)));

export const hasRegionalLevel = (store: Component): boolean => QUORUMS.some((one) => isRegional(store, one));

/** Returns whether only the Cassandra model implements a level. */
export const isCassandraLevel = (store: Component, quorum: Field<Level>): boolean =>
  isRegional(store, quorum) || valueOf(store, quorum) === 'any';

const prefersCassandra = (store: Component): boolean =>
  store.preset === CASSANDRA.name || QUORUMS.some((one) => isCassandraLevel(store, one));

export const isSloppy = (store: Component): boolean => valueOf(store, SLOPPY);

export const usesCassandraModel = (store: Component): boolean =>
  prefersCassandra(store) && !isSloppy(store) && valueOf(store, CONFLICTS) === 'last write wins';

/** Returns the number of replicas of a key in all regions together. */
export function replicasOf(store: Component): number {
  const given = valueOf(store, REPLICATION_FACTOR);
  if (!hasRegionalLevel(store)) return given ?? Math.min(3, membersOf(store));
  const regions = Map.groupBy(Array(membersOf(store)).keys(), (i) => String(locationOf(store, i).region));
  const smallest = Math.min(...[...regions.values()].map(({ length }) => length));
  const factor = given ?? Math.min(3, smallest);
  return factor <= smallest ? factor * regions.size : factor;
}

/** Returns the smallest number of replicas that can meet a level. */
export function sizeOf(store: Component, quorum: Field<Level>): number {
  const level = valueOf(store, quorum);
  if (typeof level === 'number') return level;
  const all = replicasOf(store);
  const regions = isRegional(store, quorum) ? regionsOf(store).length : 1;
  const majority = Math.floor(all / regions / 2) + 1;
  const sizes = {
    any: 1,
    one: 1,
    two: 2,
    three: 3,
    quorum: majority,
    all,
    'local one': 1,
    'local quorum': majority,
    'each quorum': Math.min(all, regions * majority),
  };
  return sizes[level];
}

/** Returns the delay after which a read asks one more replica than it needs. */
function speculationOf(store: Component): Micros | 'always' | 'p99' {
  const given = givenValue(store, SPECULATIVE_RETRY);
  const repair = valueOf(store, READ_REPAIR);
  if (given !== undefined) return given;
  if (repair === 'background') return 'always';
  // A read of one replica repairs nothing.
  const reliesOnRepair = repair === 'yes' && (isSet(store, READ_REPAIR) || valueOf(store, ANTI_ENTROPY) >= FOREVER);
  return valueOf(store, SPECULATIVE_RETRY) ?? (sizeOf(store, READ_QUORUM) > 1 || reliesOnRepair ? 'always' : 'p99');
}

function placementOptions(store: Component, topology: Topology) {
  const nodes = refsOf(topology, store.name);
  function byNode(labelOf: (location: Location) => string | undefined): Record<string, string> | undefined {
    const labels = nodes.map(({ id }, i) => [id, labelOf(locationOf(store, i)) ?? ''] as const);
    return labels.some(([, label]) => label !== '') ? Object.fromEntries(labels) : undefined;
  }
  return {
    nodes,
    ...(membersOf(store) < nodes.length && { members: nodes.slice(0, membersOf(store)).map(({ id }) => id) }),
    ...defined({
      zones: byNode(({ zone }) => zone),
      regions: spansRegions(store) ? byNode(({ region }) => region) : undefined,
    }),
    replicas: replicasOf(store),
    virtualNodes: valueOf(store, VIRTUAL_NODES),
    ranges: 12 * nodes.length,
  };
}

/** Returns the options that decide where a value is, and which value wins. They describe either model to the checks. */
export function ringOptions(store: Component, topology: Topology): DynamoOptions {
  const use = topology.use({ rowVersions, timestamps });
  const lastWriteWins = usesCassandraModel(store) ? use.rowVersions : use.timestamps;
  return {
    ...placementOptions(store, topology),
    readQuorum: sizeOf(store, READ_QUORUM),
    writeQuorum: sizeOf(store, WRITE_QUORUM),
    ...(valueOf(store, CONFLICTS) === 'last write wins' && { versioning: lastWriteWins() }),
  };
}

/** Returns the timeouts of a call to one replica, and of the whole read or write. */
function timeoutsOf(store: Component, operation: Field<Micros>) {
  const timeout = valueOf(store, TIMEOUT);
  if (timeout !== undefined) return { timeout, maxWait: givenValue(store, operation) ?? 4 * timeout };
  const maxWait = valueOf(store, operation);
  // A sloppy quorum needs time to try a second node.
  return { timeout: isSloppy(store) ? Math.ceil(maxWait / 4) : maxWait, maxWait };
}

const intervalOf = (store: Component, interval: Field<Micros>): Micros | 'never' =>
  valueOf(store, interval) < FOREVER ? valueOf(store, interval) : 'never';

export const handsOff = (store: Component): boolean => isSloppy(store) || valueOf(store, HINTS) || isScaled(store);

function maintenanceOptions(store: Component) {
  const { rate, per } = valueOf(store, STREAMING_RATE);
  return {
    hintWindow: valueOf(store, HINTS) ? valueOf(store, HINT_WINDOW) : 'never',
    ...(handsOff(store) && { handOffBatch: 500 }),
    ...(prefersCassandra(store) && ({ heartbeatEvery: '250ms' } as const)),
    ...(isScaled(store) &&
      ({
        resizing: valueOf(store, BOOTSTRAP) ? 'bootstrap' : 'immediate',
        streamingRate: (rate * s(1)) / per,
      } as const)),
    ...(valueOf(store, SYNC) === 'periodic' &&
      ({
        fsync: 'never',
        syncEvery: valueOf(store, SYNC_PERIOD),
        repairAfterCrash: valueOf(store, REPAIR_AFTER_CRASH),
        // Flushing a small memtable would sync the commit log early.
        memoryRecords: 100_000,
      } as const)),
  } as const;
}

function sharedOptions(store: Component) {
  const reads = timeoutsOf(store, READ_TIMEOUT);
  const writes = timeoutsOf(store, WRITE_TIMEOUT);
  return {
    readRepair: ({ yes: 'blocking', background: true, no: false } as const)[valueOf(store, READ_REPAIR)],
    handOffEvery: handsOff(store) ? intervalOf(store, HANDOFF_INTERVAL) : 'never',
    treeDepth: 1,
    ...writes,
    ...(reads.timeout !== writes.timeout && { readTimeout: reads.timeout }),
    ...(reads.maxWait !== writes.maxWait && { maxReadWait: reads.maxWait }),
    ...defined({ serviceTime: valueOf(store, OPERATION_TIME) }),
    ...maintenanceOptions(store),
  } as const;
}

const modelLevel = (level: Level): ConsistencyLevel | number =>
  typeof level === 'number' ? level : (level.toUpperCase().replace(' ', '_') as ConsistencyLevel);

export function ringNode(store: Component, site: Site): AnyNodeOptions {
  const use = site.use({ cassandraNode, dynamoNode });
  const speculation = speculationOf(store);
  if (usesCassandraModel(store)) {
    const actor = use.cassandraNode({
      ...placementOptions(store, site),
      readLevel: modelLevel(valueOf(store, READ_QUORUM)),
      writeLevel: modelLevel(valueOf(store, WRITE_QUORUM)),
      ...sharedOptions(store),
      speculativeRetry: speculation === 'always' ? 0 : speculation,
      repairEvery: intervalOf(store, ANTI_ENTROPY),
      gcGrace: '240h',
      compactEvery: '1h',
    });
    return asNode({ ...cpuOf(store), actor });
  }
  const actor = use.dynamoNode({
    ...ringOptions(store, site),
    quorum: isSloppy(store) ? 'sloppy' : 'strict',
    ...sharedOptions(store),
    ...(speculation !== 'always' && { speculativeRetry: speculation }),
    antiEntropyEvery: intervalOf(store, ANTI_ENTROPY),
  });
  return asNode({ ...cpuOf(store), actor });
}
