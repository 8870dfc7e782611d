/** Every strategy, used by one client at a time, responds as its store alone would. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  cache,
  cacheAside,
  cacheServer,
  lru,
  nearCache,
  replicatedCaches,
  writeBehind,
} from '../../../models/index.ts';
import { constant, ms } from '../../../sim/index.ts';
import { repeat, Rig } from '../rig.ts';
import { storeOn } from './stores.ts';

const SIZE = { capacity: 2, policy: lru() };

const aside = (options) => (rig, store, more) => {
  const servers = repeat(2, (i) => rig.node(`server${i}`, cacheServer({ ...SIZE, tokens: 'shared' })));
  return cacheAside({ store, tier: replicatedCaches(servers), ...options, ...more });
};
const near = (rig, store, more) => {
  const feed = { subscribers: [rig.world.ref('front')] };
  return nearCache({ ...SIZE, remote: rig.node('shared', cache({ ...SIZE, store, feed, ...more })) });
};

/** Each strategy, and whether it caches a written value. */
const STRATEGIES = [
  ['read-through', (_, store, more) => cache({ ...SIZE, store, ...more }), false],
  ['write-through', (_, store, more) => cache({ ...SIZE, store, onWrite: 'update', ...more }), true],
  ['cache-aside', aside({}), false],
  ['strict cache-aside that sets', aside({ strict: true, onWrite: 'set' }), true],
  ['write-behind', (_, store, more) => writeBehind({ ...SIZE, store, every: '10ms', ...more }), true],
  ['near cache', near, false],
];

const KEY = fc.constantFrom(...'abc');
const VALUE = fc.integer({ min: 1, max: 3 });
const REQUEST = fc.oneof(
  ...Object.entries({
    get: { key: KEY },
    put: { key: KEY, value: VALUE },
    add: { key: KEY, by: VALUE },
    cas: { key: KEY, from: fc.option(VALUE), to: VALUE },
    remove: { key: KEY },
    ask: { key: KEY, op: fc.constantFrom('read', 'write'), value: VALUE },
  }).map(([message, fields]) => fc.tuple(fc.constant(message), fc.record(fields), fc.constantFrom(0, 0, 10))),
);

describe.each(STRATEGIES)('%s', (_, create, cachesWrites) => {
  function caching(more) {
    const rig = new Rig();
    const store = storeOn(rig, { a: 1 });
    const front = rig.node('front', create(rig, store.ref, more));
    return { rig, store, front, call: (message, payload) => rig.call(front, message, payload) };
  }

  test('responds like its store, which ends with the same data', async () => {
    const agree = (requests) => {
      const { rig, store, call } = caching();
      const alone = storeOn(new Rig(), { a: 1 });
      const unsigned = ({ by: _by, ...response }) => response;
      for (const [message, payload, pause] of requests) {
        expect(unsigned(call(message, { ...payload }))).toEqual(unsigned(alone.respond(message, payload)));
        rig.wait(pause);
      }
      rig.wait(10);
      expect([...'abc'].map((key) => store.data[key] ?? null)).toEqual(
        [...'abc'].map((key) => alone.data[key] ?? null),
      );
    };
    await fc.assert(fc.property(fc.array(REQUEST, { maxLength: 25, size: 'max' }), agree), { numRuns: 15 });
  });

  test('loads a key once, and counts its hits and misses', () => {
    const { rig, store, front, call } = caching();
    expect(repeat(3, () => call('ask', { op: 'read', key: 'a' }))).toStrictEqual(
      repeat(3, () => ({ by: 'front', value: 1 })),
    );
    expect([store.calls.length, rig.counts(front, 'hits', 'misses'), call('health')]).toEqual([
      1,
      [2, 1],
      { ok: true },
    ]);
  });

  test.each([
    ['put', { value: 2 }],
    ['add', { by: 1 }],
    ['cas', { from: 1, to: 2 }],
    ['ask', { op: 'write', value: 2 }],
  ])(`after %s, a read is a ${cachesWrites ? 'hit' : 'miss'}`, (message, payload) => {
    const { rig, store, call } = caching();
    call(message, { key: 'a', ...payload });
    rig.wait(20);
    store.takeCalls();
    expect([call('get', { key: 'a' }).value, store.takeCalls()]).toEqual([2, cachesWrites ? '' : 'get']);
  });

  test('spends its service time on a read, and reports a failure of the store', () => {
    const { rig, store, front, call } = caching({ serviceTime: constant(ms(3)) });
    expect(rig.time(front, 'get', { key: 'a' })).toBe(3);
    store.failure = 'down';
    expect(call('get', { key: 'b' })).toBe('down');
    store.failure = undefined;
    expect(repeat(2, () => call('get', { key: 'b' }))).toEqual(repeat(2, () => ({ found: false })));
    expect(store.takeCalls()).toBe('get get get');
  });
});
