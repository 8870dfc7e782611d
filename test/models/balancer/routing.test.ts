import { describe, expect, test } from '@jest/globals';
import {
  loadBalancer,
  requestKey,
  roundRobin,
  smoothWeightedRoundRobin,
  virtualAddress,
} from '../../../models/index.ts';
import { constant, ms, reject } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';

const LOST = reject('lost', 'lost', undefined, false);

/** The backends are a, b, c and d. The default policy takes the first candidate, and records what it was given. */
function balancing(configure = {}) {
  const rig = new Rig();
  const stubs = Object.fromEntries([...'abcd'].map((id) => [id, rig.stub(id)]));
  const refs = (ids) => [...ids].map((id) => stubs[id].ref);
  const seen = { inits: [], picks: [], endings: [] };
  const policy = {
    name: 'first',
    init: (backends) => (seen.inits.push(backends.map(({ id }) => id).join('')), {}),
    pick: (_, all, { key }) => (seen.picks.push({ key, all: all.map((one) => ({ ...one })) }), all[0].index),
    ended: (_, index, ending) => void seen.endings.push({ index, ...ending }),
  };
  const options = typeof configure === 'function' ? configure(refs) : configure;
  const balancer = rig.node('lb', loadBalancer({ backends: refs('abcd'), policy, ...options }));
  const route = (payload = {}) => ((response) => response.by ?? response)(rig.call(balancer, 'get', payload));
  /** Returns the candidates of each attempt of one request. */
  const offered = (payload) => {
    seen.picks.length = 0;
    route(payload);
    return seen.picks.map(({ all }) => all.map(({ id }) => id).join('')).join(' ');
  };
  const fail = (ids, failure = LOST) => [...ids].forEach((id) => (stubs[id].failure = failure));
  const publish = (ids) => (rig.wait(0), rig.world.named('tester').ctx.publishEndpoints(refs('abcd'), refs(ids)));
  return { rig, stubs, balancer, seen, route, offered, fail, publish };
}

const PROBES = { active: { interval: '100ms', down: 1, up: 1 }, passive: false };

/** Lets the probes mark some backends as down. */
function withDown(ids, options) {
  const setting = balancing({ ...PROBES, ...options });
  setting.fail(ids, 'down');
  setting.rig.wait(100);
  return setting;
}

test('a policy sees the key, the weights, and the outcome of each attempt', () => {
  const { rig, stubs, seen, route, fail, balancer } = balancing({ keyOf: requestKey(), weights: [4, 3, 2, 1] });
  fail('a', 'full');
  stubs.b.delay = 7;
  rig.wait(5);
  route({ key: 'k' });
  fail('a');
  route();
  expect(seen.picks.map(({ key, all }) => [key, ...all.map(({ weight }) => weight)])).toEqual([
    ['k', 4, 3, 2, 1],
    ['k', 3, 2, 1],
    ['', 4, 3, 2, 1],
  ]);
  expect(seen.endings).toEqual([
    { index: 0, ok: false, refused: true, latency: 0, now: ms(5) },
    { index: 1, ok: true, refused: false, latency: ms(7), now: ms(12) },
    { index: 0, ok: false, refused: false, latency: 0, now: ms(12) },
  ]);
  expect(rig.counts(balancer, 'forwarded', 'retried')).toEqual([2, 1]);
});

test('a final code goes to the caller, and ejects no backend', () => {
  const { route, fail } = balancing({ finalCodes: ['limited'], passive: { failures: 1, countRejections: true } });
  fail('a', 'limited');
  expect(repeat(2, () => route())).toEqual(['limited', 'limited']);
  fail('a', 'other');
  expect(route()).toBe('b');
});

test('an ejected backend is a candidate again at the end of its ejection', () => {
  const { rig, offered, fail } = balancing({ passive: { failures: 1, ejectFor: '100ms' } });
  fail('a');
  expect([0, 99, 100].map((at) => (rig.until(at), offered()))).toEqual(['abcd', 'bcd', 'abcd']);
});

test('backends are candidates only while their probes succeed', () => {
  const { rig, stubs, offered, fail } = withDown('ab');
  const recover = (id) => {
    stubs[id].failure = undefined;
    rig.wait(100);
    return offered();
  };
  expect([offered(), recover('b'), recover('a')]).toEqual(['cd', 'bcd', 'abcd']);
  fail('cd');
  rig.wait(100);
  expect(offered()).toBe('ab');
});

