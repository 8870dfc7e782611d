/** Overlapping requests to a read-through cache and to a near cache. */
import { describe, expect, test } from '@jest/globals';
import { requestCalls } from '../../../models/server/request-calls.ts';
import {
  cache,
  lru,
  nearCache,
  refreshAhead,
  singleFlight,
  staleWhileRevalidate,
  xFetch,
} from '../../../models/index.ts';
import { constant, ms } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';
import { storeOn } from './stores.ts';

function caching(configure = {}) {
  const rig = new Rig();
  const store = storeOn(rig, { k: 1 });
  const other = rig.stub('other');
  const options = typeof configure === 'function' ? configure(other.ref) : configure;
  const front = rig.node('front', cache({ store: store.ref, capacity: 2, policy: lru(), ...options }));
  /** Starts a request for which the store takes `delay`. */
  const start = (delay, message, payload) => {
    store.delay = delay;
    const result = rig.start(front, message, { key: 'k', ...payload });
    store.delay = 0;
    return result;
  };
  /** Returns the value of a read, and whether it has reached the store. */
  const read = () => (store.takeCalls(), [start(0, 'get').value.value, store.takeCalls() === '' ? 'hit' : 'miss']);
  return { rig, store, other, front, start, read };
}

describe('a read-through cache', () => {
  test('an old load that ends after a write, while a new one is in progress, is not cached', () => {
    const { rig, start, read } = caching();
    const old = start(10, 'fetch');
    start(0, 'put', { value: 2 });
    start(20, 'get');
    rig.wait(10);
    expect(old.value).toEqual({ found: { found: true, value: 1 }, held: false });
    rig.wait(10);
    expect([read(), start(0, 'fetch').value.held]).toEqual([[2, 'hit'], true]);
  });

  test('an old load returns the value that a write has cached since', () => {
    const { rig, start } = caching({ onWrite: 'update' });
    const old = start(10, 'fetch');
    start(0, 'put', { value: 2 });
    expect(rig.finish(old).value).toEqual({ found: { found: true, value: 2 }, held: true });
  });

  test.each([
    [true, 2],
    [false, 1],
  ])('with fillGuard: %s, a read during a write gets %i although an older load is in progress', (fillGuard, value) => {
    const { rig, start } = caching({ fillGuard, refresh: singleFlight() });
    start(10, 'get');
    start(20, 'put', { value: 2 });
    expect(rig.finish(start(0, 'get')).value.value).toBe(value);
  });

  test.each([[[10, 20]], [[20, 10]], [[10, 20, 30]]])(
    'overlapping writes of %j ms cache nothing, and the next write is cached again',
    (delays) => {
      const { rig, start, read } = caching({ onWrite: 'update' });
      delays.forEach((delay, value) => start(delay, 'put', { value }));
      rig.wait(30);
      expect(read()).toEqual([delays.length - 1, 'miss']);
      start(0, 'put', { value: 9 });
      expect(read()).toEqual([9, 'hit']);
    },
  );

  test('a write that overlaps another leaves no value while that is in progress', () => {
    const { start, read } = caching({ onWrite: 'update' });
    start(10, 'put', { value: 2 });
    start(0, 'put', { value: 3 });
    expect(read()).toEqual([3, 'miss']);
  });

  test('a failed load fails the readers that share it, and the next reader loads again', () => {
    const { rig, store, start, read } = caching({ refresh: singleFlight() });
    store.failure = 'down';
    const readers = repeat(2, () => start(10, 'get'));
    store.failure = undefined;
    rig.wait(10);
    expect([...readers.map(({ value }) => value), read()]).toEqual(['down', 'down', [1, 'miss']]);
  });

  test('with onWrite: ignore, the old value stays, and a write still takes its service time', () => {
    const { rig, front } = caching({ onWrite: 'ignore', serviceTime: constant(ms(2)) });
    rig.call(front, 'get', { key: 'k' });
    expect([rig.time(front, 'put', { key: 'k', value: 2 }), rig.call(front, 'get', { key: 'k' }).value]).toEqual([
      2, 1,
    ]);
  });

  test.each([
    [{}, ['miss', 'hit', 'miss', 'miss']],
    [{ renewOnHit: true }, ['miss', 'hit', 'hit', 'miss']],
  ])('with a TTL of 100 ms and %j, reads at 0, 60, 120 and 220 ms are %j', (options, expected) => {
    const { rig, read } = caching({ ttl: '100ms', ...options });
    expect([0, 60, 120, 220].map((at) => (rig.until(at), read()[1]))).toEqual(expected);
  });

  test('a value is stale from its expiry, and a stale hit does not renew it', () => {
    const { rig, store, front, start, read } = caching({
      ttl: '100ms',
      renewOnHit: true,
      refresh: staleWhileRevalidate({ for: '50ms' }),
    });
    read();
    store.failure = 'down';
    const values = [100, 149, 150].map((at) => (rig.until(at), start(0, 'get').value));
    expect([values.map((one) => one.value ?? one), rig.counts(front, 'stale')]).toEqual([[1, 1, 'down'], [2]]);
  });

  test('an entry records how long its write took, for early expiration', () => {
    const { rig, front, start } = caching({ onWrite: 'update' });
    rig.wait(100);
    rig.finish(start(7, 'put', { value: 2 }));
    expect(rig.state(front).table.entries.get('k').took).toBe(ms(7));
    expect([xFetch().shares, xFetch().step({ expires: 5, took: 0 }, 5)]).toEqual([false, 'load']);
  });

  test('counts only real evictions and invalidations', () => {
    const { rig, front, start } = caching();
    for (const key of 'abc') start(0, 'get', { key });
    for (const key of 'abz') start(0, 'invalidate', { key });
    expect(rig.counts(front, 'evicted', 'invalidated')).toEqual([1, 1]);
  });

  test('a generic request is cached under its idempotency key if it has no key, also without a value', () => {
    const { store, start } = caching({ onWrite: 'update' });
    start(0, 'ask', { op: 'write', key: undefined, operation: 'o', value: 5 });
    expect(store.calls.map(({ payload }) => payload).at(-1)).toStrictEqual({ op: 'read', key: 'o' });
    store.respond = () => ({ by: 'queue' });
    const read = (key) => start(0, 'ask', { op: 'read', key }).value;
    expect([...'oqq'].map(read)).toStrictEqual([{ by: 'front', value: 5 }, { by: 'front' }, { by: 'front' }]);
    expect(start(0, 'get', { key: 'q' }).value).toStrictEqual({ found: true });
  });

  test('with via, generic requests take those calls, and a write that is not cached is not read back', () => {
    const { store, other, start } = caching((target) => ({ via: requestCalls([{ target }]) }));
    for (const op of ['read', 'write']) start(0, 'ask', { op });
    expect([store.calls, other.calls.map(({ payload }) => payload.op)]).toEqual([[], ['read', 'write']]);
  });

  test('the feed has the retained changes since a position, including replaced values', () => {
    const { rig, other, front, start, read } = caching((near) => ({
      feed: { subscribers: [near], retain: 2 },
      ttl: '10ms',
      refresh: staleWhileRevalidate({ for: '1s' }),
    }));
    start(0, 'invalidate', { key: 'a' });
    const { epoch } = other.calls[0].payload;
    const since = (position) => rig.call(front, 'changes', { epoch, since: position }).keys;
    expect(since(0)).toEqual(['a']);
    start(0, 'invalidate', { key: 'b' });
    read();
    rig.wait(10);
    read();
    expect([0, 1, 2, 3].map(since)).toEqual([undefined, ['b', 'k'], ['k'], []]);
  });

  test.each([
    [{ clock: 'wall' }, 'cache.ttl'],
    [{ clock: 'wall', ttl: '1s' }, undefined],
    [{ refresh: {} }, 'cache.refresh'],
    [{ policy: {} }, 'cache.policy'],
  ])('%j is rejected at %s', (options, field) => expect(rejectedField(() => caching(options))).toBe(field));
});

