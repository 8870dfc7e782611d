/** The `cache` component. */
import { cacheServer } from '../../models/cache/cache-server.ts';
import type { HitRateOptions } from '../../models/cache/hit-rate.ts';
import { lru } from '../../models/cache/lru.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { ABSENT, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, keyCount, oneOf } from '../core/value-types.ts';
import { flushCache } from '../framework/action-handlers.ts';
import { cacheNodesOf, HIT_RATE, LOOKUP_TIME, ringOf } from '../framework/cache-calls.ts';
import { listedCacheProblems } from '../framework/listed-caches.ts';
import { isProxy } from '../framework/replication.ts';
import { CAPACITY, CLOCK, clockOptionOf, CORES, cpuOf, instancesField } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, defined, type Site } from '../framework/site.ts';
import { pathTo, problemIf } from '../framework/validation.ts';

const NODES = instancesField(
  'The number of nodes. Callers spread the keys over those in their region by consistent hashing, so losing a node loses only its share.',
  { max: 100 },
);
const WORKING_SET = field(
  'working set',
  keyCount,
  'The number of keys that a cold cache with a `hit rate` must load. After about as many lookups, it has regained two thirds of its hit rate.',
  { default: '1000', limit: upTo(LIMITS.freeCount) },
);
const TTL = field('ttl', after, 'The time after which an entry expires.', {
  absent: 'never',
  key: 'expires',
  keywords: noLimit(ABSENT),
});
const SINGLE_FLIGHT = field(
  'single flight',
  oneOf(
    term('yes', { key: 'one loads', synonyms: ['true', 'on'] }),
    term('no', { key: 'everybody loads', synonyms: ['false', 'off'] }),
  ),
  'Whether only one caller loads a missing key while the others wait. This prevents a cache stampede.',
  { default: 'no', key: 'on miss', synonyms: ['singleflight', 'request coalescing'] },
);

/** Returns whether anything in a cache expires: its entries, or the leases of `single flight`. */
export const expires = (cache: Component): boolean =>
  valueOf(cache, TTL) !== undefined || valueOf(cache, SINGLE_FLIGHT) === 'one loads';

export const CACHE: ComponentType = {
  ...term('cache', { synonyms: ['redis', 'memcached'] }),
  description:
    'An in-memory cache for the cache-aside pattern. List it under `calls` before the store that it caches, or name it in the `cache` option of a call. A call with no store after it is a plain lookup.',
  fields: [NODES, CAPACITY, TTL, CLOCK, HIT_RATE, WORKING_SET, SINGLE_FLIGHT, LOOKUP_TIME, CORES],
  rejectCaller: (caller, cache, design) =>
    isProxy(caller) && design.valuesOf(cache, NODES).some((nodes) => nodes > 1)
      ? `type ${caller.type.name} cannot route requests to the node that holds their key; put a server in front of "${cache.name}"`
      : undefined,
  validate: (component, design) => [
    ...problemIf(
      isSet(component, WORKING_SET) &&
        design.valuesOf(component, HIT_RATE).length === 0 &&
        !design.isUnparsed(component, HIT_RATE),
      pathTo(component, WORKING_SET),
      '`working set` applies only to a cache with a `hit rate`; set one, or use the `keys` of the clients',
    ),
    ...listedCacheProblems(component, design),
  ],
  isCache: true,
  actions: [flushCache],
  cacheTtl: (component) => valueOf(component, TTL) ?? Infinity,
  build(component, site) {
    const use = site.use({ cacheServer, lru });
    return asNode({
      ...(isSet(component, CORES) ? cpuOf(component) : {}),
      actor: use.cacheServer({
        capacity: valueOf(component, CAPACITY),
        policy: use.lru(),
        tokens: valueOf(component, SINGLE_FLIGHT) === 'one loads' ? 'exclusive' : 'none',
        ...defined({ ttl: valueOf(component, TTL), serviceTime: valueOf(component, LOOKUP_TIME) }),
        ...(expires(component) ? clockOptionOf(component) : {}),
        ...hitRateOptions(component, site),
      }),
    });
  },
};

function hitRateOptions(component: Component, site: Site): HitRateOptions {
  const hitRate = valueOf(component, HIT_RATE);
  if (hitRate === undefined) return {};
  const peers = cacheNodesOf(component.name, site);
  const workingSet = valueOf(component, WORKING_SET);
  return { hitRate, workingSet, ...(peers.length > 1 ? { placement: ringOf(peers, site) } : {}) };
}
