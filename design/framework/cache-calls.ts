/** The ways in which callers use a cache: which nodes hold a key, and what it means to list a cache under `calls`. */
import { modulo } from '../../models/hashing/modulo.ts';
import type { Micros, NodeRef } from '../../sim/index.ts';
import type { AsideOptions } from '../../models/cache/cache-aside-core.ts';
import type { CacheServerProtocol } from '../../models/cache/cache-server.ts';
import type { CacheTier } from '../../models/cache/cache-tier.ts';
import { shardedCaches } from '../../models/cache/sharded-caches.ts';
import { singleCache } from '../../models/cache/single-cache.ts';
import { hashRing } from '../../models/hashing/hash-ring.ts';
import type { Placement } from '../../models/hashing/placement.ts';
import type { CallDesign } from '../core/design.ts';
import { field, givenValue, valueOf } from '../core/field.ts';
import { upTo } from '../core/limits.ts';
import { term } from '../core/terms.ts';
import { count, oneOf, percent, period } from '../core/value-types.ts';
import { ABSENT, FOREVER, noLimit, none } from '../core/special-values.ts';
import { ACTION_AT, actionsOn, NEW_SCALE, SCALE } from './actions.ts';
import type { Component } from './component-type.ts';
import { initialInstances } from './controller.ts';
import { locationOf } from './placement.ts';
import { defined, refsOf, type Site } from './site.ts';
import { CONSISTENT_HASH, optionalServiceTimeField } from './standard-fields.ts';

export const HIT_RATE = field(
  'hit rate',
  percent,
  'The percentage of lookups that hit while the cache is warm, whatever their keys. It starts warm, and is cold after a restart or a flush.',
  { absent: 'a lookup hits if the cache holds its key', synonyms: ['hit ratio'], keywords: none(ABSENT) },
);
export const WRITE_POLICY = field(
  'write policy',
  oneOf(
    'invalidate',
    'cache aside',
    'write through',
    'write around',
    term('write back', { synonyms: ['write behind'] }),
  ),
  'What a write does to the cached value: delete it, replace it, or leave it until it expires. With `cache aside`, the caller deletes it. With `write back`, the cache acknowledges the write and stores it later, so it must call the store itself.',
  { default: 'invalidate' },
);

export const CACHE_SHARDING = field(
  'sharding',
  oneOf(CONSISTENT_HASH, 'modulo'),
  'How keys are assigned to the nodes. If one fails, joins or leaves, `consistent hash` moves only its keys, and `modulo` moves most keys.',
  { default: 'consistent hash' },
);

export const CACHE_VIRTUAL_NODES = field(
  'virtual nodes',
  count,
  'The number of positions of each node on the hash ring. More spread the keys more evenly.',
  { default: '100', synonyms: ['vnodes'], limit: upTo(1_024) },
);

export const LOOKUP_TIME = optionalServiceTimeField('The CPU time of one lookup, fill or invalidation.');

export const CACHE_TIMEOUT = field(
  'cache timeout',
  period,
  'The maximum time to wait for the `cache` of this call. The `timeout` of a cache that is listed before the call sets it too.',
  { default: '2s', source: 'Jedis: socket timeout', keywords: noLimit(FOREVER) },
);

/** The hash rings of each run, by their members. Building one is slow, and all callers can share it. */
const RINGS = new WeakMap<Site['nodes'], Map<string, Placement>>();

export function placementOf(cache: Component, servers: readonly NodeRef[], site: Site): Placement {
  const members = servers.map(({ id }) => id);
  if (valueOf(cache, CACHE_SHARDING) === 'modulo') return site.use({ modulo }).modulo({ members });
  const options = { members, ...defined({ virtualNodes: givenValue(cache, CACHE_VIRTUAL_NODES) }) };
  const rings = RINGS.get(site.nodes) ?? new Map<string, Placement>();
  const key = members.join('\n');
  const ring = rings.get(key) ?? site.use({ hashRing }).hashRing(options);
  RINGS.set(site.nodes, rings.set(key, ring));
  return ring;
}

/** The nodes that a cache has from a time on. */
interface Membership<N> {
  readonly at: Micros;
  readonly nodes: readonly N[];
}

/** Returns the indices of the nodes at the start and after each `scale`. The newest nodes leave first, and never return. */
export function membershipsOf(cache: Component): readonly Membership<number>[] {
  let used = initialInstances(cache);
  let nodes = Array.from({ length: used }, (_, i) => i);
  const memberships = [{ at: 0, nodes }];
  for (const action of actionsOn(cache, SCALE)) {
    const size = valueOf(action, NEW_SCALE) ?? nodes.length;
    nodes = nodes.slice(0, size);
    while (nodes.length < size) nodes.push(used++);
    memberships.push({ at: valueOf(action, ACTION_AT), nodes });
  }
  return memberships;
}

type Servers = Membership<NodeRef<CacheServerProtocol>>;

/** Returns the nodes of a cache that the node being built uses: those in its region, or all while there is none. */
export function cacheNodesOf(cache: Component, site: Site): readonly [Servers, ...Servers[]] {
  const refs = refsOf<CacheServerProtocol>(site, cache.name);
  return membershipsOf(cache).map(({ at, nodes }): Servers => {
    const local = nodes.filter((i) => locationOf(cache, i).region === site.location?.region);
    return { at, nodes: (local.length > 0 ? local : nodes).flatMap((i) => refs[i] ?? []) };
  }) as [Servers, ...Servers[]];
}

export function cacheTierOf(name: string, site: Site): CacheTier {
  const use = site.use({ shardedCaches, singleCache });
  const cache = site.components.get(name) as Component;
  const [first, ...later] = cacheNodesOf(cache, site);
  const servers = [...new Set([first, ...later].flatMap(({ nodes }) => nodes))];
  if (servers.length === 1) return use.singleCache(servers[0] as NodeRef<CacheServerProtocol>);
  const resizes = later.map(({ at, nodes }) => ({ at, placement: placementOf(cache, nodes, site) }));
  return use.shardedCaches({
    servers,
    placement: placementOf(cache, first.nodes, site),
    ...(resizes.length > 0 && { resizes }),
  });
}

/** Returns the cache-aside options of a call through `cache`. */
export function cacheAsideOptions(call: CallDesign, cache: string, site: Site): AsideOptions {
  const component = site.components.get(cache) as Component;
  const policy = valueOf(component, WRITE_POLICY);
  return {
    tier: cacheTierOf(cache, site),
    cacheTimeout: valueOf(call, CACHE_TIMEOUT),
    ...(policy === 'write through' && { onWrite: 'set' }),
    ...(policy === 'write around' && { onWrite: 'ignore' }),
  };
}