test.each([
  ['ab', { panic: 0.5 }, 'cd', 0],
  ['bcd', { panic: 0.5 }, 'abcd', 1],
  ['abcd', {}, 'abcd bcd cd d', 4],
  ['abcd', { failOpen: false }, '', 0],
  ['abc', { failOpen: false }, 'd', 0],
  ['ab', { panic: 0.9, priorities: { levels: [0, 0, 1, 1] } }, 'cd', 0],
  ['b', { panic: 0.9, priorities: { levels: [0, 0, 1, 1], overProvisioning: 2 } }, 'a', 0],
  ['bcd', { panic: 0.9, priorities: { levels: [0, 0, 1, 1], overProvisioning: 2 } }, 'a', 0],
  ['bcd', { panic: 0.9, priorities: { levels: [0, 0, 1, 1] } }, 'ab', 1],
  ['abcd', { priorities: { levels: [1, 1, 0, 0] } }, 'cd d ab b', 4],
  ['', { priorities: { levels: [10, 2, 2, 9] } }, 'bc', 0],
])('with %j down and %j, the candidates are %j', (down, options, candidates, panics) => {
  const { rig, balancer, offered } = withDown(down, options);
  expect([offered(), ...rig.counts(balancer, 'panic')]).toEqual([candidates, panics]);
});

test('without failOpen, the caller gets the last error if there is one', () => {
  expect(withDown('abcd', { failOpen: false }).route()).toBe('no-healthy-backend');
  const { route, fail } = withDown('abc', { failOpen: false });
  fail('d', 'full');
  expect(route()).toBe('full');
});

test('a retry moves to the next level with a healthy backend when its own is exhausted', () => {
  const { offered, fail } = withDown('c', { priorities: { levels: [0, 0, 1, 2] } });
  fail('ab', 'full');
  expect(offered()).toBe('ab b d');
});

describe('service discovery', () => {
  test.each([
    [true, 'bd d'],
    [false, 'abcd bcd cd d'],
  ])('with discovery: %s, the attempts go to %j', (discovery, candidates) => {
    const { offered, route, fail, publish } = balancing({ discovery });
    publish('bd');
    fail('abcd', 'full');
    expect([offered(), route()]).toEqual([candidates, 'full']);
  });

  test.each([
    [true, [0, 1, 0, 0]],
    [false, [1, 1, 1, 1]],
  ])('with discovery: %s, the probes are %j', (discovery, probes) => {
    const { rig, stubs, publish } = balancing({ discovery, ...PROBES });
    publish('b');
    rig.wait(100);
    expect(Object.values(stubs).map(({ calls }) => calls.length)).toEqual(probes);
  });

  test('only a backend that joins has a slow start', () => {
    const { rig, seen, route, publish } = balancing({
      discovery: true,
      slowStart: { window: '100ms' },
      weights: [2, 2, 2, 2],
    });
    const weightsAt = (at) => (rig.until(at), route(), seen.picks.at(-1).all.map(({ weight }) => weight));
    publish('a');
    expect(weightsAt(1_000)).toEqual([2]);
    publish('ab');
    expect([1_000, 1_050, 1_100].map(weightsAt)).toEqual([
      [2, 0.2],
      [2, 1],
      [2, 2],
    ]);
    publish('');
    expect(route()).toBe('no-endpoints');
  });
});

describe('pools', () => {
  const pooled = (fallback, other = 'b') =>
    balancing((refs) => ({ pools: { x: refs('ca'), y: refs(other) }, poolOf: requestKey('endpoint'), fallback }));

  test.each([
    ['none', 'b', '', ['ac', 'b']],
    ['any', 'b', 'abcd', ['ac', 'b', 'abcd']],
    ['others', 'b', 'd', ['ac', 'b', 'd']],
    ['others', 'bd', '', ['ac', 'bd']],
  ])('with the fallback %s and a second pool %s, other requests go to %j', (fallback, other, candidates, inits) => {
    const { seen, offered } = pooled(fallback, other);
    expect([offered({ endpoint: 'x' }), offered({ endpoint: 'z' }), seen.inits]).toEqual(['ac', candidates, inits]);
  });

  test.each([
    ['balancer.pools.y', () => pooled('none', 'bb')],
    ['balancer.pools', () => balancing((refs) => ({ pools: { '': refs('a') }, poolOf: () => '' }))],
    ['balancer.weights', () => balancing({ weights: [1] })],
    ['balancer.weights', () => balancing({ weights: [1, 1, 1, Infinity] })],
    ['balancer.policy', () => balancing({ policy: {} })],
    ['requestKey', () => requestKey('host')],
  ])('an invalid %s is rejected', (field, create) => expect(rejectedField(create)).toBe(field));

  test('a policy that picks no candidate is an error', () => {
    expect(() => balancing({ policy: { name: 'odd', init: () => ({}), pick: () => 9 } }).route()).toThrow(
      'balancer.policy odd',
    );
  });
});