describe('a near cache', () => {
  function nearOf(options) {
    const rig = new Rig();
    const shared = { held: true, value: 1, changes: { epoch: 1, since: 0, keys: [] } };
    const remote = rig.stub('remote', (message) =>
      structuredClone(
        message === 'changes' ? shared.changes : { found: { found: true, value: shared.value }, held: shared.held },
      ),
    );
    const near = rig.node(
      'near',
      nearCache({ remote: remote.ref, capacity: 9, policy: lru(), trust: '300ms', ...options }),
    );
    const start = (delay, message = 'get', payload = {}) => {
      rig.wait(0);
      remote.delay = delay;
      const result = rig.start(near, message, { key: 'k', ...payload });
      remote.delay = 0;
      return result;
    };
    /** Changes the shared value silently, and returns whether a read misses the change. */
    const isCached = () => (++shared.value, start(0).value.value !== shared.value);
    const hear = (epoch, since) => rig.send(near, 'invalidated', { epoch, since, key: 'k' });
    const polls = () =>
      remote.calls.filter(({ message }) => message === 'changes').map(({ at, payload }) => [at, payload.since]);
    return { rig, shared, remote, near, start, isCached, hear, polls };
  }

  test.each([
    ['nothing', () => {}, true],
    ['an invalidation', ({ hear }) => hear(1, 1), false],
    ['a write', ({ start }) => start(0, 'put'), false],
    ['a newer read', ({ start }) => start(50), false],
  ])('a load that %s overlaps is cached: %s', (_, overlap, expected) => {
    const setting = nearOf();
    setting.start(10);
    overlap(setting);
    setting.rig.wait(10);
    expect(setting.isCached()).toBe(expected);
  });

  test('does not keep a value that the shared cache does not hold', () => {
    const { rig, near, shared, start } = nearOf();
    shared.held = false;
    start(0);
    expect(rig.state(near).table.entries.size).toBe(0);
  });

  test('drops its copy at the start and at the end of a write, and passes a generic read on', () => {
    const { rig, remote, start, isCached } = nearOf();
    start(0, 'ask', { op: 'read' });
    expect(remote.calls.at(-1).payload).toStrictEqual({ key: 'k', asked: { op: 'read', key: 'k' } });
    start(10, 'put');
    expect([isCached(), isCached(), (rig.wait(10), isCached())]).toEqual([false, true, false]);
  });

  test('counts its TTL from the request', () => {
    const { rig, start, isCached } = nearOf({ ttl: '50ms' });
    rig.wait(10);
    start(20);
    expect([59, 60].map((at) => (rig.until(at), isCached()))).toEqual([true, false]);
  });

  test('serves hits until its trust in the last poll ends', () => {
    const { rig, shared, remote, near, isCached } = nearOf();
    isCached();
    rig.wait(150);
    const { respond } = remote;
    remote.respond = (message) => (message === 'changes' ? undefined : respond(message));
    expect([399, 400].map((at) => (rig.until(at), isCached()))).toEqual([true, false]);
    expect([shared.value, ...rig.counts(near, 'distrusted')]).toEqual([4, 1]);
  });

  test.each([
    [
      [
        [1, 1],
        [1, 2],
      ],
      2,
      0,
    ],
    [
      [
        [1, 1],
        [1, 3],
      ],
      1,
      2,
    ],
    [[[2, 1]], 0, 3],
  ])('after the invalidations %j, it polls from %i and counts %i as missed', (heard, since, missed) => {
    const { rig, shared, near, hear, polls } = nearOf();
    for (const one of heard) hear(...one);
    shared.changes = { epoch: 1, since: missed === 0 ? 1 : 3, keys: [] };
    rig.wait(200);
    expect([polls(), rig.counts(near, 'missed')]).toEqual([
      [
        [0, 0],
        [100, since],
        [200, Math.max(since, shared.changes.since)],
      ],
      [missed],
    ]);
  });

  test('a new epoch clears the cache and restarts the position', () => {
    const { rig, shared, hear, isCached, polls } = nearOf();
    hear(1, 1);
    isCached();
    shared.changes = { epoch: 2, since: 0 };
    rig.wait(200);
    expect([isCached(), polls().at(-1)]).toEqual([false, [200, 0]]);
  });
});

test('a write whose value cannot be read back succeeds, and is not cached', () => {
  const { store, start, read } = caching({ onWrite: 'update' });
  const { respond } = store;
  store.respond = (...request) => ((store.failure = 'down'), respond(...request));
  expect(start(0, 'ask', { op: 'write', value: 2 }).value).toEqual({ by: 'store' });
  Object.assign(store, { respond, failure: undefined });
  expect(read()).toEqual([2, 'miss']);
});

test('refresh-ahead shares loads only if it is asked to', () => {
  expect([refreshAhead().shares, refreshAhead({ shares: true }).shares]).toEqual([false, true]);
});
