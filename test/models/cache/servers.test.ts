/** Cache servers, and the clients that use a tier of them. */
import { describe, expect, test } from '@jest/globals';
import { HitRate } from '../../../models/cache/hit-rate.ts';
import {
  cacheAside,
  cacheRouting,
  cacheServer,
  hashRing,
  lru,
  replicatedCaches,
  shardedCaches,
  UNKNOWN_VALUE,
} from '../../../models/index.ts';
import { clockOffset, constant, ms, reject } from '../../../sim/index.ts';
import { hosting } from '../policy-host.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';
import { storeOn } from './stores.ts';

const FOUND = { found: true, value: 1 };

function serving(options) {
  const rig = new Rig();
  const server = rig.node('server', cacheServer({ capacity: 2, policy: lru(), ...options }));
  const call = (message, payload) => rig.call(server, message, { key: 'k', found: FOUND, ...payload });
  const hitShare = (count) =>
    repeat(count, (i) => call('lookup', { key: `other ${i}` })).filter(({ hit }) => hit).length / count;
  return { rig, server, call, hitShare };
}

describe('a cache server', () => {
  test('counts hits, misses and evictions, takes its service time, and is emptied by a flush', () => {
    const { rig, server, call } = serving({ serviceTime: constant(ms(2)) });
    for (const key of 'abc') call('fill', { key });
    expect([...'abc'].map((key) => call('lookup', { key }))).toEqual([{}, { hit: FOUND }, { hit: FOUND }]);
    expect([rig.now, rig.counts(server, 'hits', 'misses', 'evicted')]).toEqual([12, [2, 1, 1]]);
    expect([call('flush'), call('lookup', { key: 'c' }), call('health')]).toEqual([{}, {}, { ok: true }]);
  });

  test('renews a TTL on a hit if it is asked to', () => {
    const { rig, call } = serving({ ttl: '100ms', renewOnHit: true });
    call('fill');
    expect([60, 120, 220].map((at) => (rig.until(at), 'hit' in call('lookup')))).toEqual([true, true, false]);
  });

  test('a generic read fills its own entry, and a generic write drops both', () => {
    const { rig, server, call } = serving();
    const ask = (op) => (expect(call('ask', { op })).toEqual({ by: 'server' }), rig.counts(server, 'hits')[0]);
    expect([['read', 'read'].map(ask), call('lookup')]).toEqual([[0, 1], {}]);
    call('fill');
    expect([['write', 'read'].map(ask), call('lookup')]).toEqual([[1, 1], {}]);
  });

  test.each([
    ['shared', 'token', true],
    ['exclusive', 'wait', false],
  ])('with %s tokens, a second reader gets a %s, and a claim keeps the first token: %s', (tokens, kind, keeps) => {
    const { rig, call } = serving({ tokens, tokenFor: '100ms' });
    const { token } = call('lookup');
    expect([Object.keys(call('lookup')), call('claim').token === token]).toEqual([[kind], keeps]);
    const last = call('claim');
    rig.wait(100);
    expect(call('fill', last)).toEqual({ stored: false });
  });

  test.each([
    [{ clock: 'wall' }, 'cacheServer.ttl'],
    [{ clock: 'wall', tokens: 'shared' }, undefined],
    [{ workingSet: 5 }, 'cacheServer.hitRate'],
    [{ hitRate: 0.5, resizedTo: 0 }, 'cacheServer.resizedTo'],
  ])('%j is rejected at %s', (options, field) => expect(rejectedField(() => serving(options))).toBe(field));
});

