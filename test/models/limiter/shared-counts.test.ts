/** Gateways that count in a store. */
import { describe, expect, test } from '@jest/globals';
import {
  atomicIncrement,
  centralLimiter,
  fixedWindow,
  limitStore,
  readThenWrite,
  scripted,
  syncedLimiter,
  tokenBucket,
} from '../../../models/index.ts';
import { clockStep, isolate, ms, NEVER } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';

const WINDOW = { limit: 3, window: '100ms' };
const GATE = { costOf: (_, cost) => cost, headers: true };
const COUNTINGS = [
  ['scripted', (given) => centralLimiter({ ...given, counting: scripted() })],
  ['read then write', (given) => centralLimiter({ ...given, counting: readThenWrite(fixedWindow(WINDOW)) })],
  ['atomic increment', (given) => centralLimiter({ ...given, counting: atomicIncrement(WINDOW) })],
];
const SYNCED = ['synced', (given) => syncedLimiter({ ...given, ...WINDOW, every: '10ms' })];

function gateway(create, makeStore = (rig) => rig.node('store', limitStore({ policy: fixedWindow(WINDOW) }))) {
  const rig = new Rig();
  const store = makeStore(rig);
  const gate = rig.node('gate', create({ ...GATE, target: rig.stub('api').ref, store: store.ref ?? store }));
  const decide = (cost) => {
    const { value, error } = rig.finish(rig.start(gate, 'get', cost));
    return error?.detail ?? value.rateLimit ?? value;
  };
  return { rig, store, gate, decide };
}

describe.each([...COUNTINGS, SYNCED])('%s', (_, create) => {
  test('reports the remaining requests and the end of the window', () => {
    const { rig, decide } = gateway(create);
    rig.until(230);
    const rest = { limit: 3, resetAfter: ms(70) };
    expect([2, 1, 3, 4].map(decide)).toEqual([
      { ...rest, remaining: 1 },
      { ...rest, remaining: 0 },
      { ...rest, remaining: 0, retryAfter: ms(70) },
      { ...rest, remaining: 0, retryAfter: NEVER },
    ]);
  });
});

test('a synced gateway does not count a rejected request, nor the sync of an earlier window', () => {
  const { decide } = gateway(SYNCED[1]);
  expect([decide(4).resetAfter, decide(3).remaining]).toEqual([0, 0]);
  const late = gateway(
    (given) => syncedLimiter({ ...given, ...WINDOW, every: '95ms' }),
    (one) =>
      Object.assign(
        one.stub('store', () => ({ total: 3 })),
        { delay: 20 },
      ),
  );
  expect([0, 101, 120].map((at) => (late.rig.until(at), late.decide(1).remaining))).toEqual([2, 2, 1]);
});

describe('a store that does not respond', () => {
  const stalled = (rig) => Object.assign(rig.stub('store'), { delay: 500 });

  test.each(COUNTINGS)('fails a request closed at the timeout with %s', (_, create) => {
    const { rig, decide } = gateway(create, stalled);
    expect([decide(1), rig.now]).toEqual(['limiter-unavailable', 50]);
  });

  test('can leave the decision to local counts, or admit without headers', () => {
    const failing = (onStoreFailure) =>
      gateway((given) => centralLimiter({ ...given, counting: scripted(), onStoreFailure }), stalled).decide;
    const local = failing(fixedWindow({ limit: 5, window: '10s' }));
    expect([[2, 2, 2].map((cost) => local(cost).remaining), failing('open')(1)]).toEqual([[3, 1, 1], { by: 'api' }]);
  });

  test('read then write writes only an admitted request, within the timeout', () => {
    const { rig, store, gate, decide } = gateway(COUNTINGS[1][1], (one) => one.stub('store', () => ({ now: 0 })));
    decide(4);
    store.respond = () => ((store.delay = 500), { now: 0 });
    expect([rig.time(gate, 'get', 1), store.calls.map(({ message }) => message)]).toEqual([
      50,
      ['read', 'read', 'write'],
    ]);
  });

  test('a store of another kind is an error', () => {
    expect(() => gateway(COUNTINGS[2][1], (rig) => rig.stub('store')).decide(1)).toThrow('limiter.store');
  });
});

