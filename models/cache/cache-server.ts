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
 * `cas`. An `advisory` token only makes other readers wait (request coalescing), and every fill is accepted.
 *
 * A crash loses all data. Tokens are random, so none is valid after a crash. With `hitRate`, chance decides whether a
 * lookup hits (hit-rate.ts).
 *
 * A generic `ask` is a plain lookup whose value the caller does not use. A read that misses fills its key at once, and
 * any other request drops the key.
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  type OptionFields,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type Sampler,
  requireWith,
} from '../../sim/internal.ts';
import { UNKNOWN_VALUE, type ComponentProtocol, type ComponentRequest } from '../base/component-request.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import { CacheShape, type CacheTable } from './cache-table.ts';
import { EXPIRY_OPTIONS, Expiry, type ExpiryOptions } from './expiry.ts';
import { HIT_RATE_OPTIONS, HitRate, type HitRateOptions, type Warmth } from './hit-rate.ts';
import type { EvictionPolicy } from './policy.ts';
import { formatEntry } from '../base/sentences.ts';
import { lookupSentence, fillSentence } from './cache-sentences.ts';

/**
 * The result of a lookup: a cached result (which may record that the store has no value), a lease token for filling the
 * key, or `wait` if another reader is filling it.
 */
export interface LookupResult {
  readonly hit?: KvFound;
  readonly token?: number;
  readonly wait?: boolean;
}

export interface CacheServerProtocol extends ComponentProtocol {
  /** `request` is an id that all attempts of one request share. */
  lookup(payload: { readonly key: string; readonly request?: string }): LookupResult;
  /** Returns a lease token for the key, even if a value is cached. */
  claim(payload: { readonly key: string }): { readonly token: number };
  /** Stores a value. If the server uses tokens, it stores nothing unless `token` is valid. */
  fill(payload: { readonly key: string; readonly found: KvFound; readonly token?: number }): {
    readonly stored: boolean;
  };
  drop(payload: { readonly key: string }): Record<never, never>;
  /** Removes all keys and lease tokens, like Memcached's `flush_all`. */
  flush(payload: Record<never, never>): Record<never, never>;
  health(payload: Record<never, never>): { readonly ok: true };
}

export interface CacheServerOptions<S> extends ExpiryOptions, HitRateOptions {
  /** The maximum number of keys, at least 1. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * The kind of lease tokens that guard fills. With `none` or `advisory`, every fill is accepted.
   * @defaultValue `'none'`
   */
  readonly tokens?: 'none' | 'shared' | 'exclusive' | 'advisory';
  /**
   * The time on the server's `clock` after which an unused token expires. Must be positive.
   * @defaultValue `'10s'`, as at Facebook.
   */
  readonly tokenFor?: Duration;
  /**
   * The CPU time per message.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'cache'`
   */
  readonly role?: string;
}

const CACHE_SERVER_OPTIONS: OptionFields<CacheServerOptions<never>> = {
  ...EXPIRY_OPTIONS,
  ...HIT_RATE_OPTIONS,
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  tokens: true,
  tokenFor: true,
  serviceTime: true,
  role: true,
};

interface Token {
  readonly number: number;
  readonly expires: Micros;
  /** With a hit rate: whether another reader is waiting for the fill. */
  readonly isAwaited?: true;
}

/** With a hit rate, a fill that readers were waiting for is a certain hit for this long, so that they all get it. */
const HANDOVER = ms(10);

/** Plain lookups have their own entries, because they do not know the store's values. */
const PLAIN = '(plain) ';

export interface CacheServerState<S> {
  table: CacheTable<KvFound, S>;
  /** The current lease token of each key, oldest first. There are at most `capacity` tokens. */
  tokens: Map<string, Token>;
  /** With a hit rate: how much of the working set the server holds. */
  warmth?: Warmth;
  /** With a hit rate: the keys whose fill readers were waiting for, each with the time until which it is a certain hit. */
  handovers?: Map<string, Micros>;
}