describe('a server with a hit rate', () => {
  test('starts warm, is cold after a restart, and warms up through fills', () => {
    const { rig, server, call, hitShare } = serving({ hitRate: 0.8, workingSet: 10 });
    expect(hitShare(300)).toBeCloseTo(0.8, 1);
    rig.restart(server);
    expect(hitShare(20)).toBe(0);
    repeat(200, () => call('fill'));
    expect(hitShare(300)).toBeCloseTo(0.8, 1);
  });

  test('a hit has the value if the server holds it, and a request keeps its result until the key is filled', () => {
    const { call } = serving({ hitRate: 0.5 });
    const values = () => repeat(30, (i) => call('lookup', { request: `r${i}` }).hit?.value);
    const first = values();
    expect([new Set(first), values()]).toEqual([new Set([UNKNOWN_VALUE, undefined]), first]);
    call('fill');
    const filled = values();
    expect(new Set(filled)).toEqual(new Set([1, undefined]));
    expect(filled.map(Boolean)).not.toEqual(first.map(Boolean));
  });

  test.each([
    [2, [true, true, false]],
    [1, [false, false, false]],
  ])('after %i readers have missed, the fill is a hit at 0, 9 and 10 ms: %j', (readers, hits) => {
    const { rig, call } = serving({ hitRate: 0, tokens: 'exclusive' });
    rig.wait(100);
    call('fill', repeat(readers, () => call('lookup'))[0]);
    expect([100, 109, 110].map((at) => (rig.until(at), 'hit' in call('lookup')))).toEqual(hits);
  });

  const placement = { owner: (key) => key, members: [...'abcd'] };

  test.each([
    [{}, 'a', 1_200],
    [{ placement }, 'a', 300],
    [{ placement }, 'b', 100],
    [{ placement, resizedTo: 5 }, 'b', 60],
  ])('with %j, the warmth for the keys of %s follows 1 − e^(−hn/%i)', (options, key, keys) => {
    const model = HitRate.of({ hitRate: 0.8, workingSet: 1_200, ...options }, 'test');
    const warmth = new Map();
    const ctx = { self: { id: 'a' }, chanceFor: (_, chance) => chance };
    // A miss stands for 1 / (1 − p) lookups.
    for (let lookups = 0; lookups < 2 * keys; model.filled(warmth, key, ctx))
      lookups += 1 / (1 - model.isHit(warmth, key, undefined, ctx));
    expect(model.isHit(warmth, key, undefined, ctx)).toBeCloseTo(0.8 * (1 - Math.exp(-1.6)), 1.5);
  });
});

describe('cache-aside', () => {
  /** The two servers always miss, and accept every fill. */
  function aside(options) {
    const rig = new Rig();
    const store = storeOn(rig, { k: 1 });
    const servers = repeat(2, (i) => rig.stub(`s${i}`, () => ({ token: 7 + i, stored: true })));
    const tier = replicatedCaches(servers.map(({ ref }) => ref));
    const app = rig.node('app', cacheAside({ store: store.ref, tier, reader: 0, maxWait: '50ms', ...options }));
    const start = (message, payload) => rig.start(app, message, { key: 'k', value: 2, ...payload });
    const messages = () =>
      servers.map(({ calls }) =>
        calls
          .splice(0)
          .map(({ message }) => message)
          .join(' '),
      );
    return { rig, store, servers, app, start, call: (...request) => rig.finish(start(...request)), messages };
  }

  test('a miss fills with its token, and the state counts the loads', () => {
    const { rig, store, servers, app, start } = aside();
    store.delay = 10;
    start('ask', { op: 'read', readId: 'r' });
    expect(rig.state(app)).toMatchObject({ loads: 1, loading: 1 });
    rig.wait(10);
    expect(rig.state(app)).toMatchObject({ loads: 1, loading: 0 });
    expect(servers[0].calls.map(({ payload }) => payload)).toStrictEqual([
      { key: 'k', request: 'r' },
      { key: 'k', found: FOUND, token: 7 },
    ]);
  });

  test.each([
    [false, { stored: false }, { at: 10, value: FOUND }],
    [true, { stored: true }, { at: 10, value: FOUND }],
    [true, { stored: false }, { at: 50, value: 'contended' }],
    [false, { wait: true }, { at: 60, value: FOUND }],
    [true, { wait: true }, { at: 50, value: 'contended' }],
  ])('with strict: %s and the response %j, a read ends as %j', (strict, response, expected) => {
    const { store, servers, call } = aside({ strict });
    store.delay = 10;
    servers[0].respond = () => ({ ...response });
    expect(call('get')).toMatchObject(expected);
  });

  test.each([
    [false, { at: 10, value: FOUND }],
    [true, { at: 50, value: 'cache-away' }],
  ])('with strict: %s and a server that stalls after the lookup, a read ends as %j', (strict, expected) => {
    const { rig, store, servers, start } = aside({ strict });
    store.delay = 10;
    const read = start('get');
    servers[0].delay = 500;
    expect(rig.finish(read)).toMatchObject(expected);
  });

  test.each([
    ['ignore', {}, ['', '']],
    ['drop', {}, ['drop', 'drop']],
    ['set', {}, ['claim fill', 'claim fill']],
    ['set', { respond: () => ({ token: 1, stored: false }) }, ['claim fill drop', 'claim fill drop']],
    ['set', { delay: 500 }, ['claim drop', 'claim drop drop']],
  ])('with onWrite: %s and a second server with %j, a write sends %j', (onWrite, second, expected) => {
    const { servers, call, messages } = aside({ onWrite });
    Object.assign(servers[1], second);
    expect([call('put').value, messages()]).toEqual([{}, expected]);
  });

  test('a fill that times out is followed by a drop', () => {
    const { rig, store, servers, start, messages } = aside({ onWrite: 'set' });
    store.delay = 10;
    const write = start('put');
    servers[1].delay = 500;
    expect(servers[0].calls[0].payload).toEqual({ key: 'k' });
    expect([rig.finish(write).at, messages()[0]]).toEqual([70, 'claim fill drop']);
  });

  test.each([
    ['full', ['', '']],
    [reject('lost', 'lost', undefined, false), ['drop', 'drop']],
  ])('a write that fails with %s sends %j', (failure, expected) => {
    const { store, call, messages } = aside();
    store.failure = failure;
    expect([call('put').error.code, messages()]).toEqual([failure.code ?? failure, expected]);
  });

  test('a strict write is left open if one server keeps the key', () => {
    const { servers, call } = aside({ strict: true });
    servers[1].failure = 'down';
    expect(call('put').error).toMatchObject({ code: 'cache-away', definite: false });
  });

  test('a server is skipped after consecutive failures, until ejectFor has passed', () => {
    const { rig, servers, call, messages } = aside({ failures: 2, ejectFor: '100ms' });
    const isTried = ([at, failure]) => {
      rig.until(at);
      servers[0].failure = failure;
      call('get');
      return messages()[0] !== '';
    };
    const reads = [[0, 'down'], [1], [2, 'down'], [3, 'down'], [102], [103]];
    expect(reads.map(isTried)).toEqual([true, true, true, true, false, true]);
  });

  test('reads the store while every server is ejected', () => {
    const { servers, call, messages } = aside({ failures: 1 });
    for (const server of servers) server.failure = 'down';
    expect([repeat(3, () => call('get').value), messages()]).toEqual([repeat(3, () => FOUND), ['lookup', 'lookup']]);
  });
});

