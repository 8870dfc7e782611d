/**
 * A read-through cache in front of a key-value store. It serves reads from memory and loads the values that it misses.
 * A write goes to the store first and is acknowledged when the store has it. The key is then invalidated (write-around)
 * or updated (write-through, `onWrite: 'update'`). It is also invalidated if the outcome of the write is unknown.
 *
 * The cache handles three race conditions that leave stale values in naive designs:
 *
 * 1. A load that returns after a write must not cache the old value. Each write therefore cancels the fills in progress
 *    when it starts and ends. Set `fillGuard: false` to reproduce the race.
 * 2. The cache cannot know which of two concurrent writes the store applied last, so it caches neither.
 * 3. A read never joins a load that started before a write.
 *
 * If the cache is the store's only client, it is linearizable like the store. This requires its requests to reach the
 * store in order (a stream, not datagrams). Otherwise a timed-out write that arrives late may be visible to one reader
 * and not to the next. A write that bypasses the cache leaves a stale value for at most `ttl`.
 *
 * The refresh policy decides what happens at expiry and whether loads are coalesced. A crash empties the cache.
 */
import {
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  oneOf,
  parseDuration,
  checkMethods,
  type OptionFields,
  type Actor,
  type Duration,
  type NodeRef,
} from '../../sim/internal.ts';
import type { KvFound, KvProtocol } from '../storage/kv-protocol.ts';
import type { ComponentProtocol, ComponentRequest, RequestCalls } from '../base/component-request.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';
import { CacheReads, type Fetched, type Fill } from './cache-reads.ts';
import { keyOf, responseOf } from './cache-requests.ts';
import { CacheShape, type CacheTable } from './cache-table.ts';
import { CacheWrites, type OpenWrites } from './cache-writes.ts';
import { EXPIRY_OPTIONS, Expiry, type ExpiryOptions } from './expiry.ts';
import {
  InvalidationFeed,
  type Changes,
  type FeedOptions,
  type FeedPosition,
  type FeedState,
} from './invalidation-feed.ts';
import { loadOnMiss } from './load-on-miss.ts';
import type { EvictionPolicy } from './policy.ts';
import type { RefreshPolicy } from './refresh-policy.ts';

export interface CacheProtocol extends KvProtocol, ComponentProtocol {
  /** Removes a key from the cache. */
  invalidate(payload: { readonly key: string }): Record<never, never>;
  /**
   * Reads a key for a near cache. `held` is true if this cache holds the value, so that the near cache is notified when
   * it changes. On a miss, `asked` is passed on to the store.
   */
  fetch(payload: { readonly key: string; readonly asked?: ComponentRequest }): Fetched;
  /** Returns the invalidations since a position, so that a near cache can catch up. */
  changes(payload: FeedPosition): Changes;
}

export interface CacheOptions<S> extends ExpiryOptions, ServiceTimeOptions {
  /** The store that holds the data. If the callers send the generic request `ask`, it can be any component. */
  readonly store: NodeRef<KvProtocol> | NodeRef<ComponentProtocol>;
  /**
   * The calls that take generic requests to the store, from `requestCalls`.
   * @defaultValue They go to `store`.
   */
  readonly via?: RequestCalls;
  /** The maximum number of keys, at least 1. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * The refresh policy, which decides when values are loaded and protects against cache stampedes.
   * @defaultValue `loadOnMiss()`
   */
  readonly refresh?: RefreshPolicy;
  /**
   * Whether a write invalidates the cached value (write-around) or updates it (write-through). After an `ask`, an update
   * reads the value back from the store.
   * With `ignore` (write-around), the cached value stays until it expires.
   * @defaultValue `'invalidate'`
   */
  readonly onWrite?: 'invalidate' | 'update' | 'ignore';
  /**
   * Whether to discard a loaded value if a write overlapped the load. Set it to false to reproduce the stale fill race.
   * @defaultValue `true`
   */
  readonly fillGuard?: boolean;
  /**
   * Sends invalidations to near caches.
   * @defaultValue No invalidations are sent.
   */
  readonly feed?: FeedOptions;
  /**
   * The keys to load, one at a time and in order, to warm the cache after every boot. They are read with `get`, so
   * `store` must be a key-value store.
   * @defaultValue None.
   */
  readonly warm?: readonly string[];
  /**
   * The timeout for each call to the store.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'cache'`
   */
  readonly role?: string;
}

