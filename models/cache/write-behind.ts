/**
 * A write-behind (write-back) cache. It acknowledges a write immediately and flushes it to the store later, in batches.
 * Writes to the same key between flushes are coalesced. With Poisson writes at rate λ and a flush every T, the store
 * sees 1 − e^(−λT) writes of that key per flush instead of λT.
 *
 * A crash loses the dirty (unflushed) writes, on average λT/2 for such a key, although they were acknowledged. With
 * `journal`, a write is acknowledged only when it is in a log on the cache's disk, so no acknowledged write is lost.
 * Like a store, the cache then responds to a read only when the writes that it depends on are durable, and rejects all
 * requests after a failed fsync until it restarts.
 *
 * The cache must be the store's only client, because only it sees the dirty values. A flush is a compare-and-set
 * against the store's last known value, so a timed-out flush that arrives late cannot undo a later one, unless a value
 * recurs (ABA). A removal is written as `null`, which this protocol treats as absent.
 *
 * When `maxDirty` keys are dirty, writes to other keys wait for a flush. A long store outage therefore blocks writes
 * eventually.
 *
 * The cache ignores the retry of a generic `ask` write that it has applied, unless it has crashed in between.
 */
import {
  CallError,
  NEVER,
  canonicalJson,
  checkOptions,
  compile,
  copyOf,
  defineModel,
  parseDuration,
  parsePeriod,
  reject,
  wholeNumber,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type Sampler,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import type { KvFound, KvProtocol, KvValue } from '../storage/kv-protocol.ts';
import { attempt } from '../base/attempt.ts';
import type {
  ComponentProtocol,
  ComponentRequest,
  ComponentResponse,
  RequestCalls,
} from '../base/component-request.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';
import { isNew, memoryFrom, rememberRequest, type Memory } from '../storage/request-memory.ts';
import { keyOf, loadFrom, responseOf } from './cache-requests.ts';
import { CacheShape, type CacheTable } from './cache-table.ts';
import { DirtyKeys, type Dirty, type DirtyState } from './dirty-keys.ts';
import type { EvictionPolicy } from './policy.ts';
import { formatEntry } from '../base/sentences.ts';
import { lookupSentence } from './cache-sentences.ts';

export interface WriteBehindOptions<S> extends ServiceTimeOptions {
  /** The key-value store that holds the data. It must support `cas`, as `kvStore` does. */
  readonly store: NodeRef<KvProtocol>;
  /**
   * The calls that load and flush keys as generic requests, from `requestCalls`. A late flush can then replace a newer value.
   * @defaultValue It uses `get` and `cas` of `store`.
   */
  readonly via?: RequestCalls;
  /** The maximum number of clean keys, at least 1. Dirty keys do not count towards it. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * Whether to log writes on the local disk, so that acknowledged writes survive a crash.
   * @defaultValue `false`
   */
  readonly journal?: boolean;
  /**
   * The time between the starts of two flushes, on the cache's clock. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly every?: Duration;
  /**
   * The number of keys that are flushed concurrently, at least 1.
   * @defaultValue `100`
   */
  readonly batch?: number;
  /**
   * The number of dirty keys at which writes to other keys must wait (backpressure), at least 1.
   * @defaultValue `1_000`
   */
  readonly maxDirty?: number;
  /**
   * The timeout for each call to the store, and for a write that waits because of `maxDirty`.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'cache'`
   */
  readonly role?: string;
}

const WRITE_BEHIND_OPTIONS: OptionFields<WriteBehindOptions<never>> = {
  store: 'a store node',
  via: true,
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  journal: 'true or false',
  every: true,
  batch: true,
  maxDirty: true,
  serviceTime: true,
  timeout: true,
  role: true,
};

export interface WriteBehindState<S> extends DirtyState {
  /** The clean values, which the store also holds. */
  table: CacheTable<KvFound, S>;
  /** The number of the latest load in progress for each key. */
  loads: Map<string, number>;
  nextLoad: number;
  flushing: boolean;
  /** True after a failed fsync. All requests are rejected until a restart. */
  failed: boolean;
  /** The idempotency keys of the `ask` writes since the last boot. Absent until there is one. */
  memory?: Memory;
}

type BehindContext<S> = Context<WriteBehindState<S>>;

/**
 * Creates a write-behind cache that acknowledges writes immediately and flushes them to a store in batches. Counters:
 * `hits`, `misses`, `writes`, `coalesced`, `flushed`, `flush-failed`, `held-up`.
 * @throws ConfigError if an option is invalid.
 */
export function writeBehind<S>(
  options: WriteBehindOptions<S>,
): Actor<WriteBehindState<S>, KvProtocol & ComponentProtocol> {
  checkOptions(options, WRITE_BEHIND_OPTIONS, 'writeBehind');
  const behaviour = new WriteBehindBehaviour(options);
  return defineModel<WriteBehindState<S>, KvProtocol & ComponentProtocol>({
    role: options.role ?? 'cache',
    vocabulary: { activities: ['flushing'], state: ['table', 'dirty', 'failed'], hidden: ['policy', 'took'] },
    init: (ctx) => behaviour.initial({ dirty: new Map(), next: 1, generation: 0, records: 0, compacting: false }, ctx),
    recover: (disk, ctx) => behaviour.initial(behaviour.keys.recovered(disk), ctx),
    start(state, ctx) {
      behaviour.keys.booted(state, ctx);
      ctx.setTimer('flush', behaviour.every);
    },
    timers: {
      flush(state, ctx) {
        ctx.setTimer('flush', behaviour.every);
        behaviour.flushSoon(state, ctx);
      },
    },
    on: { health: () => ({ ok: true }) },
    flows: {
      get: ({ key }, ctx) => behaviour.get(key, ctx),
      put: ({ key, value }, ctx) => behaviour.write(key, ctx, () => ({ value, reply: {} }), false),
      remove: ({ key }, ctx) => behaviour.write(key, ctx, () => ({ value: null, reply: {} }), false),
      cas: ({ key, from, to }, ctx) =>
        behaviour.write<{ readonly swapped: boolean }>(key, ctx, (now) => {
          const swapped = canonicalJson(now) === canonicalJson(from ?? null);
          return swapped ? { value: to, reply: { swapped } } : { reply: { swapped } };
        }),
      add: ({ key, by }, ctx) =>
        behaviour.write(key, ctx, (now) => {
          if (typeof (now ?? 0) !== 'number') throw reject('not-a-number', `${key} holds ${canonicalJson(now)}`);
          const value = ((now ?? 0) as number) + by;
          return { value, reply: { value } };
        }),
    },
    optionalFlows: { ask: (asked, ctx) => behaviour.ask(asked, ctx) },
    phase: (state) => (state.flushing ? 'flushing' : 'waiting'),
  });
}

/** The effect of a write: the key's new value (null removes it) and the response. Without `value`, nothing changes. */
interface Written<R> {
  readonly value?: KvValue;
  readonly reply: R;
}

/** The retry limit for a key that keeps changing while it is being read. */
const MAX_ATTEMPTS = 10;

/** Implements the write-behind cache's flows. Holds configuration only, no simulation state. */
class WriteBehindBehaviour<S> {
  readonly every: Micros;
  readonly keys: DirtyKeys;
  private readonly store: NodeRef<KvProtocol>;
  private readonly via: RequestCalls | undefined;
  private readonly shape: CacheShape<KvFound, S>;
  private readonly durable: boolean;
  private readonly batch: number;
  private readonly mostDirty: number;
  private readonly timeout: Micros;
  private readonly service: Sampler | undefined;

  constructor(options: WriteBehindOptions<S>) {
    this.store = options.store;
    this.via = options.via;
    this.shape = new CacheShape(options.capacity, options.policy);
    this.durable = options.journal ?? false;
    this.keys = new DirtyKeys(this.durable);
    this.every = parsePeriod(options.every ?? '1s', 'writeBehind.every');
    this.batch = wholeNumber(options.batch ?? 100, 'writeBehind.batch');
    this.mostDirty = wholeNumber(options.maxDirty ?? 1_000, 'writeBehind.maxDirty');
    this.timeout = parseDuration(options.timeout ?? '1s', 'writeBehind.timeout');
    this.service =
      options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'writeBehind.serviceTime');
  }

  initial(keys: DirtyState, ctx: BehindContext<S>): WriteBehindState<S> {
    return {
      ...keys,
      table: this.shape.empty(),
      loads: new Map(),
      nextLoad: 1,
      flushing: false,
      failed: false,
      ...this.via?.initial(ctx),
    };
  }

  *get(key: string, ctx: BehindContext<S>): Flow<KvFound> {
    yield* this.admit(ctx);
    let found = ctx.update((state) => this.held(state, key));
    ctx.count(found === undefined ? 'misses' : 'hits');
    ctx.narrator?.say(lookupSentence(key, found));
    if (found === undefined) {
      const loaded = yield* this.load(key, ctx);
      // A write that arrived during the load is newer.
      found = ctx.update((state) => this.held(state, key)) ?? loaded;
    }
    // A clean value is already durable in the store.
    if (ctx.state.dirty.has(key)) yield* this.settled(ctx);
    return found;
  }

  *ask(asked: ComponentRequest, ctx: BehindContext<S>): Flow<ComponentResponse> {
    const key = keyOf(asked);
    if (asked.op === 'read') return responseOf(yield* this.get(key, ctx), ctx);
    const { operation, value = operation ?? '' } = asked;
    const reply = { by: ctx.self.id };
    const apply = (_now: KvValue, state: WriteBehindState<S>): Written<ComponentResponse> => {
      if (operation === undefined) return { value, reply };
      if (!isNew(state.memory, asked, { key, fencing: false }, ctx)) return { reply };
      rememberRequest((state.memory ??= memoryFrom()), { key, operation });
      return { value, reply };
    };
    return yield* this.write(key, ctx, apply, false);
  }

  /** Applies a write. `looks` is true if the write depends on the key's current value. */
  *write<R>(
    key: string,
    ctx: BehindContext<S>,
    make: (now: KvValue, state: WriteBehindState<S>) => Written<R>,
    looks = true,
  ): Flow<R> {
    yield* this.admit(ctx);
    yield* this.waitForCapacity(key, ctx);
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const written = ctx.update((state) => {
        const now = this.held(state, key);
        return now === undefined && looks ? undefined : this.change(state, key, make(valueOf(now), state), ctx);
      });
      if (written !== undefined) {
        yield* this.settled(ctx);
        return written.reply;
      }
      yield* this.load(key, ctx);
    }
    throw reject('contended', `${key} was evicted repeatedly while it was being written`);
  }

  private change<R>(state: WriteBehindState<S>, key: string, written: Written<R>, ctx: BehindContext<S>): Written<R> {
    if (!('value' in written)) return written;
    ctx.count('writes');
    ctx.narrator?.say(`accepts write ${formatEntry(key, written.value)} before the store has it`);
    if (state.dirty.has(key)) ctx.count('coalesced');
    const clean = state.table.entries.get(key)?.value;
    this.keys.mark(state, key, written.value, clean === undefined ? undefined : [valueOf(copyOf(clean))], ctx);
    this.shape.remove(state.table, key);
    state.loads.delete(key);
    return written;
  }

  private *admit(ctx: BehindContext<S>): Flow {
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
  }

  /** Waits until the dirty limit allows a write to the key. */
  private *waitForCapacity(key: string, ctx: BehindContext<S>): Flow {
    const until = ctx.clock.monotonic + this.timeout;
    while (ctx.state.dirty.size >= this.mostDirty && !ctx.state.dirty.has(key)) {
      ctx.count('held-up');
      ctx.narrator?.say(`holds up a write of ${key}, because ${ctx.state.dirty.size} keys are waiting to be flushed`);
      ctx.update((state) => this.flushSoon(state, ctx));
      const left = until - ctx.clock.monotonic;
      if (left <= 0) throw reject('overloaded', `${ctx.self.id} has ${ctx.state.dirty.size} keys to flush`);
      yield* attempt(ctx.wait('flushed', left));
    }
  }

  /** Returns the cached value of a key, dirty or clean. */
  private held(state: WriteBehindState<S>, key: string): KvFound | undefined {
    const dirty = state.dirty.get(key);
    if (dirty !== undefined) return foundOf(copyOf(dirty.value));
    return copyOf(this.shape.lookup(state.table, key, 0)?.value);
  }

  private *load(key: string, ctx: BehindContext<S>): Flow<KvFound> {
    const number = ctx.update((state) => {
      state.loads.set(key, state.nextLoad);
      return state.nextLoad++;
    });
    const found = foundOf(
      valueOf(yield* loadFrom(this.store, key, this.via && { op: 'read', key }, this.timeout, ctx, this.via)),
    );
    ctx.update((state) => {
      if (state.loads.get(key) !== number) return;
      state.loads.delete(key);
      this.keepClean(state, key, found, ctx);
    });
    return found;
  }

  private keepClean(state: WriteBehindState<S>, key: string, found: KvFound, ctx: BehindContext<S>): void {
    this.shape.insert(
      state.table,
      key,
      { value: copyOf(found), filled: ctx.clock.monotonic, expires: NEVER, took: 0 },
      ctx.random,
    );
  }

  /** With a journal, waits until it is durable, so that a crash cannot undo a response. */
  private *settled(ctx: BehindContext<S>): Flow {
    if (this.durable) yield* syncOrStop(ctx, (state) => void (state.failed = true));
  }

  /** Starts a flush unless one is already running. */
  flushSoon(state: WriteBehindState<S>, ctx: BehindContext<S>): void {
    if (state.flushing || state.dirty.size === 0) return;
    state.flushing = true;
    ctx.spawn(this.flush(ctx));
  }

  private *flush(ctx: BehindContext<S>): Flow {
    const keys = [...ctx.state.dirty.keys()];
    for (let from = 0; from < keys.length; from += this.batch)
      yield* ctx.all(keys.slice(from, from + this.batch).map((key) => this.flushKey(key, ctx)));
    ctx.update((state) => {
      state.flushing = false;
      this.keys.compact(state, ctx);
    });
    ctx.signal('flushed');
  }

  private *flushKey(key: string, ctx: BehindContext<S>): Flow {
    const { value, number, stored } = copyOf(ctx.state.dirty.get(key)) as Dirty;
    try {
      if (this.via === undefined) yield* this.bring(key, value, stored, ctx);
      else
        yield* this.via.ask({ op: 'write', key, value: value as string, operation: `${value as string}/${key}` }, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('flush-failed');
      ctx.narrator?.say(`fails to flush ${formatEntry(key, value)}`);
      // After an indefinite failure, the store's value is unknown.
      if (!error.definite) ctx.update((state) => this.keys.forgetStored(state, key));
      return;
    }
    ctx.count('flushed');
    ctx.narrator?.say(`has flushed ${formatEntry(key, value)} to the store`);
    ctx.update((state) => {
      if (this.keys.flushed(state, key, number, value, ctx)) this.keepClean(state, key, foundOf(value), ctx);
    });
  }

  /**
   * Sets the store's value with compare-and-set. `stored` wraps the store's current value, and is absent if that is
   * unknown.
   */
  private *bring(key: string, value: KvValue, stored: readonly [KvValue] | undefined, ctx: BehindContext<S>): Flow {
    const { timeout } = this;
    let known = stored;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      known ??= [valueOf(yield* ctx.call(this.store, 'get', { key }, { timeout }))];
      const [from] = known;
      if (canonicalJson(from) === canonicalJson(value)) return;
      const { swapped } = yield* ctx.call(this.store, 'cas', { key, from, to: value }, { timeout });
      if (swapped) return;
      known = undefined;
    }
    throw reject('contended', `another client is writing ${key}`);
  }
}

/** Treats an absent value as null. */
const valueOf = (found: KvFound | undefined): KvValue => (found?.found === true ? (found.value ?? null) : null);
const foundOf = (value: KvValue): KvFound => (value === null ? { found: false } : { found: true, value });
