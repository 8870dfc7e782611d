/** Caches with several nodes or a hit rate, and caches that are listed under `calls`. */
import { describe, expect, test } from '@jest/globals';
import { cacheServer, lru } from '../../models/cache/index.ts';
import { hashRing } from '../../models/hashing/index.ts';
import { defineActor, defineScenario, holds, run, type RunResult } from '../../sim/index.ts';
import {
  counterOf,
  problemPaths,
  requestsBetween,
  runLines,
  statusesOf,
  successRate,
} from '../support/short-timers.ts';

const partsWith = (cache: string, { calls = '[redis, db]', users = 'keys: 1000000', rate = 300 } = {}): string[] => [
  `users: { type: clients, rate: ${rate}/s, ${users}, calls: api }`,
  `api: { type: server, calls: ${calls} }`,
  `redis: { type: cache, ${cache} }`,
  'db: { type: kv store }',
];
const loads = (result: RunResult): number => counterOf(result, 'db', 'get');
const missRate = (result: RunResult): number => loads(result) / requestsBetween(result).length;

describe('a cache that is listed under `calls`', () => {
  test('is the `cache` of the store call after it @slow', () => {
    const digestWith = (calls: string) => runLines({ parts: partsWith('ttl: 1s', { calls, rate: 20 }) }).digest;
    expect(digestWith('[redis, db]')).toBe(digestWith('{ db: { cache: redis } }'));
  });

  test('is a plain lookup if no store follows, and fails the request when it is down', () => {
    const parts = partsWith('ttl: never', { calls: '[db, redis]', users: 'keys: 5', rate: 50 });
    const result = runLines({ parts, faults: ['crash: redis, at: 3s'] });
    expect([missRate(result), counterOf(result, 'redis', 'misses')]).toEqual([1, 5]);
    expect([successRate(result, 0, 2.9), successRate(result, 3)]).toEqual([1, 0]);
  });

  test('sends a plain lookup to the node that holds its key, or to another while that one is down', () => {
    const parts = partsWith('instances: 3', { calls: 'redis', users: 'keys: 10' });
    const misses = (result: RunResult) => [1, 2, 3].reduce((n, i) => n + counterOf(result, `redis.${i}`, 'misses'), 0);
    expect(misses(runLines({ parts, seconds: 3 }))).toBe(10);
    expect(successRate(runLines({ parts, seconds: 3, faults: ['kill: redis.1, at: 1500ms'] }))).toBe(1);
  });

  test.each([
    ['', 1],
    ['timeout: 100ms', 0],
  ])('is bypassed when it is slower than its timeout {%s} @slow', (options, expected) => {
    const parts = partsWith('hit rate: 100%', { calls: `{ redis: { ${options} }, db: {} }`, rate: 20 });
    expect(missRate(runLines({ parts, faults: ['slow: redis, by: 50ms, at: 0s'] }))).toBe(expected);
  });

  test('rejects call options that would have no effect', () => {
    const parts = partsWith('ttl: 1s', { calls: '{ redis: { retries: 2 }, db: {} }' });
    expect(problemPaths({ parts })).toEqual(['components.api.calls.redis.retries']);
  });
});

describe('a cache with several nodes', () => {
  test.each(['restart', 'crash'])('loses only the keys of one node after its %s', (fault) => {
    const parts = partsWith('instances: 4', { users: 'keys: 20' });
    const ring = hashRing({ members: [1, 2, 3, 4].map((i) => `redis.${i}`) });
    const owned = Array.from({ length: 20 }, (_, i) => `k${i + 1}`).filter((key) => ring.owner(key) === 'redis.2');
    const healthy = runLines({ parts });
    const faulty = runLines({ parts, faults: [`${fault}: redis.2, at: 2500ms`] });
    const reloaded = loads(faulty) - counterOf(faulty, 'api', 'past-the-cache') - loads(healthy);
    expect([successRate(faulty), reloaded]).toEqual([1, owned.length]);
  });

  test('serves each caller from its own region', () => {
    const parts = partsWith('instances: 4, regions: [east, west], hit rate: 100%', { rate: 50 });
    const result = runLines({ parts: parts.with(1, 'api: { type: server, region: west, calls: [redis, db] }') });
    expect([1, 2, 3, 4].map((i) => counterOf(result, `redis.${i}`, 'hits') > 0)).toEqual([false, true, false, true]);
    expect(loads(result)).toBe(0);
  });
});

describe('a cache with a hit rate', () => {
  test.each(['keys: 1', 'keys: 1000000'])('has that hit rate with %s', (users) => {
    const result = runLines({ parts: partsWith('hit rate: 80%, instances: 3', { users }), seconds: 6 });
    expect(Math.abs(missRate(result) - 0.2)).toBeLessThan(0.035);
  });

  test.each([
    ['restart: redis', 1],
    ['crash: redis.1', 1 / 3],
  ])('loses its share of the hits after %s @slow', (fault, share) => {
    const parts = partsWith('hit rate: 90%, instances: 3, working set: 1000000');
    const result = runLines({ parts, faults: [`${fault}, at: 500ms`] });
    expect(Math.abs(missRate(result) - (0.1 + 0.9 * share))).toBeLessThan(0.07);
  });

  test('warms up exponentially after a flush', () => {
    const hitRate = 0.9;
    const workingSet = 1_000;
    const lookups = 2_000;
    let hits = 0;
    function* lookUp(ctx, cache) {
      yield* ctx.call(cache, 'flush', {});
      for (let i = 0; i < lookups; i++) {
        const { hit } = yield* ctx.call(cache, 'lookup', { key: `k${i}` });
        if (hit === undefined) yield* ctx.call(cache, 'fill', { key: `k${i}`, found: { found: false } });
        else hits++;
      }
    }
    const build = ({ world }) => {
      const cache = world.node('cache', { actor: cacheServer({ capacity: 10, policy: lru(), hitRate, workingSet }) });
      const start = (_state, ctx) => ctx.spawn(lookUp(ctx, cache));
      world.node('app', { actor: defineActor({ role: 'app', init: () => ({}), start }) });
      return {};
    };
    run(defineScenario({ name: 'flush', question: 'x', duration: '5s', build, checks: () => [], expect: holds() }), {
      seed: '1',
    });
    // The integral of h · (1 − e^(−hn/N)) over n.
    const expected = hitRate * lookups - workingSet * (1 - Math.exp((-hitRate * lookups) / workingSet));
    expect(Math.abs(hits / expected - 1)).toBeLessThan(0.05);
  });

  test('does not make reads look stale', () => {
    const parts = partsWith('hit rate: 80%, single flight: yes, leases: yes', {
      users: 'keys: 20, reads: 70%',
      rate: 20,
    });
    expect(statusesOf(runLines({ parts, promises: ['reads: never stale', 'writes: never lost'] }))).toEqual(['held']);
  });

  test('is the only kind with a working set', () => {
    expect(problemPaths({ parts: partsWith('working set: 10') })).toEqual(['components.redis.working set']);
  });
});

test('a cache spends its service time on each lookup', () => {
  const result = runLines({ parts: partsWith('hit rate: 100%, service time: 10ms, cores: 8', { rate: 20 }) });
  const times = requestsBetween(result).map(({ invokedAt, completedAt }) => completedAt - invokedAt);
  expect([loads(result), Math.min(...times) > 10_000]).toEqual([0, true]);
});
