/** The write path of cache-aside. */
import { CallError, type Flow, type Waitable } from '../../sim/index.ts';
import type { Inner } from '../base/inner-context.ts';
import type { KvValue } from '../storage/kv-protocol.ts';
import type { AsideHost, AsideState } from './cache-aside-core.ts';
import type { CacheServerRef } from './cache-tier.ts';

type AsideContext = Inner<AsideState>;

/** Holds configuration only, no simulation state. */
export class AsideWrites {
  private readonly host: AsideHost;
  private readonly onWrite: AsideHost['options']['onWrite'];

  constructor(host: AsideHost, onWrite: AsideHost['options']['onWrite']) {
    this.host = host;
    this.onWrite = onWrite;
  }

  /**
   * Writes to the store with `send` and updates the cache. `written` returns the key's new value, or undefined if it is
   * unknown or removed.
   */
  *write<R>(
    key: string,
    send: () => Waitable<R>,
    written: (reply: R) => KvValue | undefined,
    ctx: AsideContext,
  ): Flow<R> {
    if (this.onWrite === 'ignore') ctx.narrator?.say(`writes ${key} without invalidating the cache`);
    if (this.onWrite === 'ignore') return yield* send();
    if (this.onWrite === 'drop-first') {
      yield* this.dropAll(key, ctx);
      return yield* send();
    }
    const claims = this.onWrite === 'set' ? yield* this.claim(key, ctx) : [];
    let reply: R;
    try {
      reply = yield* send();
    } catch (error) {
      // After an indefinite failure, the write may have taken effect.
      if (!(error instanceof CallError && error.definite)) yield* this.dropAll(key, ctx);
      throw error;
    }
    const value = written(reply);
    const set = this.onWrite === 'set' && value !== undefined && (yield* this.setAll(key, value, claims, ctx));
    if (!set && !(yield* this.dropAll(key, ctx))) {
      ctx.count('undropped');
      ctx.narrator?.say(`gives up invalidating ${key}, so the cache may keep an old value`);
      // The store has the new value, but readers may still get the old one from the cache.
      if (this.host.strict) throw new CallError('timeout', 'cache-away', `${key} may still be in the cache`, false);
    }
    return reply;
  }

  /** Obtains a lease token for the key from each of its cache servers, before the write reaches the store. */
  private *claim(key: string, ctx: AsideContext): Flow<(number | undefined)[]> {
    const { health, cacheDeadline } = this.host;
    const holders = health.holders(key, ctx);
    const asked = holders.map((server) =>
      health.ask(server, ctx.call(server, 'claim', { key }, { timeout: cacheDeadline }), ctx),
    );
    const replies = yield* ctx.all(asked);
    return replies.map((reply) => reply?.token);
  }

  /** Sets the key on all its cache servers. Returns true if all of them stored it. */
  private *setAll(
    key: string,
    value: KvValue,
    tokens: readonly (number | undefined)[],
    ctx: AsideContext,
  ): Flow<boolean> {
    const { health, cacheDeadline } = this.host;
    const holders = health.holders(key, ctx);
    if (holders.length !== tokens.length || tokens.includes(undefined)) return false;
    const found = { found: true, value };
    const asked = holders.map((server, i) => {
      const payload = { key, found, token: tokens[i] as number };
      return health.ask(server, ctx.call(server, 'fill', payload, { timeout: cacheDeadline }), ctx);
    });
    const replies = yield* ctx.all(asked);
    return replies.every((reply) => reply?.stored === true);
  }

  /** Deletes the key from all its cache servers, with two attempts each. Returns true if all of them confirmed. */
  private *dropAll(key: string, ctx: AsideContext): Flow<boolean> {
    const holders = this.host.health.holders(key, ctx);
    const dropped = yield* ctx.all(holders.map((server) => this.drop(server, key, ctx)));
    return dropped.every((done) => done);
  }

  private *drop(server: CacheServerRef, key: string, ctx: AsideContext): Flow<boolean> {
    const { health, cacheDeadline } = this.host;
    for (let attempt = 1; attempt <= 2; attempt++) {
      const call = ctx.call(server, 'drop', { key }, { timeout: cacheDeadline });
      if ((yield* health.ask(server, call, ctx)) !== undefined) return true;
    }
    return false;
  }
}
