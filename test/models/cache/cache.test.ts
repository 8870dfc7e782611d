/** Tests the read-through cache: reads, writes, races and refresh policies. */
import { describe, expect, test } from '@jest/globals';
import { RandomStream, constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import {
  cache,
  kvStore,
  loadOnMiss,
  lru,
  refreshAhead,
  singleFlight,
  staleWhileRevalidate,
  xFetch,
} from '../../../models/index.ts';
import type { CacheOptions, CacheProtocol, CacheState, KeyOrder, RefreshPolicy } from '../../../models/index.ts';
import type { Context } from '../../../sim/world/actors/context.ts';
import type { Flow, NodeRef } from '../../../sim/world/actors/actor.ts';
import { drive, runner } from '../../support/bare-world.ts';

/** Builds a cache that is 1 ms from both the store and the node that runs `body`. */
const bench = (
  options: Partial<CacheOptions<KeyOrder>>,
  body: (front: NodeRef<CacheProtocol>, ctx: Context<string[]>, log: (line: string) => void) => Flow<unknown>,
  loadMs = 0,
) => {
  const world = new World({ seed: 'cache' });
  world.links({ latency: { kind: 'constant', value: 1_000 } });
  const service = loadMs === 0 ? {} : { serviceTime: constant(ms(loadMs)) };
  const store = world.node('store', { actor: kvStore({ fsync: 'never', ...service }), cpu: { servers: 100 } });
  const front = world.node('cache', { actor: cache({ store, capacity: 10, policy: lru(), ...options }) });
  world.node('app', { actor: runner((ctx, log) => body(front, ctx, log)) });
  drive(world, s(20));
  const count = (name: string): number => world.metrics.counter('cache', name).value;
  return { world, lines: world.named('app').state as string[], count };
};

describe('the cache', () => {
  test('a hit costs one round trip, a miss two; a write makes the next read miss', () => {
    const { lines, count } = bench({}, function* (front, ctx, log) {
      const timed = function* (what: string, flow: Flow<unknown>): Flow {
        const from = ctx.clock.monotonic;
        const result = yield* flow;
        log(`${what} ${JSON.stringify(result)} ${ctx.clock.monotonic - from}`);
      };
      const get = function* (): Flow<unknown> {
        return yield* ctx.call(front, 'get', { key: 'k' });
      };
      yield* timed('miss', get());
      yield* timed('hit', get());
      yield* ctx.call(front, 'put', { key: 'k', value: 7 });
      yield* timed('miss', get());
      yield* timed('hit', get());
      yield* ctx.call(front, 'invalidate', { key: 'k' });
      yield* timed('miss', get());
    });
    expect(lines).toEqual([
      'miss {"found":false} 4000',
      'hit {"found":false} 2000',
      'miss {"found":true,"value":7} 4000',
      'hit {"found":true,"value":7} 2000',
      'miss {"found":true,"value":7} 4000',
    ]);
    expect([count('hits'), count('misses')]).toEqual([2, 3]);
  });

  test('with onWrite update, the next read hits the written value', () => {
    const { lines, count } = bench({ onWrite: 'update' }, function* (front, ctx, log) {
      yield* ctx.call(front, 'put', { key: 'k', value: 'new' });
      log(JSON.stringify(yield* ctx.call(front, 'get', { key: 'k' })));
      yield* ctx.call(front, 'add', { key: 'n', by: 5 });
      log(JSON.stringify(yield* ctx.call(front, 'get', { key: 'n' })));
    });
    expect(lines).toEqual(['{"found":true,"value":"new"}', '{"found":true,"value":5}']);
    expect(count('hits')).toBe(2);
  });

  test('a value is served for its TTL and no longer', () => {
    const { lines } = bench({ ttl: ms(100) }, function* (front, ctx, log) {
      yield* ctx.call(front, 'get', { key: 'k' });
      for (const wait of [90, 20]) {
        yield* ctx.sleep(ms(wait));
        const from = ctx.clock.monotonic;
        yield* ctx.call(front, 'get', { key: 'k' });
        log(String(ctx.clock.monotonic - from));
      }
    });
    expect(lines).toEqual(['2000', '4000']);
  });

  /** A write overtakes a read that missed: the store returns the old value before it applies the write. */
  function* overtaken(front: NodeRef<CacheProtocol>, ctx: Context<string[]>, log: (line: string) => void): Flow {
    yield* ctx.call(front, 'put', { key: 'k', value: 'old' });
    // The read reaches the store first, but its response arrives after the write's.
    const read = function* (): Flow {
      yield* ctx.call(front, 'get', { key: 'k' });
    };
    const write = function* (): Flow {
      yield* ctx.call(front, 'put', { key: 'k', value: 'new' });
    };
    yield* ctx.all([read(), write()]);
    const { value } = yield* ctx.call(front, 'get', { key: 'k' });
    log(String(value));
  }

  const race = (fillGuard: boolean): string[] => {
    const world = new World({ seed: 'race' });
    world.links({ latency: { kind: 'constant', value: 1_000 } });
    const store = world.ref<CacheProtocol>('store');
    const front = world.node('cache', { actor: cache({ store, capacity: 10, policy: lru(), fillGuard }) });
    // Responses to reads are slow, so the old value arrives after the write's acknowledgement.
    world.node(store, {
      actor: {
        role: 'slow-reader',
        init: () => ({ value: 'none' }),
        on: {
          put: (state: { value: string }, { value }: { value: string }) => {
            state.value = value;
            return {};
          },
        },
        flows: {
          *get(_payload: { key: string }, ctx: Context<{ value: string }>): Flow<unknown> {
            const { value } = ctx.state;
            yield* ctx.sleep(ms(5));
            return { found: true, value };
          },
        },
      } as never,
    });
    world.node('app', { actor: runner((ctx, log) => overtaken(front, ctx, log)) });
    drive(world, s(1));
    return world.named('app').state as string[];
  };

  test('a read overtaken by a write does not cache the old value', () => {
    expect(race(true)).toEqual(['new']);
  });

  test('without fillGuard, a read overtaken by a write caches the old value', () => {
    expect(race(false)).toEqual(['old']);
  });

  test('single flight: a hundred readers of a cold key make one request', () => {
    const readers = (refresh: RefreshPolicy): number =>
      bench({ refresh }, function* (front, ctx) {
        yield* ctx.all(Array.from({ length: 100 }, () => ctx.call(front, 'get', { key: 'hot' })));
      }).world.metrics.counter('store', 'get').value;
    expect([readers(singleFlight()), readers(loadOnMiss())]).toEqual([1, 100]);
  });

  test('single flight shares a failure too', () => {
    const { lines } = bench({ refresh: singleFlight(), timeout: ms(1) }, function* (front, ctx, log) {
      const results = yield* ctx.all(
        Array.from({ length: 3 }, () =>
          (function* (): Flow<string> {
            let ended = 'ok';
            try {
              yield* ctx.call(front, 'get', { key: 'k' });
            } catch (error) {
              ended = String(error).split(':')[0] as string;
            }
            return ended;
          })(),
        ),
      );
      log(results.join(' '));
    });
    expect(lines).toEqual(['timeout timeout timeout']);
  });

  test('a crash empties it, and it fills again', () => {
    const { world } = bench({}, function* (front, ctx) {
      yield* ctx.call(front, 'get', { key: 'k' });
    });
    const state = (): CacheState<KeyOrder> => world.named('cache').state as CacheState<KeyOrder>;
    expect(state().table.entries.size).toBe(1);
    crash(world, world.named('cache'));
    restart(world, world.named('cache'));
    drive(world, s(21));
    expect(state().table.entries.size).toBe(0);
  });
});

describe('refresh policies', () => {
  const value = { filled: 0, expires: 1_000, took: 100 };
  const random = new RandomStream('refresh', 'steps');
  const at = (policy: RefreshPolicy, now: number): string => policy.step(value, now, random);

  test.each([loadOnMiss(), singleFlight(), xFetch()])('$name loads an expired value', (policy) => {
    expect([at(policy, 0), at(policy, 1_000), policy.grace]).toEqual(['serve', 'load', 0]);
  });

  test('stale-while-revalidate serves an expired value and reloads it in the background', () => {
    const policy = staleWhileRevalidate({ for: '500us' });
    expect([at(policy, 999), at(policy, 1_000), policy.grace, policy.shares]).toEqual([
      'serve',
      'serve-and-load',
      500,
      true,
    ]);
  });

  test('refresh-ahead reloads in the background late in the TTL', () => {
    const policy = refreshAhead({ after: 0.8 });
    expect([at(policy, 799), at(policy, 800), at(policy, 999), at(policy, 1_000)]).toEqual([
      'serve',
      'serve-and-load',
      'serve-and-load',
      'load',
    ]);
  });

  test.each([
    [1, 50],
    [1, 300],
    [2, 200],
    [0.5, 100],
  ])('XFetch with β = %d loads %d µs before the expiry with probability e^(−left/(β·took))', (beta, left) => {
    const policy = xFetch({ beta });
    const n = 40_000;
    let loads = 0;
    for (let i = 0; i < n; i++) if (at(policy, 1_000 - left) === 'load') loads++;
    const p = Math.exp(-left / (beta * value.took));
    expect(Math.abs(loads / n - p)).toBeLessThan(4 * Math.sqrt((p * (1 - p)) / n));
  });

  /** Requests one key every millisecond for two seconds. Loads take 20 ms, and the TTL is 100 ms. */
  const stream = (refresh: RefreshPolicy) => {
    const { count, world, lines } = bench(
      { refresh, ttl: ms(100) },
      function* (front, ctx, log) {
        for (let i = 0; i < 2_000; i++) {
          ctx.spawn(
            (function* (): Flow {
              const from = ctx.clock.monotonic;
              yield* ctx.call(front, 'get', { key: 'hot' });
              if (i >= 100 && ctx.clock.monotonic - from > ms(2)) log('waited');
            })(),
          );
          yield* ctx.sleep(ms(1));
        }
      },
      20,
    );
    return { loads: world.metrics.counter('store', 'get').value, waited: lines.length, stale: count('stale') };
  };

  test('with a request every millisecond and 22 ms loads, every reader loads, but with single flight one loads and the others wait', () => {
    const none = stream(loadOnMiss());
    const single = stream(singleFlight());
    // Every 120 ms there are 22 loads, twenty of them for readers that arrived during the first.
    expect(none.loads).toBeGreaterThan(300);
    expect(single.loads).toBeLessThan(20);
    for (const { waited, stale } of [none, single]) expect([waited > 300, stale]).toEqual([true, 0]);
  });

  test('with stale-while-revalidate and refresh-ahead, no reader waits and each value is loaded once', () => {
    for (const refresh of [staleWhileRevalidate({ for: ms(100) }), refreshAhead({ after: 0.7 })]) {
      const { loads, waited, stale } = stream(refresh);
      expect([waited, loads <= 50, stale > 0]).toEqual([0, true, refresh.grace > 0]);
    }
  });

  test('with XFetch, few readers wait and few load', () => {
    const { loads, waited } = stream(xFetch());
    const none = stream(loadOnMiss());
    expect(loads).toBeLessThan(none.loads / 2);
    expect(waited).toBeLessThan(none.waited / 2);
  });

  test('reject invalid options', () => {
    const store = { id: 's', index: 0 };
    expect(() => cache({ store, capacity: 1, policy: lru(), onWrite: 'updat' as never })).toThrow(
      'cache.onWrite: got "updat", expected one of invalidate, update, ignore; did you mean "update"?',
    );
    const made = (options: object) => () => cache({ store, capacity: 1, policy: lru(), ...options });
    expect(made({ policy: 'lru' })).toThrow('cache.policy: got "lru", expected an eviction policy, such as lru()');
    expect(made({ refresh: 'xfetch' })).toThrow(
      'cache.refresh: got "xfetch", expected a refresh policy, such as xFetch()',
    );
    expect(made({ warm: 'abc' })).toThrow('cache.warm: got "abc", expected a list of keys');
    expect(() => refreshAhead({ after: 2 })).toThrow(/refreshAhead\.after/);
    expect(() => xFetch({ beta: 0 })).toThrow(/xFetch\.beta/);
    expect(() => staleWhileRevalidate({ for: 'long' as never })).toThrow(/staleWhileRevalidate\.for/);
  });
});

test('a warmed cache loads its keys before the first request, after every boot', () => {
  const { world, count } = bench({ warm: ['a', 'b'] }, function* (front, ctx) {
    yield* ctx.sleep(ms(50));
    for (const key of ['a', 'b', 'c']) yield* ctx.call(front, 'get', { key });
  });
  expect([count('hits'), count('misses')]).toEqual([2, 1]);
  crash(world, world.named('cache'));
  restart(world, world.named('cache'));
  drive(world, s(21));
  expect([...(world.named('cache').state as CacheState<KeyOrder>).table.entries.keys()]).toEqual(['a', 'b']);
});
