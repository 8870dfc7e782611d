/** The read path of a read-through cache: hits, loads, coalesced loads and background refreshes. */
import { CallError, copyOf } from '../../sim/index.ts';
import type { Context, Flow, Micros, Sampler } from '../../sim/index.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import { attempt } from '../base/attempt.ts';
import type { ComponentRequest, RequestCalls } from '../base/component-request.ts';
import { loadFrom, type CachedStore } from './cache-requests.ts';
import type { CacheShape } from './cache-table.ts';
import type { CacheState } from './cache.ts';
import type { Expiry } from './expiry.ts';
import type { InvalidationFeed } from './invalidation-feed.ts';
import type { RefreshPolicy, RefreshStep } from './refresh-policy.ts';
import { formatEntry } from '../base/sentences.ts';
import { lookupSentence, fillSentence } from './cache-sentences.ts';

/** A cache fill in progress. */
export interface Fill {
  readonly number: number;
  /** The number of loads that compete to fill the key. */
  loads: number;
}

export interface ReadOptions<S> {
  readonly shape: CacheShape<KvFound, S>;
  readonly expiry: Expiry;
  readonly store: CachedStore;
  readonly via?: RequestCalls | undefined;
  readonly timeout: Micros;
  readonly service: Sampler | undefined;
  readonly refresh: RefreshPolicy;
  readonly fillGuard: boolean;
  readonly feed: InvalidationFeed;
}

/**
 * The result of a read. If `held` is true, the cache now holds this value, so a near cache that copies it is notified
 * when it changes.
 */
export interface Fetched {
  readonly found: KvFound;
  readonly held: boolean;
}

interface Look {
  readonly step: RefreshStep;
  readonly found?: KvFound;
}

const LOAD: Look = { step: 'load' };

type Read = Fetched | { readonly error: CallError };
type CacheContext<S> = Context<CacheState<S>>;

const fillSignal = (fill: number): string => `fill ${fill}`;

/** Holds configuration only, no simulation state. */
export class CacheReads<S> {
  private readonly options: ReadOptions<S>;

  constructor(options: ReadOptions<S>) {
    this.options = options;
  }

  /** Reads a key. If the read is a generic request, a load passes it on. */
  *get(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): Flow<KvFound> {
    const { service } = this.options;
    if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
    return this.hit(key, ctx, asked) ?? (yield* this.miss(key, ctx, asked)).found;
  }

  *fetch(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): Flow<Fetched> {
    const { service } = this.options;
    if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
    const found = this.hit(key, ctx, asked);
    return found === undefined ? yield* this.miss(key, ctx, asked) : { found, held: true };
  }

  /** Returns the cached value if it may be served without a load, and starts a background refresh if one is due. */
  private hit(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): KvFound | undefined {
    const { step, found } = ctx.update((state) => this.look(state, key, ctx));
    ctx.count(step === 'load' ? 'misses' : 'hits');
    ctx.narrator?.say(lookupSentence(key, step === 'load' ? undefined : found));
    if (step === 'load') return undefined;
    if (step === 'serve-and-load' && !ctx.state.fills.has(key)) ctx.spawn(this.loadBehind(key, ctx, asked));
    return found;
  }

  private miss(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): Flow<Fetched> {
    const running = this.options.refresh.shares ? ctx.state.fills.get(key)?.number : undefined;
    if (running !== undefined) ctx.narrator?.say(`waits for the load of ${key} that is in progress`);
    return running === undefined ? this.load(key, ctx, asked) : this.join(running, ctx);
  }

  /** Waits for another reader's load. */
  private *join(fill: number, ctx: CacheContext<S>): Flow<Fetched> {
    ctx.count('shared');
    const read = (yield* ctx.wait(fillSignal(fill), this.options.timeout)) as Read;
    if ('error' in read) throw read.error;
    return read;
  }

