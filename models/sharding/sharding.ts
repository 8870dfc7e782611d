/**
 * The interface of sharding schemes, and shard maps, which assign keys to shards and shards to owners.
 *
 * A map is plain data, so it can be sent, stored and displayed directly. The scheme interprets each shard's `covers`.
 * In a valid map every key has exactly one shard and one owner, and `shardMap` rejects any other map. Every change
 * increments the map's epoch, and each shard records the epoch of its last change.
 */
import { ConfigError, checkOptions } from '../../sim/index.ts';

/** A shard and the node that owns it. `covers` describes its keys, in a type `C` that the sharding scheme defines. */
export interface ShardPlacement<C = unknown> {
  readonly id: string;
  readonly covers: C;
  readonly owner: string;
}

/** A shard in a shard map. */
export interface Shard<C = unknown> extends ShardPlacement<C> {
  /** The map epoch in which the shard got its current owner and keys. */
  readonly epoch: number;
}

/** A versioned assignment of keys to shards and of shards to owners. */
export interface ShardMap<C = unknown> {
  /** The version of the map, which starts at 1 and increases with each change. */
  readonly epoch: number;
  readonly shards: readonly Shard<C>[];
}

/** A sharding scheme, which defines the keys that each shard covers. */
export interface Sharding<C = unknown> {
  readonly name: string;
  /**
   * Validates a list of shards.
   * @throws ConfigError unless every key is covered by exactly one shard.
   */
  check(shards: readonly ShardPlacement<C>[]): void;
  /** Returns whether `covers` includes the key. */
  holds(covers: C, key: string): boolean;
  /**
   * Splits `covers` into two non-empty parts. The second starts at `at`, whose meaning depends on the scheme.
   * @throws ConfigError if `at` is not a valid split point.
   */
  divide(covers: C, at: string): readonly [C, C];
}

/**
 * Creates the initial shard map, with epoch 1.
 * @throws ConfigError if a key would have no owner or more than one.
 */
export function shardMap<C>(sharding: Sharding<C>, shards: readonly ShardPlacement<C>[]): ShardMap<C> {
  return checked(
    sharding,
    1,
    shards.map(({ id, covers, owner }) => ({ id, covers, owner, epoch: 1 })),
  );
}

function checked<C>(sharding: Sharding<C>, epoch: number, shards: readonly Shard<C>[]): ShardMap<C> {
  if (shards.length === 0 || new Set(shards.map(({ id }) => id)).size < shards.length)
    throw new ConfigError(
      `${sharding.name}: shards`,
      shards.map(({ id }) => id),
      'at least one shard, with unique names',
    );
  sharding.check(shards);
  return { epoch, shards };
}

/** Returns the shard that holds the key. */
export function shardOf<C>(sharding: Sharding<C>, map: ShardMap<C>, key: string): Shard<C> {
  const shard = map.shards.find(({ covers }) => sharding.holds(covers, key));
  if (shard === undefined) throw new ConfigError(`${sharding.name}: key`, key, 'a key that some shard covers');
  return shard;
}

/**
 * Returns the shard with the given id.
 * @throws ConfigError if there is none.
 */
export function shardNamed<C>(map: ShardMap<C>, id: string): Shard<C> {
  const shard = map.shards.find((one) => one.id === id);
  if (shard !== undefined) return shard;
  throw new ConfigError('shard', id, `one of ${map.shards.map((one) => one.id).join(', ')}`);
}

/**
 * Returns the next map, in which `owner` owns the shard `id`.
 * @throws ConfigError if there is no such shard.
 */
export function moveShard<C>(map: ShardMap<C>, id: string, owner: string): ShardMap<C> {
  const epoch = map.epoch + 1;
  const shard = shardNamed(map, id);
  return { epoch, shards: map.shards.map((one) => (one === shard ? { ...one, owner, epoch } : one)) };
}

const DIVISION = { id: 'the name of a shard', at: 'the first key of the new shard', into: 'a name for the new shard' };

/**
 * Returns the next map, in which the shard `id` is split. The keys from `at` onwards form a new shard `into` with the
 * same owner.
 * @throws ConfigError if the shard, split point or new name is invalid.
 */
export function splitShard<C>(
  sharding: Sharding<C>,
  map: ShardMap<C>,
  options: { readonly id: string; readonly at: string; readonly into: string },
): ShardMap<C> {
  checkOptions(options, DIVISION, 'splitShard');
  const { id, at, into } = options;
  const epoch = map.epoch + 1;
  const shard = shardNamed(map, id);
  const [first, second] = sharding.divide(shard.covers, at);
  const parts = [
    { ...shard, covers: first, epoch },
    { ...shard, id: into, covers: second, epoch },
  ];
  return checked(
    sharding,
    epoch,
    map.shards.flatMap((one) => (one === shard ? parts : [one])),
  );
}
