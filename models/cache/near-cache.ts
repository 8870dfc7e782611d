/**
 * A near cache (Coherence's term; client-side caching in Redis): an in-process first tier in front of a shared cache. A
 * hit needs no message. A write goes to the shared cache, which sends an invalidation to every near cache.
 *
 * Invalidations can be lost. With `coherence: 'messages'`, a near cache that misses one serves the stale value until
 * eviction or `ttl`, so staleness is unbounded without a TTL. With `'synced'`, it also polls for missed invalidations,
 * and serves hits only until `trust` after it *sent* the last successful poll. Staleness is then bounded by `trust`
 * despite lost messages, delays and crashes, provided that its clock rate is correct. If it is partitioned from the
 * shared cache, it stops serving.
 *
 * A load is not cached if its key was invalidated in the meantime, or if the shared cache does not hold the value,
 * because no invalidation would follow. The TTL counts from the request, not from the response. A crash empties the
 * cache.
 */
import {
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  oneOf,
  parseDuration,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import type { KvFound, KvProtocol } from '../storage/kv-protocol.ts';
import { attempt } from '../base/attempt.ts';
import type { ComponentProtocol, ComponentRequest } from '../base/component-request.ts';
import { keyOf, responseOf } from './cache-requests.ts';
import { CacheShape, type CacheTable } from './cache-table.ts';
import type { CacheProtocol } from './cache.ts';
import { Expiry, type ExpiryOptions } from './expiry.ts';
import type { Changes, FeedProtocol, Invalidated } from './invalidation-feed.ts';
import type { EvictionPolicy } from './policy.ts';

export interface NearCacheProtocol extends KvProtocol, ComponentProtocol, FeedProtocol {}

export interface NearCacheOptions<S> extends Omit<ExpiryOptions, 'renewOnHit'> {
  /** The shared cache. Its `feed` must list this node as a subscriber. */
  readonly remote: NodeRef<CacheProtocol>;
  /** The maximum number of keys, at least 1. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * How stale values are detected: by invalidation messages only (`messages`), or also by polling for missed ones
   * (`synced`).
   * @defaultValue `'synced'`
   */
  readonly coherence?: 'messages' | 'synced';
  /**
   * With `synced`, how long cached values may be served after a successful poll. The cache polls three times in this
   * period. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly trust?: Duration;
  /**
   * The timeout for each call to the shared cache.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'near-cache'`
   */
  readonly role?: string;
}

const NEAR_CACHE_OPTIONS: OptionFields<NearCacheOptions<never>> = {
  ttl: true,
  jitter: true,
  clock: true,
  remote: 'a shared cache node',
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  coherence: true,
  trust: true,
  timeout: true,
  role: true,
};

export interface NearCacheState<S> {
  table: CacheTable<KvFound, S>;
  /** The number of the latest read that may fill each key. An invalidation removes the entry. */
  fills: Map<string, number>;
  nextFill: number;
  epoch: number;
  /** The sequence number up to which all invalidations have been received. */
  heard: number;
  /** The time on this node's clock until which cached values may be served. */
  trustedUntil: Micros;
}

/**
 * Creates a near cache (client-side cache) in front of a shared cache, kept coherent by invalidations. Counters:
 * `hits`, `misses`, `distrusted`, `invalidated`, `missed`, `cleared`.
 * @throws ConfigError if an option is invalid.
 */
export function nearCache<S>(options: NearCacheOptions<S>): Actor<NearCacheState<S>, NearCacheProtocol> {
  checkOptions(options, NEAR_CACHE_OPTIONS, 'nearCache');
  const behaviour = new NearCacheBehaviour(options);
  return defineModel<NearCacheState<S>, NearCacheProtocol>({
    role: options.role ?? 'near-cache',
    init: () => behaviour.initial(),
    start(_state, ctx) {
      if (behaviour.syncs) ctx.spawn(behaviour.keepInSync(ctx));
    },
    on: {
      health: () => ({ ok: true }),
      invalidated: (state, payload, ctx) => behaviour.invalidated(state, payload, ctx),
    },
    flows: {
      get: ({ key }, ctx) => behaviour.get(key, ctx),
      put: (payload, ctx) => behaviour.write('put', payload.key, payload, ctx),
      cas: (payload, ctx) => behaviour.write('cas', payload.key, payload, ctx),
      add: (payload, ctx) => behaviour.write('add', payload.key, payload, ctx),
      remove: (payload, ctx) => behaviour.write('remove', payload.key, payload, ctx),
    },
    optionalFlows: {
      *ask(asked, ctx) {
        if (asked.op !== 'read') return yield* behaviour.write('ask', keyOf(asked), asked, ctx);
        return responseOf(yield* behaviour.get(keyOf(asked), ctx, asked), ctx);
      },
    },
  });
}

type NearContext<S> = Context<NearCacheState<S>>;

/** Implements the near cache's flows. Holds configuration only, no simulation state. */
class NearCacheBehaviour<S> {
  readonly syncs: boolean;
  private readonly remote: NodeRef<CacheProtocol>;
  private readonly shape: CacheShape<KvFound, S>;
  private readonly expiry: Expiry;
  private readonly trust: Micros;
  private readonly timeout: Micros;

  constructor(options: NearCacheOptions<S>) {
    const { coherence = 'synced' } = options;
    oneOf(coherence, ['messages', 'synced'], 'nearCache.coherence');
    this.syncs = coherence === 'synced';
    this.remote = options.remote;
    this.shape = new CacheShape(options.capacity, options.policy);
    this.expiry = new Expiry(options, 'nearCache');
    this.trust = parseDuration(options.trust ?? '1s', 'nearCache.trust');
    if (this.trust < 3) throw new ConfigError('nearCache.trust', options.trust, 'a duration of at least 3 µs');
    this.timeout = parseDuration(options.timeout ?? '1s', 'nearCache.timeout');
  }

  initial(): NearCacheState<S> {
    return { table: this.shape.empty(), fills: new Map(), nextFill: 1, epoch: -1, heard: 0, trustedUntil: 0 };
  }

  *get(key: string, ctx: NearContext<S>, asked?: ComponentRequest): Flow<KvFound> {
    const from = ctx.clock.monotonic;
    const now = ctx.clock[this.expiry.clock];
    const trusted = !this.syncs || from < ctx.state.trustedUntil;
    const hit = trusted ? ctx.update((state) => copyOf(this.shape.lookup(state.table, key, now)?.value)) : undefined;
    if (!trusted) ctx.count('distrusted');
    ctx.count(hit === undefined ? 'misses' : 'hits');
    if (hit !== undefined) return hit;
    const number = ctx.update((state) => {
      state.fills.set(key, state.nextFill);
      return state.nextFill++;
    });
    let keeps: KvFound | undefined;
    try {
      const request = asked === undefined ? { key } : { key, asked };
      const { found, held } = yield* ctx.call(this.remote, 'fetch', request, { timeout: this.timeout });
      // The shared cache sends invalidations only for the values that it holds.
      if (held) keeps = found;
      return found;
    } finally {
      ctx.update((state) => this.filled(state, key, number, keeps, from, ctx));
    }
  }

  private filled(
    state: NearCacheState<S>,
    key: string,
    number: number,
    found: KvFound | undefined,
    from: Micros,
    ctx: NearContext<S>,
  ): void {
    if (state.fills.get(key) !== number) return;
    state.fills.delete(key);
    if (found === undefined) return;
    const took = ctx.clock.monotonic - from;
    const filled = ctx.clock[this.expiry.clock] - took;
    const entry = { value: copyOf(found), filled, expires: this.expiry.after(filled, ctx.random), took };
    this.shape.insert(state.table, key, entry, ctx.random);
  }

  /** Forwards a write and invalidates the local copy, so that local readers see their own writes. */
  *write(
    message: 'put' | 'cas' | 'add' | 'remove' | 'ask',
    key: string,
    payload: object,
    ctx: NearContext<S>,
  ): Flow<never> {
    ctx.update((state) => this.drop(state, key));
    try {
      return (yield* ctx.forward(this.remote as NodeRef, message, payload, { timeout: this.timeout })) as never;
    } finally {
      ctx.update((state) => this.drop(state, key));
    }
  }

  private drop(state: NearCacheState<S>, key: string): void {
    state.fills.delete(key);
    this.shape.remove(state.table, key);
  }

  invalidated(state: NearCacheState<S>, { epoch, since, key }: Invalidated, ctx: NearContext<S>): void {
    ctx.count('invalidated');
    this.drop(state, key);
    if (epoch === state.epoch && since === state.heard + 1) state.heard = since;
  }

  *keepInSync(ctx: NearContext<S>): Flow {
    for (;;) {
      const from = ctx.clock.monotonic;
      const { epoch, heard } = ctx.state;
      const changes = yield* attempt(
        ctx.call(this.remote, 'changes', { epoch, since: heard }, { timeout: this.trust }),
      );
      if (changes !== undefined) ctx.update((state) => this.caughtUp(state, changes, from, ctx));
      yield* ctx.sleep(Math.max(1, from + Math.floor(this.trust / 3) - ctx.clock.monotonic));
    }
  }

  private caughtUp(state: NearCacheState<S>, { epoch, since, keys }: Changes, from: Micros, ctx: NearContext<S>): void {
    if (keys === undefined) {
      ctx.count('cleared');
      state.table = this.shape.empty();
      state.fills.clear();
    } else {
      if (since > state.heard) ctx.count('missed', since - state.heard);
      for (const key of keys) this.drop(state, key);
    }
    state.epoch = epoch;
    // Invalidations that arrived during the poll may be ahead of its result.
    state.heard = keys === undefined ? since : Math.max(state.heard, since);
    state.trustedUntil = from + this.trust;
  }
}