  private look(state: CacheState<S>, key: string, ctx: CacheContext<S>): Look {
    const { shape, refresh, expiry, feed } = this.options;
    const now = ctx.clock[expiry.clock];
    const { size } = state.table.entries;
    const entry = shape.lookup(state.table, key, now, refresh.grace);
    if (entry === undefined) {
      // The entry has just expired.
      if (state.table.entries.size < size) feed.publish(state.feed, key, ctx);
      return LOAD;
    }
    if (entry.expires <= now) ctx.count('stale');
    const step = refresh.step(entry, now, ctx.random);
    if (step === 'serve') expiry.hit(entry, now, ctx.random);
    return { step, found: copyOf(entry.value) };
  }

  /** Refreshes a key in the background. If the load fails, the next reader tries again. */
  private *loadBehind(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): Flow {
    ctx.count('refreshed');
    yield* attempt(this.load(key, ctx, asked));
  }

  *warm(keys: readonly string[], ctx: CacheContext<S>): Flow {
    for (const key of keys) yield* this.loadBehind(key, ctx);
  }

  private *load(key: string, ctx: CacheContext<S>, asked?: ComponentRequest): Flow<Fetched> {
    ctx.count('fills');
    const number = ctx.update((state) => {
      const running = state.fills.get(key);
      if (running === undefined) {
        state.fills.set(key, { number: state.nextFill, loads: 1 });
        return state.nextFill++;
      }
      running.loads++; // the first load to finish fills the key
      return running.number;
    });
    const from = ctx.clock.monotonic;
    let read: Read;
    try {
      const found = yield* loadFrom(this.options.store, key, asked, this.options.timeout, ctx, this.options.via);
      read = ctx.update((state) => this.loaded(state, key, number, found, ctx.clock.monotonic - from, ctx));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.update((state) => this.endFill(state, key, number));
      read = { error };
    }
    if (this.options.refresh.shares) ctx.signal(fillSignal(number), read);
    if ('error' in read) throw read.error;
    return read;
  }

  /** Ends a fill. Returns true if it is still current, so that its value may be cached. */
  private endFill(state: CacheState<S>, key: string, number: number): boolean {
    if (state.fills.get(key)?.number !== number) return false;
    state.fills.delete(key);
    return true;
  }

  /**
   * Handles a completed load. If a write has invalidated the fill, the reader gets the cached value, if any, instead of
   * the loaded one. Otherwise a timed-out write that the store applies late could be visible to one reader and then
   * disappear for the next.
   */
  private loaded(
    state: CacheState<S>,
    key: string,
    number: number,
    found: KvFound,
    took: Micros,
    ctx: CacheContext<S>,
  ): Fetched {
    const current = this.endFill(state, key, number);
    if (this.options.fillGuard && (!current || state.writes.has(key))) {
      ctx.count('voided');
      ctx.narrator?.say(`does not cache ${formatEntry(key, found.value)}, because a write or another load overlapped`);
      const entry = this.options.shape.lookup(state.table, key, ctx.clock[this.options.expiry.clock]);
      return entry === undefined ? { found, held: false } : { found: copyOf(entry.value), held: true };
    }
    this.keep(state, key, found, took, ctx);
    return { found, held: true };
  }

  keep(state: CacheState<S>, key: string, found: KvFound, took: Micros, ctx: CacheContext<S>): void {
    const { shape, expiry, feed } = this.options;
    const filled = ctx.clock[expiry.clock];
    const entry = { value: copyOf(found), filled, expires: expiry.after(filled, ctx.random), took };
    // Near caches may still hold the value that is being replaced.
    if (state.table.entries.has(key)) feed.publish(state.feed, key, ctx);
    const evicted = shape.insert(state.table, key, entry, ctx.random);
    ctx.narrator?.say(fillSentence(key, found));
    if (evicted === undefined) return;
    ctx.count('evicted');
    ctx.narrator?.say(`evicts ${evicted}`);
    feed.publish(state.feed, evicted, ctx);
  }

  drop(state: CacheState<S>, key: string, ctx: CacheContext<S>): void {
    state.fills.delete(key);
    ctx.narrator?.say(`invalidates ${key}`);
    if (this.options.shape.remove(state.table, key)) ctx.count('invalidated');
  }
}
