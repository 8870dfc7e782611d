/** The ways in which callers use a cache: which nodes hold a key, and what it means to list a cache under `calls`. */
import { modulo } from '../../models/hashing/modulo.ts';
import { ms, type Micros, type NodeRef } from '../../sim/index.ts';
import type { AsideOptions } from '../../models/cache/cache-aside-core.ts';
import type { CacheServerProtocol } from '../../models/cache/cache-server.ts';
import type { CacheTier } from '../../models/cache/cache-tier.ts';
import { shardedCaches } from '../../models/cache/sharded-caches.ts';
import { singleCache } from '../../models/cache/single-cache.ts';
import { hashRing } from '../../models/hashing/hash-ring.ts';
import type { Placement } from '../../models/hashing/placement.ts';
import type { CallDesign } from '../core/design.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf, percent } from '../core/value-types.ts';
import { ABSENT, none } from '../core/special-values.ts';
import type { Component } from './component-type.ts';
import { nodesInRegion, upperBoundOf } from './placement.ts';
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
  oneOf('invalidate', 'write through', 'write around', term('write back', { synonyms: ['write behind'] })),
  'What a write does to the cached value: delete it, replace it, or leave it until it expires. With `write back`, the cache acknowledges the write and stores it later, so it must call the store itself.',
  { default: 'invalidate' },
);

export const CACHE_SHARDING = field(
  'sharding',
  oneOf(CONSISTENT_HASH, 'modulo'),
  'How keys are assigned to the nodes. If one fails, `consistent hash` moves only its keys, and `modulo` moves most keys.',
  { default: 'consistent hash' },
);

export const LOOKUP_TIME = optionalServiceTimeField('The CPU time of one lookup, fill or invalidation.');

/** The key under which a cached call keeps the `timeout` of the cache that was listed before it. */
export const CACHE_TIMEOUT = 'cache timeout';

const DEFAULT_TIMEOUT = ms(20);

/** The hash rings of each run, by their members. Building one is slow, and all callers can share it. */
const RINGS = new WeakMap<Site['nodes'], Map<string, Placement>>();

export function placementOf(cache: string, site: Site): Placement {
  const members = cacheNodesOf(cache, site).map(({ id }) => id);
  if (valueOf(site.components.get(cache) as Component, CACHE_SHARDING) === 'modulo')
    return site.use({ modulo }).modulo({ members });
  const rings = RINGS.get(site.nodes) ?? new Map<string, Placement>();
  const key = members.join('\n');
  const ring = rings.get(key) ?? site.use({ hashRing }).hashRing({ members });
  RINGS.set(site.nodes, rings.set(key, ring));
  return ring;
}

/** Returns the nodes of a cache that the node being built uses: those in its region, or all if there is none. */
export function cacheNodesOf(cache: string, site: Site): readonly NodeRef<CacheServerProtocol>[] {
  const local = nodesInRegion<CacheServerProtocol>(site, cache, site.location?.region);
  return local.length > 0 ? local : refsOf(site, cache);
}

export function cacheTierOf(cache: string, site: Site): CacheTier {
  const use = site.use({ shardedCaches, singleCache });
  const servers = cacheNodesOf(cache, site);
  return servers.length === 1
    ? use.singleCache(servers[0] as NodeRef<CacheServerProtocol>)
    : use.shardedCaches({ servers, placement: placementOf(cache, site) });
}

/** Returns the cache-aside options of a call through `cache`. */
export function cacheAsideOptions(call: CallDesign, cache: string, site: Site): AsideOptions {
  const serviceTime = valueOf(site.components.get(cache) as Component, LOOKUP_TIME);
  const cacheTimeout =
    (call.values[CACHE_TIMEOUT] as Micros | undefined) ?? (serviceTime && DEFAULT_TIMEOUT + upperBoundOf(serviceTime));
  const policy = valueOf(site.components.get(cache) as Component, WRITE_POLICY);
  return {
    tier: cacheTierOf(cache, site),
    ...defined({ cacheTimeout }),
    ...(policy !== 'invalidate' && { onWrite: policy === 'write through' ? 'set' : 'ignore' }),
  };
}
