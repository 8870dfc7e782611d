/**
 * Cache-aside: the application looks a key up in the cache, and on a miss reads the store and fills the cache. It
 * writes to the store and then deletes or sets the key in the cache. This is the most common strategy, and it has the
 * most race conditions:
 *
 * - *Stale fill.* A reads the old value, B writes and deletes, then A fills in the old value. It stays until the next
 *   write or expiry.
 * - *Deleting first* (`onWrite: 'drop-first'`). A reader restores the old value between the delete and the write.
 * - *Setting* (`onWrite: 'set'`). Of two concurrent writers, the one that wrote first may set last.
 *
 * A cache server with lease tokens (cache-server.ts) prevents the first and the last. Adding `strict` makes a single
 * cache server with tokens linearizable: a write is acknowledged only after every cache server has deleted the key, a
 * read whose fill was rejected starts again, and no read bypasses the cache. The price is that reads fail while the
 * cache is down. Without `strict`, the cache is an optimisation and the TTL bounds staleness.
 *
 * After `failures` consecutive failures, a cache server is marked as down for `ejectFor`, and the tier reassigns its
 * keys. In strict mode no server is marked as down, because applications that disagreed about that would see different
 * values.
 */
import { checkOptions, compile, defineModel, parseDuration, type OptionFields } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, NodeRef, Op, Payload, Sampler } from '../../sim/index.ts';
import type { KvFound, KvProtocol, KvValue } from '../storage/kv-protocol.ts';
import {
  identityOf,
  type ComponentProtocol,
  type ComponentRequest,
  type ComponentResponse,
} from '../base/component-request.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';
import { ASIDE_OPTIONS, Aside, type AsideOptions, type AsideState } from './cache-aside-core.ts';
import { keyOf, loadFrom, responseOf, writeTo } from './cache-requests.ts';

export interface CacheAsideOptions extends AsideOptions, ServiceTimeOptions {
  /** The store that holds the data. If the callers send the generic request `ask`, it can be any component. */
  readonly store: NodeRef<KvProtocol> | NodeRef<ComponentProtocol>;
  /**
   * The timeout for each call to the store.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'application'`
   */
  readonly role?: string;
}

const CACHE_ASIDE_OPTIONS: OptionFields<CacheAsideOptions> = {
  ...ASIDE_OPTIONS,
  store: 'a store node',
  timeout: true,
  serviceTime: true,
  role: true,
};

export type CacheAsideState = AsideState;

/**
 * Creates an application server that uses the cache-aside (lazy loading) pattern with a tier of cache servers and a
 * store. Counters: `hits`, `misses`, `waited`, `loads`, `refused`, `past-the-cache`, `away`, `undropped`.
 * @throws ConfigError if an option is invalid.
 */
export function cacheAside(options: CacheAsideOptions): Actor<CacheAsideState, KvProtocol & ComponentProtocol> {
  checkOptions(options, CACHE_ASIDE_OPTIONS, 'cacheAside');
  const { store } = options;
  const aside = new Aside(options, 'cacheAside');
  const timeout = parseDuration(options.timeout ?? '1s', 'cacheAside.timeout');
  const service =
    options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'cacheAside.serviceTime');

  function get(key: string, ctx: Context<CacheAsideState>, asked?: ComponentRequest): Flow<KvFound> {
    const read = aside.reads.get(key, () => loadFrom(store, key, asked, timeout, ctx), ctx, asked && identityOf(asked));
    return service === undefined ? read : afterWork(service, read, ctx);
  }

  function write<M extends 'put' | 'cas' | 'add' | 'remove'>(
    message: M,
    payload: Payload<KvProtocol, M>,
    ctx: Context<CacheAsideState>,
    written: (reply: ReturnType<KvProtocol[M]>) => KvValue | undefined,
  ): Flow<ReturnType<KvProtocol[M]>> {
    const send = () => ctx.forward(store as NodeRef, message, payload, { timeout }) as Op<ReturnType<KvProtocol[M]>>;
    return aside.writes.write((payload as { readonly key: string }).key, send, written, ctx);
  }

  function* ask(asked: ComponentRequest, ctx: Context<CacheAsideState>): Flow<ComponentResponse> {
    const key = keyOf(asked);
    if (asked.op === 'read') return responseOf(yield* get(key, ctx, asked), ctx);
    const send = () => writeTo(store, asked, options.onWrite === 'set', timeout, ctx);
    return (yield* aside.writes.write(key, send, ({ value }) => value, ctx)).response;
  }

  return defineModel<CacheAsideState, KvProtocol & ComponentProtocol>({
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
    optionalFlows: { ask },
  });
}

function* afterWork<R>(service: Sampler, flow: Flow<R>, ctx: Context<CacheAsideState>): Flow<R> {
  yield* ctx.work(service.sample(ctx.random));
  return yield* flow;
}