/**
 * Creates a Memcached-style cache server with a TTL, an eviction policy and optional leases. Counters: `hits`,
 * `misses`, `waits`, `fills`, `refused`, `evicted`, `drops`, `flushes`.
 * @throws ConfigError if an option is invalid.
 */
export function cacheServer<S>(options: CacheServerOptions<S>): Actor<CacheServerState<S>, CacheServerProtocol> {
  checkOptions(options, CACHE_SERVER_OPTIONS, 'cacheServer');
  requireWith(options, 'tokenFor', 'tokens', 'cacheServer');
  const behaviour = new CacheServerBehaviour(options);
  const service =
    options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'cacheServer.serviceTime');
  const served = <R>(ctx: Context<CacheServerState<S>>, act: (state: CacheServerState<S>) => R): Flow<R> =>
    updateAfterWork(service, ctx, act);
  return defineModel<CacheServerState<S>, CacheServerProtocol>({
    role: options.role ?? 'cache',
    vocabulary: {
      state: ['table', 'tokens'],
      hidden: ['policy', 'took', 'request'],
      messages: {
        lookup: 'lookup[ of {key}]',
        claim: 'lease request[ for {key}]',
        fill: 'fill[ of {key}]',
        drop: 'invalidation[ of {key}]',
      },
    },
    init: ({ self }) => behaviour.empty([[self.id, 1]]),
    ...(options.hitRate === undefined ? {} : { recover: () => behaviour.empty() }),
    on: { health: () => ({ ok: true }) },
    flows: {
      lookup: ({ key, request }, ctx) => served(ctx, (state) => behaviour.lookup(state, key, ctx, request)),
      claim: ({ key }, ctx) => served(ctx, (state) => ({ token: behaviour.grant(state, key, ctx) })),
      fill: ({ key, found, token }, ctx) => served(ctx, (state) => behaviour.fill(state, key, found, token, ctx)),
      drop: ({ key }, ctx) => served(ctx, (state) => behaviour.drop(state, key, ctx)),
    },
    optionalFlows: {
      ask: (asked, ctx) =>
        served(ctx, (state) => {
          behaviour.ask(state, asked, ctx);
          return { by: ctx.self.id };
        }),
      flush: (_request, ctx) =>
        served(ctx, (state) => {
          ctx.count('flushes');
          ctx.narrator?.say('drops all of its entries');
          Object.assign(state, behaviour.empty());
          return {};
        }),
    },
  });
}

function* updateAfterWork<S, R>(service: Sampler | undefined, ctx: Context<S>, act: (state: S) => R): Flow<R> {
  if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
  return ctx.update(act);
}

/** Implements the cache server's messages. Holds configuration only, no simulation state. */
class CacheServerBehaviour<S> {
  readonly shape: CacheShape<KvFound, S>;
  private readonly expiry: Expiry;
  private readonly tokens: 'none' | 'shared' | 'exclusive' | 'advisory';
  private readonly tokenFor: Micros;
  private readonly hitRate: HitRate | undefined;

  constructor(options: CacheServerOptions<S>) {
    const { tokens = 'none' } = options;
    oneOf(tokens, ['none', 'shared', 'exclusive', 'advisory'], 'cacheServer.tokens');
    this.shape = new CacheShape(options.capacity, options.policy);
    this.expiry = new Expiry(options, 'cacheServer', tokens !== 'none');
    this.tokens = tokens;
    this.tokenFor = parsePeriod(options.tokenFor ?? '10s', 'cacheServer.tokenFor');
    this.hitRate = HitRate.of(options, 'cacheServer');
  }

  empty(warmth: readonly (readonly [string, number])[] = []): CacheServerState<S> {
    const state = { table: this.shape.empty(), tokens: new Map() };
    return this.hitRate === undefined ? state : { ...state, warmth: new Map(warmth), handovers: new Map() };
  }

