/**
 * Cache-aside: an application server that looks a key up in a cache, reads the store when it is not there, and fills it in; that
 * writes to the store and then deletes the key from the cache, or sets it. The commonest strategy and the one with the most races:
 *
 * - *Delayed fill.* A reads the old value, B writes and deletes, A fills in the old value: pinned until the next write or expiry.
 * - *Deleting first* (`onWrite: 'drop-first'`). Between the delete and the write a reader brings the old value back.
 * - *Setting* (`'set'`). Of two writers the one whose write came first may set last.
 *
 * With a cache server that hands out tokens (cache-server.ts) the first and the last are refused there. `strict` does the rest, and
 * makes a single cache server with tokens linearizable: a write is acknowledged only when the key is gone from every holder, a read
 * whose fill was refused starts over, and nobody reads past the cache, not even when it is away; the price is that reads fail with
 * it. Not strict: the cache is an optimisation, and the time to live bounds what gets stale.
 *
 * A server that does not answer `failures` times in a row counts as away for `awayFor`; the tier then says who holds its keys.
 * Being strict, nobody is ever away: applications that disagree about that could not agree on a value.
 */
import { checkOptions, compile, defineActor, parseDuration, type OptionFields } from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, NodeRef, Op, Payload } from '../../sim/index.ts';
import type { KvFound, KvProtocol, KvValue } from '../storage/kv-protocol.ts';
import { ASIDE_OPTIONS, Aside, type AsideOptions, type AsideState } from './cache-aside-core.ts';

export interface CacheAsideOptions extends AsideOptions {
  readonly store: NodeRef<KvProtocol>;
  /** For each call to the store. Default 1 s. */
  readonly deadline?: Duration;
  /** CPU work of a request. Default none. */
  readonly service?: Distribution;
  /** Default `application`. */
  readonly role?: string;
}

const CACHE_ASIDE_OPTIONS: OptionFields<CacheAsideOptions> = {
  ...ASIDE_OPTIONS,
  store: 'the node of a store',
  deadline: true,
  service: true,
  role: true,
};

export type CacheAsideState = AsideState;

/** The actor. Counters: hits, misses, waited, loads, refused, past-the-cache, away, undropped. */
export function cacheAside(options: CacheAsideOptions): Actor<CacheAsideState, KvProtocol> {
  checkOptions(options, CACHE_ASIDE_OPTIONS, 'cacheAside');
  const { store } = options;
  const aside = new Aside(options, 'cacheAside');
  const deadline = parseDuration(options.deadline ?? '1s', 'cacheAside.deadline');
  const service = options.service === undefined ? undefined : compile(options.service, 'cacheAside.service');

  function* get(key: string, ctx: Context<CacheAsideState>): Flow<KvFound> {
    if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
    return yield* aside.reads.get(key, () => ctx.call(store, 'get', { key }, { deadline }), ctx);
  }

  function write<M extends 'put' | 'cas' | 'add' | 'remove'>(
    message: M,
    payload: Payload<KvProtocol, M>,
    ctx: Context<CacheAsideState>,
    written: (reply: ReturnType<KvProtocol[M]>) => KvValue | undefined,
  ): Flow<ReturnType<KvProtocol[M]>> {
    const send = () => ctx.forward(store as NodeRef, message, payload, { deadline }) as Op<ReturnType<KvProtocol[M]>>;
    return aside.writes.write((payload as { readonly key: string }).key, send, written, ctx);
  }

  return defineActor<CacheAsideState, KvProtocol>({
    role: options.role ?? 'application',
    init: () => aside.init(),
    on: { health: () => ({ ok: true }) },
    flows: {
      get: ({ key }, ctx) => get(key, ctx),
      put: (payload, ctx) => write('put', payload, ctx, () => payload.value),
      cas: (payload, ctx) => write('cas', payload, ctx, (reply) => (reply.swapped ? payload.to : undefined)),
      add: (payload, ctx) => write('add', payload, ctx, (reply) => reply.value),
      remove: (payload, ctx) => write('remove', payload, ctx, () => undefined),
    },
  });
}
