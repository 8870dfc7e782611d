/** The options of a Cassandra-style store's nodes, and their defaults. */
import {
  byName,
  checkOptions,
  ConfigError,
  oneOf,
  parseDuration,
  parsePeriod,
  type Duration,
  type Micros,
  type NodeRef,
  wholeNumber,
  type OptionFields,
} from '../../sim/index.ts';
import type { DynamoProtocol } from '../dynamo/dynamo-protocol.ts';
import { DYNAMO_OPTIONS, dynamoSettings, type DynamoOptions, type DynamoSettings } from '../dynamo/dynamo-settings.ts';
import type { Versioning } from '../versioning/versioning.ts';
import type { CassandraProtocol } from './cassandra-protocol.ts';
import { READ_LEVELS, WRITE_LEVELS, type ConsistencyLevel } from './consistency-level.ts';
import type { Place, ReplicationStrategy } from './replication-strategy.ts';
import { rowVersions } from './row-versions.ts';

const DYNAMO_ONLY = [
  'nodes',
  'readQuorum',
  'writeQuorum',
  'quorum',
  'versioning',
  'antiEntropyEvery',
  'gossipEvery',
  'hintWindow',
] as const;

type Shared = Omit<DynamoOptions, (typeof DYNAMO_ONLY)[number]>;

const SHARED_OPTIONS = Object.fromEntries(
  Object.entries(DYNAMO_OPTIONS).filter(([name]) => !DYNAMO_ONLY.some((one) => one === name)),
) as OptionFields<Shared>;

/** A materialised view, which holds the same rows with a different partitioning and sort order. */
export interface RowView<V = never> {
  /** Returns the view partition for a row's value. */
  readonly partition: (value: V) => string;
  /**
   * Returns the sort key for a row's value.
   * @defaultValue Rows are sorted by their keys.
   */
  readonly order?: (value: V) => string | number;
}

export interface CassandraOptions extends Shared {
  /** All nodes of the cluster, without duplicates. */
  readonly nodes: readonly NodeRef<CassandraProtocol>[];
  /**
   * The replica placement: `simpleStrategy(…)` or `networkTopologyStrategy(…)`. It is required unless `replicas` is
   * set.
   * @defaultValue `replicas` nodes, spread over `regions` and `zones`.
   */
  readonly strategy?: ReplicationStrategy;
  /**
   * The consistency level of the component requests that read, or a number of replicas.
   * @defaultValue `'QUORUM'`
   */
  readonly readLevel?: ConsistencyLevel | number;
  /**
   * The consistency level of the component requests that write, or a number of replicas.
   * @defaultValue `'QUORUM'`
   */
  readonly writeLevel?: ConsistencyLevel | number;
  /**
   * The data centre and rack of each node. They must match the strategy's `places`, if it has any.
   * @defaultValue Each of the `regions` is a data centre.
   */
  readonly places?: Readonly<Record<string, Place>>;
  /**
   * How long a coordinator keeps storing hints for a replica that has stopped responding. Cassandra uses 3 hours.
   * @defaultValue `'3s'`
   */
  readonly hintWindow?: Duration | 'never';
  /**
   * The age at which tombstones may be purged and hints are dropped (gc_grace). Cassandra uses 10 days.
   * @defaultValue `'10s'`
   */
  readonly gcGrace?: Duration;
  /**
   * When tombstones are purged. With `after-grace`, a tombstone is purged once it is older than `gcGrace`, so a replica
   * that missed it and was not repaired in time resurrects the row. With `repaired`, a repair must also have confirmed
   * that all replicas have it on disk (only_purge_repaired_tombstones).
   * @defaultValue `'after-grace'`
   */
  readonly purge?: 'after-grace' | 'repaired';
  /**
   * The interval between compactions, which purge tombstones.
   * @defaultValue `'200ms'`
   */
  readonly compactEvery?: Duration;
  /**
   * The interval between repairs of all ranges that a node replicates. In Cassandra, the operator has to schedule them.
   * @defaultValue `'never'`
   */
  readonly repairEvery?: Duration | 'never';
  /**
   * The secondary indexes, by name. Each function extracts the indexed field from a row's value. Every node indexes
   * only its own rows.
   * @defaultValue No indexes.
   */
  readonly indexes?: Readonly<Record<string, (value: never) => unknown>>;
  /**
   * The materialised views, by name.
   * @defaultValue No views.
   */
  readonly views?: Readonly<Record<string, RowView>>;
}

export const CASSANDRA_OPTIONS: OptionFields<CassandraOptions> = {
  ...SHARED_OPTIONS,
  nodes: 'a list of nodes',
  strategy: true,
  readLevel: true,
  writeLevel: true,
  places: true,
  hintWindow: true,
  gcGrace: true,
  purge: true,
  compactEvery: true,
  repairEvery: true,
  indexes: true,
  views: true,
};

