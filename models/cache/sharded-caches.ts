/**
 * A sharded cache tier: a placement assigns each key to one server. A server that is down is removed from the
 * placement, and the keys that move are misses until they are reloaded. With consistent hashing, only that server's K/N
 * keys move. With modulo hashing nearly all do, just when the store can least afford it.
 *
 * A key that moves back to a recovered server may find a stale copy there, whose age is bounded only by the TTL.
 */
import { ConfigError, checkOptions, parseDuration, type Duration, type OptionFields } from '../../sim/index.ts';
import type { Placement } from '../hashing/placement.ts';
import type { CacheServerRef, CacheTier } from './cache-tier.ts';

export interface ShardedCachesOptions {
  /** The cache servers. */
  readonly servers: readonly CacheServerRef[];
  /** The placement of keys, such as a hash ring. Its members must be the names of the servers that are in use at the start. */
  readonly placement: Placement;
  /**
   * The later placements in order of time, which add or remove servers. No keys are copied.
   * @defaultValue None.
   */
  readonly resizes?: readonly { readonly at: Duration; readonly placement: Placement }[];
}

const SHARDED_CACHES_OPTIONS: OptionFields<ShardedCachesOptions> = {
  servers: 'a list of servers',
  placement: 'a placement, such as hashRing(…)',
  resizes: true,
};

/**
 * Creates a cache tier that shards keys over servers, for example by consistent hashing.
 * @throws ConfigError if the placement's members differ from the servers.
 */
export function shardedCaches(options: ShardedCachesOptions): CacheTier {
  checkOptions(options, SHARDED_CACHES_OPTIONS, 'shardedCaches');
  const { servers, placement, resizes = [] } = options;
  const byName = new Map(servers.map((server) => [server.id, server]));
  const all = [{ at: 0, placement }, ...resizes];
  const members = [...new Set(all.flatMap((one) => one.placement.members))];
  if (members.some((member) => !byName.has(member)) || members.length !== servers.length)
    throw new ConfigError('shardedCaches.placement', members, `the servers ${[...byName.keys()].join(', ')}`);
  const stages = all.map((one) => ({
    at: parseDuration(one.at, 'shardedCaches.resizes.at'),
    without: reducerOf(one.placement),
  }));
  return {
    name: `sharded by ${placement.name}`,
    servers,
    holders(key, away, _reader, now = 0) {
      const stage = stages.findLast(({ at }) => at <= now);
      const owner = stage?.without(away)?.owner(key);
      return owner === undefined ? [] : [byName.get(owner) as CacheServerRef];
    },
  };
}

/** Returns a function that removes the servers that are down. Only a few such sets ever occur, so its results are cached. */
function reducerOf(placement: Placement): (away: ReadonlySet<string>) => Placement | undefined {
  const known = new Map<string, Placement | undefined>();
  return (away) => {
    if (away.size === 0) return placement;
    const absent = placement.members.filter((member) => away.has(member));
    if (absent.length === 0) return placement;
    const name = absent.join(' ');
    if (!known.has(name)) {
      const left = absent.length === placement.members.length;
      known.set(name, left ? undefined : absent.reduce((rest, member) => rest.without(member), placement));
    }
    return known.get(name);
  };
}
