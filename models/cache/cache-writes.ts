/** The write path of a read-through cache: write to the store first, then invalidate or update the cached value. */
import {
  assert,
  type Context,
  type Flow,
  type Micros,
  type NodeRef,
  type Op,
  type Payload,
  type Sampler,
  type Waitable,
} from '../../sim/index.ts';
import type { KvProtocol, KvValue } from '../storage/kv-protocol.ts';
import type { ComponentRequest, ComponentResponse, RequestCalls } from '../base/component-request.ts';
import { keyOf, writeTo, type CachedStore } from './cache-requests.ts';
import type { CacheReads } from './cache-reads.ts';
import type { CacheState } from './cache.ts';
import type { InvalidationFeed } from './invalidation-feed.ts';

export interface OpenWrites {
  open: number;
  /** True if two writes have overlapped since `open` was last 0. */
  overlapped: boolean;
}

export interface WriteOptions {
  readonly store: CachedStore;
  readonly via?: RequestCalls | undefined;
  readonly ignoresWrites?: boolean;
  readonly timeout: Micros;
  readonly service: Sampler | undefined;
  readonly fillGuard: boolean;
  /** Whether a write updates the cached value instead of invalidating it. */
  readonly keepsWritten: boolean;
  readonly feed: InvalidationFeed;
}

/** Holds configuration only, no simulation state. */
export class CacheWrites<S> {
  private readonly options: WriteOptions;
  private readonly reads: CacheReads<S>;

  constructor(options: WriteOptions, reads: CacheReads<S>) {
    this.options = options;
    this.reads = reads;
  }

  /**
   * Forwards a write to the store. `written` returns the key's value after a successful write, or undefined if it is
   * unknown or removed.
   */
  write<M extends 'put' | 'cas' | 'add' | 'remove'>(
    message: M,
    key: string,
    payload: Payload<KvProtocol, M>,
    ctx: Context<CacheState<S>>,
    written: (reply: ReturnType<KvProtocol[M]>) => KvValue | undefined,
  ): Flow<ReturnType<KvProtocol[M]>> {
    const { store, timeout } = this.options;
    const send = () => ctx.forward(store as NodeRef, message, payload, { timeout }) as Op<ReturnType<KvProtocol[M]>>;
    return this.around(key, send, written, ctx);
  }

  /** Forwards a generic request that is not a read. */
  *ask(asked: ComponentRequest, ctx: Context<CacheState<S>>): Flow<ComponentResponse> {
    const { store, via, timeout, keepsWritten } = this.options;
    const send = () => writeTo(via ?? store, asked, keepsWritten, timeout, ctx);
    return (yield* this.around(keyOf(asked), send, ({ value }) => value, ctx)).response;
  }

  private *around<R>(
    key: string,
    send: () => Waitable<R>,
    written: (reply: R) => KvValue | undefined,
    ctx: Context<CacheState<S>>,
  ): Flow<R> {
    const { service, fillGuard } = this.options;
    if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
    if (this.options.ignoresWrites === true) ctx.narrator?.say(`passes on a write of ${key} without invalidating it`);
    if (this.options.ignoresWrites === true) return yield* send();
    ctx.update((state) => {
      if (fillGuard) state.fills.delete(key);
      const writes = state.writes.get(key);
      state.writes.set(key, { open: (writes?.open ?? 0) + 1, overlapped: writes !== undefined });
    });
    const from = ctx.clock.monotonic;
    let value: KvValue | undefined;
    try {
      const reply = yield* send();
      value = written(reply);
      return reply;
    } finally {
      ctx.update((state) => this.wrote(state, key, value, ctx.clock.monotonic - from, ctx));
    }
  }

  private wrote(
    state: CacheState<S>,
    key: string,
    value: KvValue | undefined,
    took: Micros,
    ctx: Context<CacheState<S>>,
  ): void {
    const writes = state.writes.get(key);
    assert(writes !== undefined, 'a write is counted until it ends');
    const { open, overlapped } = writes;
    if (open > 1) state.writes.set(key, { open: open - 1, overlapped: true });
    else state.writes.delete(key);
    this.reads.drop(state, key, ctx);
    if (this.options.keepsWritten && value !== undefined && !overlapped)
      this.reads.keep(state, key, { found: true, value }, took, ctx);
    this.options.feed.publish(state.feed, key, ctx);
  }
}
