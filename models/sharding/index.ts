/**
 * Sharding: schemes that partition keys across servers, and a store that moves and splits shards while clients write.
 * The schemes are range (Bigtable, 2006), hash (Redis Cluster), list (SQL's PARTITION BY LIST), date, geographic and
 * directory (Vitess' lookup vindexes). `residentSharding` adds data residency rules, `spreadKeys` splits hot keys, and
 * `verticalPartition` splits columns.
 *
 * `shardServer`, `shardRouter` and `mapService` form the store. At most one server serves a shard at any instant, and
 * with `fencing` a request based on an outdated map is rejected. The map service is a single node, a shard is
 * transferred in one message, and logs are not compacted.
 *
 * @module orrery/models/sharding
 */
export { dateShards, type DateShards, type DateShardsOptions } from './date-shards.ts';
export { directorySharding, type DirectoryEntry } from './directory-sharding.ts';
export { geographicSharding, type GeographicBox, type GeographicShardingOptions } from './geographic-sharding.ts';
export { hashSharding, type SlotRange } from './hash-sharding.ts';
export { listSharding, type ListedValues, type ListShardingOptions } from './list-sharding.ts';
export { mapService, type MapServiceOptions, type MapServiceState, type Reshard } from './map-service.ts';
export { rangeSharding, type KeyRange } from './range-sharding.ts';
export { residentSharding, type ResidencyOptions } from './residency.ts';
export type { MapProtocol, RouterProtocol, ShardProtocol } from './shard-protocol.ts';
export { shardRouter, type RouterState, type ShardRouterOptions } from './shard-router.ts';
export { shardServer, type ShardServerOptions } from './shard-server.ts';
export type { HeldShard, ShardServerState } from './shard-state.ts';
export { shardedStore, type ShardedStoreOptions } from './sharded-store.ts';
export {
  splitShard,
  moveShard,
  shardMap,
  shardOf,
  type ShardPlacement,
  type Shard,
  type Sharding,
  type ShardMap,
} from './sharding.ts';
export { spreadKeys, type SpreadKeysOptions } from './spread-key.ts';
export { verticalPartition, type Row, type VerticalPartition } from './vertical-partition.ts';
