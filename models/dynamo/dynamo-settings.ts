/** The options of a Dynamo-style store's nodes, and their defaults. */
import {
  byName,
  compile,
  ConfigError,
  numberWithin,
  oneOf,
  parseDuration,
  parsePeriod,
  s,
  wholeNumber,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { dottedVersionVectors } from '../versioning/dotted-version-vectors.ts';
import type { Versioning } from '../versioning/versioning.ts';
import type { CellSettings } from '../storage/cell-state.ts';
import type { DynamoProtocol } from './dynamo-protocol.ts';
import { placementsBy, preferenceList, regionalList, type ListOf, type RangePlacement } from './preference-list.ts';

export interface DynamoOptions {
  /** All nodes that are in the ring or may join it, without duplicates. */
  readonly nodes: readonly NodeRef<DynamoProtocol>[];
  /**
   * The names of the initial ring members, without duplicates.
   * @defaultValue All nodes.
   */
  readonly members?: readonly string[];
  /**
   * The zone or data centre of each node. A key's replicas are spread over as many zones as possible.
   * @defaultValue One zone.
   */
  readonly zones?: Readonly<Record<string, string>>;
  /**
   * The replication factor N, from 1 to the number of nodes. It is capped at the current ring size.
   * @defaultValue 3, or the number of nodes if that is smaller.
   */
  readonly replicas?: number;
  /**
   * The read quorum R: the number of responses that a get needs, from 1 to N. It is capped at the current ring size.
   * @defaultValue 2, or N if that is smaller.
   */
  readonly readQuorum?: number;
  /**
   * The write quorum W: the number of durable replicas that a put needs, from 1 to N. It is capped at the current ring
   * size.
   * @defaultValue 2, or N if that is smaller.
   */
  readonly writeQuorum?: number;
  /**
   * The kind of quorum. With `sloppy`, the first N reachable nodes of the preference list serve a request, and fallback
   * nodes store hints for the owners that they replace (hinted handoff). With `strict`, only the owners serve it, and
   * it fails if too few are reachable.
   * @defaultValue `'sloppy'`
   */
  readonly quorum?: 'sloppy' | 'strict';
  /**
   * The policy that versions values and handles concurrent writes.
   * @defaultValue `dottedVersionVectors()`
   */
  readonly versioning?: Versioning;
  /**
   * Whether a get updates the owners that responded with a stale version (read repair). With `blocking`, as in Cassandra,
   * it updates those of its quorum before it returns.
   * @defaultValue `true`, or `'blocking'` for Cassandra.
   */
  readonly readRepair?: boolean | 'blocking';
  /**
   * The CPU time of a component request on the node that receives it, and of each access to another replica.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
  /**
   * The interval between anti-entropy rounds, each with one peer, or `'never'`.
   * @defaultValue `'200ms'`
   */
  readonly antiEntropyEvery?: Duration | 'never';
  /**
   * The interval between hinted handoff attempts, or `'never'`.
   * @defaultValue `'250ms'`
   */
  readonly handOffEvery?: Duration | 'never';
  /**
   * The interval between rounds of membership gossip.
   * @defaultValue `'500ms'`
   */
  readonly gossipEvery?: Duration;
  /**
   * When a replica acknowledges a write: `always` after an immediate fsync, `group` after the next periodic fsync (see
   * `groupEvery`), or `never` as soon as it is in memory.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | 'group' | 'never';
  /**
   * The interval between group commits if `fsync` is `'group'`.
   * @defaultValue `'10ms'`
   */
  readonly groupEvery?: Duration;
  /**
   * The number of commit log records after which the memtable is flushed to an SSTable, at least 1.
   * @defaultValue `1000`
   */
  readonly memoryRecords?: number;
  /**
   * The number of SSTables of similar size that a compaction merges into one, at least 2.
   * @defaultValue `4`
   */
  readonly compactionFanIn?: number;
  /**
   * The number of bits per key in each SSTable's Bloom filter, above 0. Ten bits give 0.8 % false positives.
   * @defaultValue `10`
   */
  readonly bloomBitsPerKey?: number;
  /**
   * The time to read a key from one SSTable. Indexes and Bloom filters are in memory.
   * @defaultValue `'100us'`
   */
  readonly tableRead?: Duration;
  /**
   * The timeout for a call to another node, after which that node is considered unreachable.
   * @defaultValue `'100ms'`
   */
  readonly timeout?: Duration;
  /**
   * How long a node avoids a peer that it considers unreachable.
   * @defaultValue `'1s'`
   */
  readonly suspectFor?: Duration;
  /**
   * The maximum time that a coordinator waits for a quorum.
   * @defaultValue `'400ms'`
   */
  readonly maxWait?: Duration;
  /**
   * The number of key ranges, at least 1.
   * @defaultValue `16`
   */
  readonly ranges?: number;
  /**
   * The number of virtual nodes per ring member.
   * @defaultValue `32`
   */
  readonly virtualNodes?: number;
  /**
   * The depth of each range's Merkle tree, from 1 to 20. A tree has 2^depth leaves.
   * @defaultValue `6`
   */
  readonly treeDepth?: number;
  /**
   * The region of each node. A key's replicas are spread over regions before zones, and a node prefers the replicas in
   * its own region.
   * @defaultValue One region.
   */
  readonly regions?: Readonly<Record<string, string>>;
  /**
   * Enables the message `resize`. With `bootstrap`, a new owner serves reads only when it has loaded its keys, and
   * gets the writes meanwhile. With `immediate`, it serves at once.
   * @defaultValue None.
   */
  readonly resizing?: 'bootstrap' | 'immediate';
  /**
   * The number of keys that a node moves per second when the ring changes, above 0.
   * @defaultValue No limit.
   */
  readonly streamingRate?: number;
  /**
   * The maximum number of hints or keys that are handed off in one message.
   * @defaultValue `1`
   */
  readonly handOffBatch?: number;
  /**
   * How long a coordinator keeps storing hints for a replica that has stopped responding. These hints do not count
   * towards a quorum.
   * @defaultValue `'never'`
   */
  readonly hintWindow?: Duration | 'never';
  /**
   * If set, a read asks only the replicas that it needs, and one more after this delay. `p99` is that percentile of
   * recent reads.
   * @defaultValue Dynamo asks all replicas, and Cassandra does not speculate.
   */
  readonly speculativeRetry?: Duration | 'p99';
  /**
   * The interval between background syncs of the commit log, for `fsync: 'never'`.
   * @defaultValue None.
   */
  readonly syncEvery?: Duration;
  /**
   * With `syncEvery`, whether a restarted node fetches the component requests that it may have lost from the other
   * replicas.
   * @defaultValue `false`
   */
  readonly repairAfterCrash?: boolean;
  /**
   * The interval between heartbeats to the peers that a node considers unreachable.
   * @defaultValue None.
   */
  readonly heartbeatEvery?: Duration;
  /**
   * Replaces `timeout` for reads.
   * @defaultValue `timeout`
   */
  readonly readTimeout?: Duration;
  /**
   * Replaces `maxWait` for reads.
   * @defaultValue `maxWait`
   */
  readonly maxReadWait?: Duration;
}

export const DYNAMO_OPTIONS: OptionFields<DynamoOptions> = {
  nodes: 'a list of nodes',
  members: true,
  zones: true,
  replicas: true,
  readQuorum: true,
  writeQuorum: true,
  quorum: true,
  versioning: true,
  readRepair: true,
  serviceTime: true,
  antiEntropyEvery: true,
  handOffEvery: true,
  gossipEvery: true,
  fsync: true,
  groupEvery: true,
  memoryRecords: true,
  compactionFanIn: true,
  bloomBitsPerKey: true,
  tableRead: true,
  timeout: true,
  suspectFor: true,
  maxWait: true,
  ranges: true,
  virtualNodes: true,
  treeDepth: true,
  regions: true,
  resizing: true,
  streamingRate: true,
  handOffBatch: true,
  hintWindow: true,
  speculativeRetry: true,
  syncEvery: true,
  repairAfterCrash: true,
  heartbeatEvery: true,
  readTimeout: true,
  maxReadWait: true,
};

/** The options after validation, with defaults applied. */
export interface DynamoSettings extends CellSettings {
  readonly nodes: Readonly<Record<string, NodeRef<DynamoProtocol>>>;
  readonly members: readonly string[];
  readonly replicas: number;
  readonly readQuorum: number;
  readonly writeQuorum: number;
  readonly sloppy: boolean;
  readonly readRepair: boolean | 'blocking';
  readonly service: Sampler | undefined;
  readonly antiEntropyEvery: Micros | undefined;
  readonly handOffEvery: Micros | undefined;
  readonly gossipEvery: Micros;
  readonly attempt: Micros;
  readonly suspectFor: Micros;
  readonly maxWait: Micros;
  readonly ranges: number;
  readonly treeDepth: number;
  readonly placementOf: (ring: string) => RangePlacement;
  readonly datacentreOf: (node: string) => string;
  readonly resizing: DynamoOptions['resizing'];
  /** The time to move one key. */
  readonly streamingTime: Micros;
  readonly handOffBatch: number;
  readonly hintWindow: Micros;
  readonly speculativeRetry: Micros | 'p99' | undefined;
  readonly syncEvery: Micros | undefined;
  readonly repairAfterCrash: boolean;
  readonly heartbeatEvery: Micros | undefined;
  /** The timeouts that differ for reads. */
  readonly forReads: { readonly attempt?: Micros; readonly maxWait?: Micros };
}

/**
 * Validates the options and applies the defaults. `listOf` chooses the members that store a key; by default it builds
 * zone-aware preference lists.
 * @throws ConfigError if an option is invalid.
 */
export function dynamoSettings(options: DynamoOptions, listOf = byZones(options)): DynamoSettings {
  const { quorum = 'sloppy', versioning = dottedVersionVectors() as Versioning } = options;
  const { readRepair = true, fsync = 'always' } = options;
  const { ranges = 16, virtualNodes = 32, treeDepth = 6 } = options;
  const { memoryRecords = 1_000, compactionFanIn = 4, bloomBitsPerKey = 10 } = options;
  const nodes = byName(Object.fromEntries(options.nodes.map((node) => [node.id, node])));
  const members = options.members ?? Object.keys(nodes);
  if (members.length === 0 || members.some((name) => nodes[name] === undefined))
    throw new ConfigError('dynamo.members', members, `some of the nodes: ${Object.keys(nodes).join(', ')}`);
  if (new Set(members).size < members.length) throw new ConfigError('dynamo.members', members, 'each member once');
  checkDistinctNodes(options.nodes, 'dynamo.nodes');
  const { replicas = Math.min(3, options.nodes.length) } = options;
  wholeNumber(replicas, 'dynamo.replicas', { max: options.nodes.length }, 'an integer number of nodes');
  const { readQuorum = Math.min(2, replicas), writeQuorum = Math.min(2, replicas) } = options;
  wholeNumber(readQuorum, 'dynamo.readQuorum', { max: replicas });
  wholeNumber(writeQuorum, 'dynamo.writeQuorum', { max: replicas });
  wholeNumber(ranges, 'dynamo.ranges', { max: 65_536 });
  wholeNumber(virtualNodes, 'dynamo.virtualNodes', { max: 100_000 });
  wholeNumber(treeDepth, 'dynamo.treeDepth', { max: 20 });
  wholeNumber(memoryRecords, 'dynamo.memoryRecords', { max: 1e9 });
  wholeNumber(compactionFanIn, 'dynamo.compactionFanIn', { min: 2, max: 1_000 });
  numberWithin(bloomBitsPerKey, 'dynamo.bloomBitsPerKey', { above: 0, max: 1_000 });
  if (typeof versioning?.merge !== 'function')
    throw new ConfigError('dynamo.versioning', versioning, 'a versioning policy such as dottedVersionVectors()');
  if (typeof readRepair !== 'boolean' && readRepair !== 'blocking')
    throw new ConfigError('dynamo.readRepair', readRepair, "true, false or 'blocking'");
  return {
    nodes,
    members,
    replicas,
    readQuorum,
    writeQuorum,
    sloppy: oneOf(quorum, ['sloppy', 'strict'], 'dynamo.quorum') === 'sloppy',
    versioning,
    readRepair,
    service: options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'dynamo.serviceTime'),
    fsync: oneOf(fsync, ['always', 'group', 'never'], 'dynamo.fsync'),
    ranges,
    treeDepth,
    memoryRecords,
    compactionFanIn,
    bloomBitsPerKey,
    placementOf: placementsBy(listOf, { ranges, virtualNodes }),
    datacentreOf: (node) => options.regions?.[node] ?? '',
    ...timesOf(options),
    ...maintenanceOf(options),
    ...readsOf(options),
  };
}

