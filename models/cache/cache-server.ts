/**
 * A look-aside cache server such as Memcached or Redis. It does not know the store: applications look keys up, load
 * missing values themselves and fill them in (cache-aside.ts).
 *
 * Fills are how stale values get in. An application reads the store, is delayed, and fills in a value that another
 * application has since replaced and deleted. *Lease tokens* prevent this. A miss returns a token, a delete or another
 * fill revokes it, and a fill without a valid token is rejected.
 *
 * `exclusive` tokens are the leases of R. Nishtala et al. ("Scaling Memcache at Facebook", NSDI 2013, §3.2.1). Each key
 * has one at a time, and other readers wait until it is used or `tokenFor` has elapsed, which also prevents cache
 * stampedes. A `shared` token goes to every reader that misses, and the first fill wins, as with Memcached's `gets` and
 * `cas`.
 *
 * A crash loses all data. Tokens are random, so none is valid after a crash.
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineActor,
  oneOf,
  parsePeriod,
  renamedTo,
  type OptionFields,
} from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, Micros } from '../../sim/index.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import { CacheShape, type CacheTable } from './cache-table.ts';
import { EXPIRY_OPTIONS, Expiry, type ExpiryOptions } from './expiry.ts';
import type { EvictionPolicy } from './policy.ts';

/**
 * The result of a lookup: a cached result (which may record that the store has no value), a lease token for filling the
 * key, or `wait` if another reader is filling it.
 */
export interface LookupResult {
  readonly hit?: KvFound;
  readonly token?: number;
  readonly wait?: boolean;
}

export interface CacheServerProtocol {
  lookup(payload: { readonly key: string }): LookupResult;
  /** Returns a lease token for the key, even if a value is cached. */
  claim(payload: { readonly key: string }): { readonly token: number };
  /** Stores a value. If the server uses tokens, it stores nothing unless `token` is valid. */
  fill(payload: { readonly key: string; readonly found: KvFound; readonly token?: number }): {
    readonly stored: boolean;
  };
  drop(payload: { readonly key: string }): Record<never, never>;
  health(payload: Record<never, never>): { readonly ok: true };
}

