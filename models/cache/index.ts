/**
 * Caches: a read-through cache, cache-aside with tiers of cache servers, near caches and write-behind, with TTLs, nine
 * eviction policies and protection against cache stampedes. Every strategy accepts the key-value protocol and
 * the generic request `ask`, so it can replace a store. An eviction policy picks the key to evict, a refresh policy decides whether a value is served,
 * loaded or both, and a tier maps keys to cache servers.
 *
 * The models follow Memcached's leases (Nishtala et al. 2013), ARC (2003), 2Q (1994), W-TinyLFU (2017), SIEVE (2024),
 * XFetch (2015) and RFC 5861. A read-through cache is linearizable if it is the store's only client. With cache-aside,
 * the TTL bounds staleness, and `strict` with lease tokens prevents it.
 *
 * W-TinyLFU's adaptive window and random admission, and TinyLFU's doorkeeper, are not modelled. The bundled cache
 * scenarios make no claims for low-bandwidth links, because a stream queues without limit and an open loop's backlog
 * would outlast the run.
 * @module orrery/models/cache
 */
export { arc, type ArcState } from './arc.ts';
export { cacheAside, type CacheAsideOptions, type CacheAsideState } from './cache-aside.ts';
export { cacheRouting, type CacheRoutingOptions } from './cache-routing.ts';
export {
  cacheServer,
  type CacheServerOptions,
  type CacheServerProtocol,
  type CacheServerState,
  type LookupResult,
} from './cache-server.ts';
export { CacheShape, type CacheEntry, type CacheTable } from './cache-table.ts';
export type { CacheServerRef, CacheTier } from './cache-tier.ts';
export { cache, type CacheOptions, type CacheProtocol, type CacheState } from './cache.ts';
export { clock, type ClockState } from './clock.ts';
export { Expiry, type ExpiryOptions } from './expiry.ts';
export { fifo } from './fifo.ts';
export { type HitRateOptions, type Warmth } from './hit-rate.ts';
export { UNKNOWN_VALUE } from '../base/component-request.ts';
export type { Changes, FeedOptions, FeedPosition, FeedProtocol, Invalidated } from './invalidation-feed.ts';
export type { KeyOrder } from './key-order.ts';
export { lfu, type LfuOptions, type LfuState } from './lfu.ts';
export { loadOnMiss } from './load-on-miss.ts';
export { lru } from './lru.ts';
export { nearCache, type NearCacheOptions, type NearCacheProtocol, type NearCacheState } from './near-cache.ts';
export type { EvictionPolicy } from './policy.ts';
export { randomEviction, type RandomEvictionState } from './random-eviction.ts';
export { refreshAhead, type RefreshAheadOptions } from './refresh-ahead.ts';
export type { Freshness, RefreshPolicy, RefreshStep } from './refresh-policy.ts';
export { replicatedCaches } from './replicated-caches.ts';
export { shardedCaches, type ShardedCachesOptions } from './sharded-caches.ts';
export { sieve, type SieveState } from './sieve.ts';
export { singleCache } from './single-cache.ts';
export { singleFlight } from './single-flight.ts';
export { staleWhileRevalidate, type StaleWhileRevalidateOptions } from './stale-while-revalidate.ts';
export { tinyLfu, type TinyLfuOptions, type TinyLfuState } from './tiny-lfu.ts';
export { twoQueue, type TwoQueueOptions, type TwoQueueState } from './two-queue.ts';
export { writeBehind, type WriteBehindOptions, type WriteBehindState } from './write-behind.ts';
export { xFetch, type XFetchOptions } from './x-fetch.ts';
