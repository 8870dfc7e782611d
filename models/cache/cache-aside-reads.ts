/** The read path of cache-aside. */
import { parseDuration, parsePeriod, reject, type Flow, type Micros, type Waitable } from '../../sim/index.ts';
import type { Inner } from '../base/inner-context.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import type { AsideHost, AsideState } from './cache-aside-core.ts';
import type { LookupResult } from './cache-server.ts';
import type { CacheServerRef } from './cache-tier.ts';

/** Holds configuration only, no simulation state. */
export class AsideReads {
  private readonly host: AsideHost;
  private readonly poll: Micros;
  private readonly timeout: Micros;

  constructor(host: AsideHost, where: string) {
    const { poll = '5ms', maxWait = '1s' } = host.options;
    this.host = host;
    this.poll = parsePeriod(poll, `${where}.poll`);
    this.timeout = parseDuration(maxWait, `${where}.maxWait`);
  }

  /** Reads a key through the cache. On a miss, `ask` reads it from the store. All attempts of a request have the same `request`. */
  *get(key: string, ask: () => Waitable<KvFound>, ctx: Inner<AsideState>, request?: string): Flow<KvFound> {
    const { strict, health } = this.host;
    const until = ctx.clock.monotonic + this.timeout;
    do {
      const [server] = health.holders(key, ctx);
      const looked = server === undefined ? undefined : yield* this.lookup(server, key, request, ctx);
      if (server === undefined || looked === undefined) {
        if (strict) throw reject('cache-away', 'the cache is unavailable, and strict mode does not bypass it');
        ctx.count('past-the-cache');
        return yield* this.load(ask, ctx);
      }
      if (looked.hit !== undefined) {
        ctx.count('hits');
        return looked.hit;
      }
      if (looked.wait === true) {
        ctx.count('waited');
        yield* ctx.sleep(this.poll);
        continue;
      }
      ctx.count('misses');
      const found = yield* this.load(ask, ctx);
      const stored = yield* this.fill(server, key, found, looked.token, ctx);
      if (stored || !strict) return found;
      ctx.count('refused');
    } while (ctx.clock.monotonic < until);
    if (strict) throw reject('contended', `${key} was overwritten repeatedly while it was being read`);
    return yield* this.load(ask, ctx);
  }

  private lookup(
    server: CacheServerRef,
    key: string,
    request: string | undefined,
    ctx: Inner<AsideState>,
  ): Flow<LookupResult | undefined> {
    const { health, cacheDeadline } = this.host;
    const payload = request === undefined ? { key } : { key, request };
    return health.ask(server, ctx.call(server, 'lookup', payload, { timeout: cacheDeadline }), ctx);
  }

  private *load(ask: () => Waitable<KvFound>, ctx: Inner<AsideState>): Flow<KvFound> {
    ctx.count('loads');
    ctx.update((state) => {
      state.loads++;
      state.loading++;
    });
    try {
      return yield* ask();
    } finally {
      ctx.update((state) => state.loading--);
    }
  }

  /** Fills the cache. Only in strict mode does it wait to learn whether the value was stored. */
  private *fill(
    server: CacheServerRef,
    key: string,
    found: KvFound,
    token: number | undefined,
    ctx: Inner<AsideState>,
  ): Flow<boolean> {
    const { strict, health, cacheDeadline } = this.host;
    const payload = token === undefined ? { key, found } : { key, found, token };
    if (!strict) {
      ctx.send(server, 'fill', payload);
      return true;
    }
    const reply = yield* health.ask(server, ctx.call(server, 'fill', payload, { timeout: cacheDeadline }), ctx);
    return reply?.stored ?? false;
  }
}