describe('a phase', () => {
  test.each([
    [undefined, 'abcdab'],
    [0.5, 'cdabcd'],
    [0.8, 'dabcda'],
  ])('of %s starts the rotation as %s', (phase, order) => {
    const { route } = balancing({ policy: roundRobin(), phase });
    expect(repeat(6, () => route()).join('')).toBe(order);
  });

  test('is a fraction of a weighted round', () => {
    const order = (phase) => {
      const { route } = balancing({ policy: smoothWeightedRoundRobin(), weights: [10, 2, 2, 2], phase });
      return repeat(12, () => route());
    };
    expect(order(0.5).slice(0, 8)).toEqual(order(0).slice(4));
  });

  test('skips no turns for a retry, and a random number when the backends change', () => {
    const { offered, fail, publish } = balancing({ phase: 0, discovery: true });
    fail('a', 'full');
    expect(new Set(repeat(10, () => offered()))).toEqual(new Set(['abcd bcd']));
    const skipped = repeat(20, (i) => (publish(i % 2 ? 'bcd' : 'bc'), offered().split(' ').length - 1));
    expect(new Set(skipped)).toEqual(new Set([0, 1, 2]));
  });
});

test('a session expires when it has been idle for longer than its time, and requests without one are not stored', () => {
  const affinity = { kind: 'table', sessionOf: requestKey(), expire: '100ms' };
  const { rig, balancer, route } = balancing({ policy: roundRobin(), affinity });
  expect([500, 600, 701].map((at) => (rig.until(at), route({ key: 's' })))).toEqual([...'aab']);
  expect([route(), route(), rig.state(balancer).sessions.size]).toEqual(['c', 'd', 1]);
});

test('a cached response expires at its TTL after the request', () => {
  const { rig, stubs, route } = balancing({ cached: { keyOf: () => 'k', for: '100ms' } });
  stubs.a.delay = 30;
  expect([500, 599, 600].map((at) => (rig.until(at), route(), stubs.a.calls.length))).toEqual([1, 1, 2]);
});

test('a TLS client needs no handshake, a resumption or a full one, by its idle time and the size of the cache', () => {
  const costs = { handshake: constant(ms(5)), resumption: constant(ms(1)) };
  const { rig, balancer } = balancing({
    tls: { clientOf: requestKey(), ...costs, idle: '10ms', sessionsFor: '50ms', sessions: 2 },
  });
  const costAfter = (idle, key = 'x') => (rig.wait(idle), rig.time(balancer, 'get', { key }));
  expect([0, 9, 10, 49, 50].map((idle) => costAfter(idle))).toEqual([5, 0, 1, 1, 5]);
  expect([...'yxzxy'].map((key) => costAfter(0, key))).toEqual([5, 0, 5, 0, 5]);
});

test.each([
  ['key', { key: 'k' }, 'k'],
  ['key', null, ''],
  ['endpoint', { key: 'k', endpoint: 'e' }, 'e'],
  ['client', { operation: 'users.3-7' }, 'users'],
  ['user', { readId: 'users.3-7', key: 'k' }, 'users.3'],
  ['user', { operation: 'users-7', key: 'k' }, 'k'],
  ['user', {}, ''],
])('the %s of %j is %j', (by, payload, key) => expect(requestKey(by)('ask', payload)).toBe(key));

describe('a virtual address', () => {
  test('forwards to the latest node that has claimed it, within its timeout', () => {
    const rig = new Rig();
    const [a, b] = [...'ab'].map((id) => rig.stub(id));
    const address = rig.node('vip', virtualAddress({ timeout: '20ms' }));
    expect(rig.call(address, 'get')).toBe('unreachable');
    const after = ({ ref }) => (rig.send(address, 'claim', { owner: ref }), rig.call(address, 'get').by);
    expect([[a, a, b].map(after), rig.counts(address, 'moves')]).toEqual([[...'aab'], [2]]);
    b.delay = 100;
    expect(rig.time(address, 'get')).toBe(20);
  });

  test.each([
    [100, {}, 'backup'],
    [99, {}, 'master'],
    [99, { preempt: false }, 'backup'],
  ])('a backup of priority 100 that hears priority %i, with %j, ends as %s', (priority, options, role) => {
    const { rig, balancer } = balancing((refs) => ({ vrrp: { address: refs('c')[0], peers: refs('d'), ...options } }));
    repeat(5, () => (rig.send(balancer, 'vrrpAdvertisement', { priority, from: 'd' }), rig.wait(1_000)));
    expect(rig.phase(balancer)).toBe(role);
  });
});

test.each([
  ['read errors', 'write', 'error'],
  ['read errors', 'read', 'b'],
  ['rejections', 'read', 'error'],
])('with retryOn: %s, the error of a %s ends at %s', (retryOn, op, result) => {
  const { route, fail } = balancing({ retryOn });
  fail('a', 'error');
  expect(route({ op })).toBe(result);
});

test('a balancer on standby rejects requests', () => {
  expect(balancing((refs) => ({ vrrp: { address: refs('c')[0], peers: refs('d') } })).route()).toBe('standby');
});