const byZones =
  ({ zones = {}, regions, replicas = 3 }: DynamoOptions): ListOf =>
  (ring, key) =>
    regions === undefined
      ? preferenceList(ring, key, (member) => zones[member] ?? '')
      : regionalList(ring, key, replicas, { regions, zones });

function maintenanceOf(options: DynamoOptions) {
  const { resizing, streamingRate, hintWindow = 'never', repairAfterCrash = false } = options;
  if (resizing !== undefined) oneOf(resizing, ['bootstrap', 'immediate'], 'dynamo.resizing');
  if (streamingRate !== undefined) numberWithin(streamingRate, 'dynamo.streamingRate', { above: 0 });
  if (typeof repairAfterCrash !== 'boolean')
    throw new ConfigError('dynamo.repairAfterCrash', repairAfterCrash, 'true or false');
  return {
    resizing,
    streamingTime: s(1) / (streamingRate ?? Infinity),
    handOffBatch: wholeNumber(options.handOffBatch ?? 1, 'dynamo.handOffBatch'),
    hintWindow: hintWindow === 'never' ? 0 : parseDuration(hintWindow, 'dynamo.hintWindow'),
    syncEvery: periodOf(options.syncEvery ?? 'never', 'syncEvery'),
    repairAfterCrash,
    heartbeatEvery: periodOf(options.heartbeatEvery ?? 'never', 'heartbeatEvery'),
  };
}