describe('cache routing', () => {
  const routing = () =>
    hosting((servers) =>
      cacheRouting({ tier: { holders: (_key, away) => servers.filter(({ id }) => !away.has(id)) } }),
    );

  test.each([
    ['reset', ['ab', 'b', 'ab']],
    ['refused', ['ab', 'b', 'ab']],
    ['timeout', ['a!', 'b', 'a!']],
    ['deadline', ['a!', 'a!', 'a!']],
    ['rejected', ['a!', 'a!', 'a!']],
  ])('if the holder fails with %s, calls at once, just before and after a second go to %j', (failure, expected) => {
    const { rig, failing, call } = routing();
    failing.a = failure;
    expect([500, 1_499, 1_500].map((at) => (rig.until(at), call()))).toEqual(expected);
  });

  test.each(['1h', '-1h'])('an ejection lasts a second if the wall clock is off by %s', (by) => {
    const { rig, caller, failing, call } = routing();
    rig.inject(clockOffset, { node: caller, by });
    failing.a = 'reset';
    expect([500, 1_499, 1_500].map((at) => (rig.until(at), call()))).toEqual(['ab', 'b', 'ab']);
  });

  test('ejected servers are tried if no other is left', () => {
    const { failing, start, call } = routing();
    Object.assign(failing, { a: 'reset', b: 'reset', c: 'reset' });
    expect([start().value, call()]).toEqual(['cache-away', 'abc!']);
    expect(rejectedField(() => cacheRouting({ tier: {} }))).toBe('cacheRouting.tier');
  });
});

describe('a sharded tier', () => {
  const servers = [...'ab'].map((id, index) => ({ id, index }));
  const ring = (ids) => hashRing({ members: [...ids] });

  test('uses each placement from its time', () => {
    const tier = shardedCaches({ servers, placement: ring('a'), resizes: [{ at: 100, placement: ring('b') }] });
    expect([99, 100].map((now) => tier.holders('k', new Set(), 0, now)[0].id)).toEqual([...'ab']);
  });

  test.each(['a', 'ax'])('rejects a placement over %s', (ids) => {
    expect(rejectedField(() => shardedCaches({ servers, placement: ring(ids) }))).toBe('shardedCaches.placement');
  });
});