  /** Returns the cached result, or undefined for a miss. `key` is stored under `name`. */
  private find(
    state: CacheServerState<S>,
    key: string,
    ctx: Context<CacheServerState<S>>,
    name: string,
    request?: string,
  ): KvFound | undefined {
    const now = ctx.clock[this.expiry.clock];
    const entry = this.shape.lookup(state.table, name, now);
    if (entry !== undefined) this.expiry.hit(entry, now, ctx.random);
    const { warmth, handovers } = state;
    let found = entry && copyOf(entry.value);
    if (warmth !== undefined && (found === undefined || (handovers?.get(name) ?? 0) <= ctx.clock.monotonic)) {
      handovers?.delete(name);
      const subject = request && `${ctx.self.id} ${request} ${name} ${entry?.filled}`;
      const isHit = this.hitRate?.isHit(warmth, key, subject, ctx) === true;
      found = isHit ? (found ?? { found: true, value: UNKNOWN_VALUE }) : undefined;
    }
    ctx.count(found === undefined ? 'misses' : 'hits');
    // The entry of a plain request has no value.
    ctx.narrator?.say(found && name !== key ? `has a hit for ${key}` : lookupSentence(key, found));
    return found;
  }

  private store(
    state: CacheServerState<S>,
    key: string,
    found: KvFound,
    ctx: Context<CacheServerState<S>>,
    name = key,
  ): void {
    const now = ctx.clock[this.expiry.clock];
    const entry = { value: copyOf(found), filled: now, expires: this.expiry.after(now, ctx.random), took: 0 };
    if (this.shape.insert(state.table, name, entry, ctx.random) !== undefined) ctx.count('evicted');
    if (state.warmth !== undefined) this.hitRate?.filled(state.warmth, key, ctx);
    ctx.count('fills');
  }

  ask(state: CacheServerState<S>, { op, key = '' }: ComponentRequest, ctx: Context<CacheServerState<S>>): void {
    if (op !== 'read') {
      this.drop(state, key, ctx);
      this.shape.remove(state.table, PLAIN + key);
    } else if (this.find(state, key, ctx, PLAIN + key) === undefined)
      this.store(state, key, { found: false }, ctx, PLAIN + key);
  }

  lookup(state: CacheServerState<S>, key: string, ctx: Context<CacheServerState<S>>, request?: string): LookupResult {
    const hit = this.find(state, key, ctx, key, request);
    if (hit !== undefined) return { hit };
    if (this.tokens === 'none') return {};
    const token = this.tokens === 'shared' ? undefined : this.validToken(state, key, ctx.clock[this.expiry.clock]);
    if (token !== undefined) {
      ctx.count('waits');
      ctx.narrator?.say(`makes the reader wait for the fill of ${key} that is in progress`);
      if (this.hitRate !== undefined) state.tokens.set(key, { ...token, isAwaited: true });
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
    const now = ctx.clock[this.expiry.clock];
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
    const now = ctx.clock[this.expiry.clock];
    const token = this.validToken(state, key, now);
    const isGuarded = this.tokens === 'shared' || this.tokens === 'exclusive';
    if (isGuarded && (token === undefined || token.number !== number)) {
      ctx.count('refused');
      ctx.narrator?.say(`rejects the fill ${formatEntry(key, found.value)}, whose lease is no longer valid`);
      return { stored: false };
    }
    state.tokens.delete(key);
    if (token?.isAwaited === true) state.handovers?.set(key, ctx.clock.monotonic + HANDOVER);
    this.store(state, key, found, ctx);
    ctx.narrator?.say(fillSentence(key, found) + ctx.narrator.forSender);
    return { stored: true };
  }

  drop(state: CacheServerState<S>, key: string, ctx: Context<CacheServerState<S>>): Record<never, never> {
    ctx.count('drops');
    ctx.narrator?.say(`invalidates ${key}${ctx.narrator.forSender}`);
    state.tokens.delete(key);
    this.shape.remove(state.table, key);
    return {};
  }
}