const readsOf = ({
  speculativeRetry: delay,
  readTimeout,
  maxReadWait,
}: DynamoOptions): Pick<DynamoSettings, 'speculativeRetry' | 'forReads'> => ({
  speculativeRetry: delay === undefined || delay === 'p99' ? delay : parseDuration(delay, 'dynamo.speculativeRetry'),
  forReads: {
    ...(readTimeout !== undefined && { attempt: spanOf(readTimeout, 'readTimeout') }),
    ...(maxReadWait !== undefined && { maxWait: spanOf(maxReadWait, 'maxReadWait') }),
  },
});

const timesOf = (options: DynamoOptions) => ({
  antiEntropyEvery: periodOf(options.antiEntropyEvery ?? '200ms', 'antiEntropyEvery'),
  handOffEvery: periodOf(options.handOffEvery ?? '250ms', 'handOffEvery'),
  gossipEvery: spanOf(options.gossipEvery ?? '500ms', 'gossipEvery'),
  groupEvery: spanOf(options.groupEvery ?? '10ms', 'groupEvery'),
  tableRead: parseDuration(options.tableRead ?? '100us', 'dynamo.tableRead'),
  attempt: spanOf(options.timeout ?? '100ms', 'timeout'),
  suspectFor: spanOf(options.suspectFor ?? '1s', 'suspectFor'),
  maxWait: spanOf(options.maxWait ?? '400ms', 'maxWait'),
});

const spanOf = (value: Duration, field: string): Micros => parsePeriod(value, `dynamo.${field}`);

const periodOf = (value: Duration | 'never', field: string): Micros | undefined =>
  value === 'never' ? undefined : spanOf(value, field);