describe('a limit store', () => {
  function stored(options) {
    const rig = new Rig();
    const store = rig.node('store', limitStore({ policy: fixedWindow(WINDOW), ...options }));
    const callAt = (at, message, key = 'k') => (
      rig.until(at),
      rig.call(store, message, { key, cost: 1, by: 2, lasts: ms(100) })
    );
    return { rig, store, callAt };
  }

  test('a counter expires at its time after the first increment', () => {
    const { callAt } = stored();
    expect([10, 109, 110].map((at) => callAt(at, 'add').total)).toEqual([2, 4, 2]);
  });

  test.each([
    ['wait', ['counts-lost', 'counts-lost', 2]],
    ['fresh', [2, 1, 2]],
  ])('with afterCrash: %s, it responds %j after a restart', (afterCrash, expected) => {
    const { rig, store, callAt } = stored({ afterCrash });
    callAt(500, 'admit');
    rig.restart(store);
    expect([500, 599, 600].map((at) => callAt(at, 'admit')).map((one) => one.remaining ?? one)).toEqual(expected);
  });

  test('removes only idle counts and expired counters, at its limit of keys and when the rest has doubled', () => {
    const { rig, store, callAt } = stored({ keys: 2 });
    const size = () => rig.state(store).counts.size + rig.state(store).totals.size;
    const sizes = [0, 0, 0, 100, 100, 100, 100, 200, 200].map(
      (at, i) => (callAt(at, i % 2 ? 'add' : 'admit', `${i}`), size()),
    );
    expect(sizes).toEqual([1, 2, 3, 4, 2, 3, 4, 1, 2]);
  });

  const nodes = repeat(2, (index) => ({ id: `s${index}`, index }));
  const central = (options) => () =>
    centralLimiter({ target: nodes[0], store: nodes[0], counting: scripted(), ...options });

  test.each([
    ['limitStore.afterCrash', () => stored({ nodes, afterCrash: 'wait' })],
    ['limitStore.policy', () => stored({ policy: {} })],
    ['centralLimiter.store', central({ store: [] })],
    ['centralLimiter.store', central({ store: nodes, counting: atomicIncrement(WINDOW) })],
    ['centralLimiter.counting', central({ counting: {} })],
    ['centralLimiter.onStoreFailure', central({ onStoreFailure: {} })],
  ])('an invalid %s is rejected', (field, create) => expect(rejectedField(create)).toBe(field));
});

describe('a replicated store', () => {
  /** The limit is ten requests, of which one returns every 10 s. */
  function replicated() {
    const rig = new Rig();
    const nodes = rig.world.refs('s', 3);
    for (const node of nodes)
      rig.node(node, limitStore({ policy: tokenBucket({ rate: 1, per: '10s', burst: 10 }), nodes }));
    const target = rig.stub('api').ref;
    const gates = repeat(2, (i) =>
      rig.node(`g${i}`, centralLimiter({ ...GATE, target, store: nodes, counting: scripted() })),
    );
    const left = (gate = 0, cost = 1) => ((one) => one.rateLimit?.remaining ?? one)(rig.call(gates[gate], 'get', cost));
    const admit = (node, epoch) => rig.start(nodes[node], 'admit', { key: '', cost: 1, epoch });
    /** A failed request makes the next node probe the primary. */
    const failOver = (node) => {
      rig.crash(nodes[node]);
      expect(left()).toBe('limiter-unavailable');
      rig.wait(1_000);
    };
    return { rig, nodes, gates, left, admit, failOver };
  }

  test('keeps its counts through failovers, and is unavailable without any node', () => {
    const { left, failOver } = replicated();
    expect([left(), left(0, 10)]).toEqual([9, 'rate-limited']);
    expect([0, 1, 2].map((node) => (failOver(node), left()))).toEqual([8, 7, 'limiter-unavailable']);
  });

  test('a primary that is silent for less than the failover time stays the primary', () => {
    const { rig, nodes, left, admit } = replicated();
    rig.inject(isolate, { node: nodes[0].id, for: '400ms' });
    expect(left()).toBe('limiter-unavailable');
    rig.wait(2_000);
    expect([left(), admit(0, 0).value.remaining]).toEqual([9, 8]);
  });

  test('a gateway remembers the new primary', () => {
    const { rig, gates, failOver } = replicated();
    failOver(0);
    expect(repeat(2, () => rig.time(gates[0], 'get', 1))).toEqual([50, 0]);
  });

  test('a restarted primary copies the counts of a peer, and redirects a gateway that has missed the failover', () => {
    const { rig, nodes, left, admit, failOver } = replicated();
    failOver(0);
    expect(left()).toBe(9);
    rig.restart(nodes[0]);
    expect([admit(0, 0).error, left(1)]).toMatchObject([{ code: 'not-primary', detail: 1 }, 8]);
  });

  test('a restarted node serves nothing until a peer has responded or all have timed out', () => {
    const { rig, nodes, left, admit } = replicated();
    left();
    rig.inject(isolate, { node: nodes[1].id, for: '5s' });
    rig.restart(nodes[0]);
    expect([499, 500].map((at) => (rig.until(at), admit(0, 0).value))).toMatchObject(['not-ready', { remaining: 8 }]);
  });

  test('a replica does not take over from a primary that responds', () => {
    const { rig, left, admit } = replicated();
    expect(admit(1, 7).error.code).toBe('not-ready');
    rig.wait(2_000);
    expect([admit(1, 7).error.code, left()]).toEqual(['not-ready', 9]);
  });

  test('a failover does not refill the bucket', () => {
    const { rig, left, failOver } = replicated();
    rig.wait(100_000);
    left(0, 5);
    failOver(0);
    expect(left()).toBe(4);
  });

  test('a replica ignores the admissions of a former primary', () => {
    const { rig, nodes, left, failOver } = replicated();
    failOver(0);
    left();
    rig.send(nodes[2], 'replicate', { key: '', cost: 5, epoch: 0, now: 0 });
    failOver(1);
    expect(left()).toBe(8);
  });

  test('a new primary continues in the time of the old one, whose clock was ahead', () => {
    const { rig, nodes, left, failOver } = replicated();
    rig.wait(1_000);
    rig.inject(clockStep, { node: nodes[0].id, by: '100s' });
    expect(left(0, 5)).toBe(5);
    failOver(0);
    expect([left(), (rig.wait(20_000), left())]).toEqual([4, 5]);
  });
});