export interface CacheServerOptions<S> extends ExpiryOptions {
  /** The maximum number of keys, at least 1. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * The kind of lease tokens that guard fills. With `none`, every fill is accepted.
   * @defaultValue `'none'`
   */
  readonly tokens?: 'none' | 'shared' | 'exclusive';
  /**
   * The time on the server's clock after which an unused token expires. Must be positive.
   * @defaultValue `'10s'`, as at Facebook.
   */
  readonly tokenFor?: Duration;
  /**
   * The CPU time per message.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
  /** @deprecated Use `serviceTime`. */
  readonly service?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'cache'`
   */
  readonly role?: string;
}

const CACHE_SERVER_OPTIONS: OptionFields<CacheServerOptions<never>> = {
  ...EXPIRY_OPTIONS,
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  tokens: true,
  tokenFor: true,
  serviceTime: true,
  service: renamedTo('serviceTime'),
  role: true,
};

interface Token {
  readonly number: number;
  readonly expires: Micros;
}

export interface CacheServerState<S> {
  table: CacheTable<KvFound, S>;
  /** The current lease token of each key, oldest first. There are at most `capacity` tokens. */
  tokens: Map<string, Token>;
}

/**
 * Creates a Memcached-style cache server with a TTL, an eviction policy and optional leases. Counters: `hits`,
 * `misses`, `waits`, `fills`, `refused`, `evicted`, `drops`.
 * @throws ConfigError if an option is invalid.
 */
export function cacheServer<S>(given: CacheServerOptions<S>): Actor<CacheServerState<S>, CacheServerProtocol> {
  const options = checkOptions(given, CACHE_SERVER_OPTIONS, 'cacheServer');
  const desk = new ServerDesk(options);
  const service =
    options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'cacheServer.serviceTime');
  type ServerContext = Context<CacheServerState<S>>;
  function* served<R>(ctx: ServerContext, act: (state: CacheServerState<S>) => R): Flow<R> {
    if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
    return ctx.update(act);
  }
  return defineActor<CacheServerState<S>, CacheServerProtocol>({
    role: options.role ?? 'cache',
    init: () => ({ table: desk.shape.empty(), tokens: new Map() }),
    on: { health: () => ({ ok: true }) },
    flows: {
      lookup: ({ key }, ctx) => served(ctx, (state) => desk.lookup(state, key, ctx)),
      claim: ({ key }, ctx) => served(ctx, (state) => ({ token: desk.grant(state, key, ctx) })),
      fill: ({ key, found, token }, ctx) => served(ctx, (state) => desk.fill(state, key, found, token, ctx)),
      drop: ({ key }, ctx) => served(ctx, (state) => desk.drop(state, key, ctx)),
    },
  });
}

/** Implements the cache server's messages. Holds configuration only, no simulation state. */
class ServerDesk<S> {
  readonly shape: CacheShape<KvFound, S>;
  private readonly expiry: Expiry;
  private readonly tokens: 'none' | 'shared' | 'exclusive';
  private readonly tokenFor: Micros;

  constructor(options: CacheServerOptions<S>) {
    const { tokens = 'none' } = options;
    oneOf(tokens, ['none', 'shared', 'exclusive'], 'cacheServer.tokens');
    this.shape = new CacheShape(options.capacity, options.policy);
    this.expiry = new Expiry(options, 'cacheServer');
    this.tokens = tokens;
    this.tokenFor = parsePeriod(options.tokenFor ?? '10s', 'cacheServer.tokenFor');
  }

  lookup(state: CacheServerState<S>, key: string, ctx: Context<CacheServerState<S>>): LookupResult {
    const now = ctx.clock.monotonic;
    const entry = this.shape.lookup(state.table, key, now);
    ctx.count(entry === undefined ? 'misses' : 'hits');
    if (entry !== undefined) {
      this.expiry.hit(entry, now, ctx.random);
      return { hit: copyOf(entry.value) };
    }
    if (this.tokens === 'none') return {};
    if (this.tokens === 'exclusive' && this.validToken(state, key, now) !== undefined) {
      ctx.count('waits');
      return { wait: true };
    }
    return { token: this.grant(state, key, ctx) };
  }

  private validToken(state: CacheServerState<S>, key: string, now: Micros): Token | undefined {
    const token = state.tokens.get(key);
    return token === undefined || token.expires <= now ? undefined : token;
  }

  /** Issues a lease token. With `shared` tokens, it reuses the key's valid token. */
  grant(state: CacheServerState<S>, key: string, ctx: Context<CacheServerState<S>>): number {
    const now = ctx.clock.monotonic;
    const known = this.tokens === 'shared' ? this.validToken(state, key, now) : undefined;
    if (known !== undefined) return known.number;
    const number = ctx.random.int(2 ** 32);
    state.tokens.delete(key);
    state.tokens.set(key, { number, expires: now + this.tokenFor });
    // Evict the oldest token. Its holder has to request a new one.
    if (state.tokens.size > this.shape.capacity) state.tokens.delete(state.tokens.keys().next().value as string);
    return number;
  }

  fill(
    state: CacheServerState<S>,
    key: string,
    found: KvFound,
    number: number | undefined,
    ctx: Context<CacheServerState<S>>,
  ): { readonly stored: boolean } {
    const now = ctx.clock.monotonic;
    const token = this.validToken(state, key, now);
    if (this.tokens !== 'none' && (token === undefined || token.number !== number)) {
      ctx.count('refused');
      return { stored: false };
    }
    state.tokens.delete(key);
    const entry = { value: copyOf(found), filled: now, expires: this.expiry.after(now, ctx.random), took: 0 };
    if (this.shape.insert(state.table, key, entry, ctx.random) !== undefined) ctx.count('evicted');
    ctx.count('fills');
    return { stored: true };
  }

  drop(state: CacheServerState<S>, key: string, ctx: Context<CacheServerState<S>>): Record<never, never> {
    ctx.count('drops');
    state.tokens.delete(key);
    this.shape.remove(state.table, key);
    return {};
  }
}