const CACHE_OPTIONS: OptionFields<CacheOptions<never>> = {
  ...EXPIRY_OPTIONS,
  store: 'a store node',
  via: true,
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  refresh: true,
  onWrite: true,
  fillGuard: 'true or false',
  feed: true,
  warm: true,
  serviceTime: true,
  timeout: true,
  role: true,
};

export interface CacheState<S> {
  table: CacheTable<KvFound, S>;
  /** The fills in progress, by key. A write cancels a fill by removing its key. */
  fills: Map<string, Fill>;
  nextFill: number;
  /** The writes in progress, by key. */
  writes: Map<string, OpenWrites>;
  feed: FeedState;
}

/**
 * Creates a read-through cache with a TTL and an eviction policy, in front of a store or a server. Counters:
 * `hits`, `misses`, `shared`, `stale`, `refreshed`, `fills`, `voided`, `evicted`, `invalidated`.
 * @throws ConfigError if an option is invalid.
 */
export function cache<S>(options: CacheOptions<S>): Actor<CacheState<S>, CacheProtocol> {
  checkOptions(options, CACHE_OPTIONS, 'cache');
  const shape = new CacheShape<KvFound, S>(options.capacity, options.policy);
  const feed = new InvalidationFeed(options.feed);
  const behaviour = {
    shape,
    expiry: new Expiry(options, 'cache'),
    store: options.store,
    via: options.via,
    ignoresWrites: options.onWrite === 'ignore',
    timeout: parseDuration(options.timeout ?? '1s', 'cache.timeout'),
    service: options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'cache.serviceTime'),
    refresh: checkMethods(
      options.refresh ?? loadOnMiss(),
      ['step'],
      'cache.refresh',
      'a refresh policy, such as xFetch()',
    ),
    fillGuard: options.fillGuard ?? true,
    keepsWritten:
      oneOf(options.onWrite ?? 'invalidate', ['invalidate', 'update', 'ignore'], 'cache.onWrite') === 'update',
    feed,
  };
  const reads = new CacheReads<S>(behaviour);
  const writes = new CacheWrites<S>(behaviour, reads);
  const { warm = [] } = options;
  if (!Array.isArray(warm)) throw new ConfigError('cache.warm', warm, 'a list of keys');
  return defineModel<CacheState<S>, CacheProtocol>({
    role: options.role ?? 'cache',
    vocabulary: { state: ['table'], hidden: ['policy', 'took'] },
    init: (ctx) => ({
      table: shape.empty(),
      fills: new Map(),
      nextFill: 1,
      writes: new Map(),
      feed: feed.initial(ctx.random),
      ...options.via?.initial(ctx),
    }),
    start(_state, ctx) {
      if (warm.length > 0) ctx.spawn(reads.warm(warm, ctx));
    },
    on: {
      health: () => ({ ok: true }),
      invalidate(state, { key }, ctx) {
        reads.drop(state, key, ctx);
        feed.publish(state.feed, key, ctx);
        return {};
      },
      changes: (state, position) => feed.since(state.feed, position),
    },
    flows: {
      get: ({ key }, ctx) => reads.get(key, ctx),
      fetch: ({ key, asked }, ctx) => reads.fetch(key, ctx, asked),
      put: (payload, ctx) => writes.write('put', payload.key, payload, ctx, () => payload.value),
      cas: (payload, ctx) =>
        writes.write('cas', payload.key, payload, ctx, (reply) => (reply.swapped ? payload.to : undefined)),
      add: (payload, ctx) => writes.write('add', payload.key, payload, ctx, (reply) => reply.value),
      remove: (payload, ctx) => writes.write('remove', payload.key, payload, ctx, () => undefined),
    },
    optionalFlows: {
      *ask(asked, ctx) {
        if (asked.op !== 'read') return yield* writes.ask(asked, ctx);
        return responseOf(yield* reads.get(keyOf(asked), ctx, asked), ctx);
      },
    },
  });
}