/** The options after validation, with defaults applied. */
export interface CassandraSettings extends DynamoSettings {
  readonly peers: Readonly<Record<string, NodeRef<CassandraProtocol>>>;
  readonly readLevel: ConsistencyLevel | number;
  readonly writeLevel: ConsistencyLevel | number;
  readonly gcGrace: Micros;
  readonly purgeRepairedOnly: boolean;
  readonly compactEvery: Micros;
  readonly repairEvery: Micros | undefined;
  readonly indexes: Readonly<Record<string, (value: unknown) => unknown>>;
  readonly views: ReadonlyMap<string, RowView<unknown>>;
}

/**
 * Validates the options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function cassandraSettings(options: CassandraOptions): CassandraSettings {
  const { strategy, places = {}, hintWindow = '3s', repairEvery = 'never', purge = 'after-grace' } = options;
  const { replicas = options.nodes.length, readRepair = 'blocking' } = options;
  if (options.replicas === undefined) checkStrategy(strategy, options);
  else if (strategy !== undefined)
    throw new ConfigError('cassandra.replicas', replicas, 'no value, because `strategy` places the replicas');
  const peers = byName(Object.fromEntries(options.nodes.map((node) => [node.id, node])));
  // Cassandra and Dynamo nodes use the same replication messages.
  const nodes = options.nodes as readonly NodeRef<unknown>[] as readonly NodeRef<DynamoProtocol>[];
  const versioning = rowVersions() as Versioning;
  const shared = {
    ...options,
    nodes,
    replicas,
    readRepair,
    hintWindow: 'never',
    quorum: 'strict',
    versioning,
  } as const;
  return {
    ...dynamoSettings(shared, strategy && ((ring, key) => strategy.replicas(ring, key))),
    peers,
    datacentreOf: (node) => places[node]?.datacentre ?? options.regions?.[node] ?? '',
    readLevel: checkedLevel(options.readLevel ?? 'QUORUM', READ_LEVELS, 'cassandra.readLevel'),
    writeLevel: checkedLevel(options.writeLevel ?? 'QUORUM', WRITE_LEVELS, 'cassandra.writeLevel'),
    hintWindow: hintWindow === 'never' ? 0 : parseDuration(hintWindow, 'cassandra.hintWindow'),
    gcGrace: parseDuration(options.gcGrace ?? '10s', 'cassandra.gcGrace'),
    purgeRepairedOnly: oneOf(purge, ['after-grace', 'repaired'], 'cassandra.purge') === 'repaired',
    compactEvery: period(options.compactEvery ?? '200ms', 'compactEvery'),
    repairEvery: repairEvery === 'never' ? undefined : period(repairEvery, 'repairEvery'),
    indexes: checkedIndexes(options.indexes ?? {}),
    views: checkedViews(options.views ?? {}),
  };
}

const checkedLevel = (
  level: ConsistencyLevel | number,
  levels: readonly ConsistencyLevel[],
  field: string,
): ConsistencyLevel | number => (typeof level === 'number' ? wholeNumber(level, field) : oneOf(level, levels, field));

function checkedIndexes(indexes: NonNullable<CassandraOptions['indexes']>): CassandraSettings['indexes'] {
  for (const [name, indexed] of Object.entries(indexes))
    if (typeof indexed !== 'function')
      throw new ConfigError(
        `cassandra.indexes.${name}`,
        indexed,
        "a function that returns the indexed field of a row's value",
      );
  return indexes as CassandraSettings['indexes'];
}

const VIEW_OPTIONS: OptionFields<RowView> = { partition: 'a function from a value to a partition', order: true };

function checkedViews(views: NonNullable<CassandraOptions['views']>): CassandraSettings['views'] {
  for (const [name, view] of Object.entries(views)) checkOptions(view, VIEW_OPTIONS, `cassandra.views.${name}`);
  return new Map(Object.entries(views)) as ReadonlyMap<string, unknown> as CassandraSettings['views'];
}

/**
 * Checks that the nodes and the strategy have the same `places`: consistency levels use the former, and replica
 * placement uses the latter.
 */
function checkStrategy(strategy: ReplicationStrategy | undefined, { nodes, places = {} }: CassandraOptions): void {
  if (typeof strategy?.replicas !== 'function')
    throw new ConfigError('cassandra.strategy', strategy, 'simpleStrategy(…) or networkTopologyStrategy(…)');
  const believed = strategy.places;
  if (believed === undefined) return;
  for (const { id } of nodes) {
    const own = places[id];
    const other = believed[id];
    if (own?.datacentre !== other?.datacentre || own?.rack !== other?.rack)
      throw new ConfigError(
        `cassandra.places.${id}`,
        own,
        `the same place as in the strategy: ${JSON.stringify(other)}`,
      );
  }
}

const period = (value: Duration, field: string): Micros => parsePeriod(value, `cassandra.${field}`);
