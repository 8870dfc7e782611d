/** The handling of requests by a limiter with local counts. */
import { describe, expect, test } from '@jest/globals';
import {
  adjustableLimiter,
  centralLimiter,
  fixedWindow,
  leakingBucket,
  limiter,
  parseLimitRules,
  requestKey,
  respectRetryAfter,
  ruleLimiter,
  scripted,
  slidingWindowCounter,
  slidingWindowLog,
  tokenBucket,
} from '../../../models/index.ts';
import { clockStep, fixedBackoff, ms, NEVER, reject, s } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';

/** The default limit is one request in each window of 100 ms. */
function limiting(configure = {}, create = limiter) {
  const rig = new Rig();
  const [a, b] = [...'ab'].map((id) => rig.stub(id));
  const options = typeof configure === 'function' ? configure(a.ref, b.ref) : configure;
  const policy = create === limiter && { policy: fixedWindow({ limit: 1, window: '100ms' }) };
  const gate = rig.node('gate', create({ target: a.ref, ...policy, ...options }));
  const start = (payload) => rig.start(gate, 'get', payload);
  const admitsAt = (at, payload) => (rig.until(at), rig.finish(start(payload)).error === undefined);
  const admitted = (count, payload) => repeat(count, () => start(payload)).filter(({ error }) => !error).length;
  return {
    rig,
    a,
    b,
    gate,
    start,
    admitsAt,
    admitted,
    capacity: () => (rig.wait(0), rig.gauge(gate, 'rate limit.size')),
  };
}

const WIDE = { policy: tokenBucket({ rate: 100 }) };

describe('forwarding', () => {
  test('health checks are not counted, and every call has the timeout', () => {
    const { rig, a, gate } = limiting({ timeout: '20ms' });
    a.delay = 500;
    expect(['health', 'health', 'get'].map((message) => rig.time(gate, message))).toEqual([20, 20, 20]);
  });

  test.each([
    ['rotate', ['a', 'b', 'a'], ['b', 'failed', 'b']],
    ['failover', ['a', 'a', 'a'], ['failed', 'b', 'b']],
  ])('%s sends to %j, and after a crash of the first to %j', (routing, before, after) => {
    const { rig, a, start } = limiting((...target) => ({ ...WIDE, target, routing }));
    const three = () =>
      repeat(3, () => rig.finish(start({ op: 'read' }))).map(({ value, error }) => (error ? 'failed' : value.by));
    expect(three()).toEqual(before);
    rig.crash(a.ref);
    expect(three()).toEqual(after);
  });

  test.each([[null], [[1]], ['text'], [undefined]])('the response %j gets no headers', (response) => {
    const { a, start } = limiting({ headers: true });
    a.respond = () => response;
    expect(start().value).toEqual(response);
  });

  test.each([0, 1.5])('a cost of %d is an error', (cost) => {
    expect(() => limiting({ costOf: () => cost }).start()).toThrow('limiter.costOf');
  });

  test.each([
    ['limiter.target', { target: [] }],
    ['limiter.target', (a) => ({ target: [a, undefined] })],
    ['limiter.policy', { policy: {} }],
  ])('an invalid %s is rejected', (field, options) => expect(rejectedField(() => limiting(options))).toBe(field));
});

describe('the queue', () => {
  const ends = (results) => results.map(({ at, error }) => (error ? `rejected at ${at}` : at));

  test('is FIFO, so a cheap request does not pass an expensive one', () => {
    const { rig, start } = limiting({
      policy: fixedWindow({ limit: 3, window: '100ms' }),
      costOf: (_, cost) => cost,
      enqueue: { capacity: 2 },
    });
    const results = [2, 3, 1, 1].map(start);
    rig.wait(500);
    expect(ends(results)).toEqual([0, 100, 200, 'rejected at 0']);
    expect(results[3].error.detail).toEqual({ limit: 3, remaining: 1, resetAfter: ms(100), retryAfter: ms(100) });
  });

  test.each([
    ['200ms', [1_000, 1_100, 1_200, 'rejected at 1200']],
    ['150ms', [1_000, 1_100, 'rejected at 1100', 'rejected at 1100']],
  ])('with a longest wait of %s, four requests end at %j', (maxWait, expected) => {
    const { rig, start } = limiting({ enqueue: { capacity: 9, maxWait } });
    rig.wait(1_000);
    const results = repeat(4, () => start());
    rig.wait(500);
    expect(ends(results)).toEqual(expected);
    expect(results[3].error.code).toBe('rate-limited');
  });

  test('a request whose turn does not come in time is rejected with the refusal of the first', () => {
    const rig = new Rig();
    const refusal = { admitted: false, limit: 3, remaining: 0, retryAfter: ms(90), resetAfter: ms(90), delay: 0 };
    const store = rig.stub('store', () => ({ ...refusal }));
    const options = { target: store.ref, store: store.ref, counting: scripted(), storeTimeout: '1s' };
    const gate = rig.node('gate', centralLimiter({ ...options, enqueue: { capacity: 2, maxWait: '100ms' } }));
    rig.wait(500);
    const [, second] = repeat(2, () => rig.start(gate, 'get'));
    store.delay = 500;
    expect(rig.finish(second)).toMatchObject({
      at: 600,
      error: { code: 'rate-limited', detail: { limit: 3, retryAfter: ms(90) } },
    });
  });

  test('a full queue reports the latest rejection of its first request', () => {
    const { rig, start } = limiting({
      policy: tokenBucket({ rate: 1, per: '100ms', burst: 2 }),
      costOf: (_, cost) => cost,
      enqueue: { capacity: 2 },
    });
    [2, 1, 2].forEach(start);
    rig.wait(100);
    start(1);
    expect(start(1).error.detail.retryAfter).toBe(ms(200));
  });
});

describe('a soft limit', () => {
  test('tolerates excess for its grace period, and again after as long without excess', () => {
    const { admitsAt } = limiting({ policy: fixedWindow({ limit: 1, window: '10s' }), soft: '100ms' });
    expect([0, 10, 109, 110, 209, 309].map((at) => admitsAt(at))).toEqual([true, true, true, false, false, true]);
  });

  test('forgets the expired grace periods when it has ten thousand', () => {
    const { rig, gate, admitsAt } = limiting({ keyOf: requestKey(), soft: '100ms' });
    rig.wait(100);
    const { excesses } = rig.state(gate);
    repeat(9_999, (i) => excesses.set(`old ${i}`, { since: 0, last: i < 5 ? 1 : 0 }));
    const sizeAfter = (key) => (repeat(2, () => admitsAt(100, { key })), excesses.size);
    expect([...'ab'].map(sizeAfter)).toEqual([10_000, 7]);
  });

  test('reports the limit in the headers of a tolerated request', () => {
    const { start } = limiting({ soft: true, headers: true });
    expect(repeat(2, () => start().value.rateLimit)[1]).toEqual({ limit: 1, remaining: 0, resetAfter: ms(100) });
  });
});

describe('the counts', () => {
  test.each([
    ['wait', [false, false, true]],
    ['fresh', [true, false, true]],
  ])('with afterCrash: %s, requests at a restart, 99 and 100 ms later are admitted: %j', (afterCrash, expected) => {
    const { rig, gate, admitsAt } = limiting({ afterCrash });
    admitsAt(500);
    rig.restart(gate);
    expect([500, 599, 600].map((at) => admitsAt(at))).toEqual(expected);
    expect(rig.state(gate).admitted).toBe(expected.filter(Boolean).length);
  });

  test.each([
    ['monotonic', '1s', [false, false, true]],
    ['wall', '1s', [true, false, true]],
    ['wall', '-1s', [false, false, true]],
  ])(
    'on the %s clock, after a jump of %s, requests at once, 99 and 100 ms later are admitted: %j',
    (clock, by, expected) => {
      const { rig, admitsAt } = limiting({ clock, policy: tokenBucket({ rate: 1, per: '100ms' }) });
      admitsAt(5_000);
      rig.inject(clockStep, { node: 'gate', by });
      expect([5_000, 5_099, 5_100].map((at) => admitsAt(at))).toEqual(expected);
    },
  );

  test('idle ones are removed at the limit of keys, and then when the rest has doubled', () => {
    const { rig, gate, admitsAt } = limiting({ keyOf: requestKey(), keys: 3 });
    const sizes = [0, 100, 200, 300, 300, 300, 300, 400, 400, 400].map(
      (at, i) => (admitsAt(at, { key: `${i}` }), rig.state(gate).counts.size),
    );
    expect(sizes).toEqual([1, 2, 3, 1, 2, 3, 4, 5, 6, 3]);
  });

  test.each(
    [
      [tokenBucket({ rate: 5, per: '100ms', burst: 10 }), 200],
      [leakingBucket({ rate: 5, per: '100ms', queue: 9 }), 200],
      [fixedWindow({ limit: 5, window: '100ms' }), 100],
      [slidingWindowLog({ limit: 5, window: '100ms' }), 100],
      [slidingWindowCounter({ limit: 5, window: '100ms' }), 200],
    ].map((row) => [row[0].name, ...row]),
  )('%s states its rate and its memory, and when its whole limit is free', (_, policy, memory) => {
    expect([limiting({ policy }).capacity(), policy.memory]).toEqual([50, ms(memory)]);
    expect(
      [{ keyOf: requestKey() }, { costOf: () => 1 }].map((options) => limiting({ policy, ...options }).capacity()),
    ).toEqual([undefined, undefined]);
    const count = policy.init(s(1));
    policy.admit(count, s(1), 1);
    const { retryAfter } = policy.admit(count, s(1), policy.limit);
    const admitsAfter = (time) => policy.admit(structuredClone(count), s(1) + time, policy.limit).admitted;
    expect([retryAfter <= policy.memory, admitsAfter(retryAfter - 1), admitsAfter(retryAfter)]).toEqual([
      true,
      false,
      true,
    ]);
  });

  test('a sliding window counter has the remaining requests that it then admits', () => {
    const policy = slidingWindowCounter({ limit: 10, window: 100 });
    const count = policy.init(0);
    policy.admit(count, 0, 10);
    expect(policy.admit(count, 145, 1).remaining).toBe(3);
  });

  test.each([
    ['tokenBucket.burst', () => tokenBucket({ rate: 2, burst: 2 ** 40 })],
    ['leakingBucket.queue', () => leakingBucket({ rate: 2, queue: 2 ** 40 })],
    [undefined, () => tokenBucket({ rate: 1e6, per: '24h' })],
    [undefined, () => leakingBucket({ rate: 1e6, per: '24h' })],
    ['fixedWindow.limit', () => fixedWindow({ limit: NEVER })],
  ])('a huge limit is rejected at %s', (field, create) => expect(rejectedField(create)).toBe(field));
});

describe('several rules', () => {
  const rule = (key, unit, requests) =>
    `{ key: ${key}, rate_limit: { unit: ${unit}, requests_per_unit: ${requests} } }`;
  const rules = parseLimitRules(
    `{ domain: d, descriptors: [${[rule('s', 'second', 2), rule('m', 'minute', 3), rule('z', 'second', 0)]}] }`,
  );
  const descriptorsOf = (_, keys) => [...keys].map((key) => [{ key, value: 'v' }]);
  const ruled = (options) => limiting({ rules, descriptorsOf, headers: true, ...options }, ruleLimiter);

  test.each(['sm', 'ms'])('in the order %s, report the fewest remaining requests and the longest wait', (keys) => {
    const { start } = ruled();
    start('m');
    start('m');
    expect(start(keys).value.rateLimit).toMatchObject({ limit: 3, remaining: 0 });
    start('s');
    expect(start(keys).error.detail).toMatchObject({ limit: 3, retryAfter: s(60) });
  });

  test('delay a request as long as the slowest', () => {
    const { rig, gate } = ruled({ policyOf: ({ requests, per }) => leakingBucket({ rate: requests, per }) });
    expect(repeat(2, () => rig.time(gate, 'get', 'ms'))).toEqual([0, 20_000]);
  });

  test('a limit of 0 never admits, and a request without a limit has no headers', () => {
    const { start } = ruled();
    expect([start('z').error.detail, start('x').value]).toEqual([
      { limit: 0, remaining: 0, resetAfter: 0, retryAfter: NEVER },
      { by: 'a' },
    ]);
  });

  test.each([
    ['{ requests_per_unit: 1 }', 'rate_limit'],
    ['{ unlimited: true, unit: second }', 'rate_limit'],
    ['{ unlimited: true, requests_per_unit: 1 }', 'rate_limit'],
  ])('the nested limit %s is rejected', (limit, field) => {
    const text = `{ domain: d, descriptors: [{ key: a, descriptors: [{ key: b, rate_limit: ${limit} }] }] }`;
    expect(rejectedField(() => parseLimitRules(text))).toBe(`rules.descriptors[0].descriptors[0].${field}`);
  });

  test('a poll that fails, times out or returns no string keeps the rules, and polling continues', () => {
    const { rig, b, gate } = limiting(
      (_, from) => ({ rules, descriptorsOf, updates: { from, every: '100ms' } }),
      ruleLimiter,
    );
    const pollsWith = (trouble) => (Object.assign(b, trouble), rig.wait(400), b.calls.splice(0).length);
    expect([{}, { failure: 'down' }, { delay: 5_000 }].map(pollsWith)).toEqual([4, 4, 2]);
    expect(rig.counts(gate, 'changes', 'unreadable')).toEqual([0, 0]);
  });
});

describe('an adjustable limiter', () => {
  function adjustable(options) {
    const setting = limiting({ limit: { rate: 4, per: '2s' }, ...options }, adjustableLimiter);
    return { ...setting, set: (limit) => setting.rig.call(setting.gate, 'setLimit', limit) };
  }

  test.each([
    [1, 10, 3],
    [1, 2, 2],
    [4, 10, 0],
  ])('after %i of 4 tokens are used, a new rate of %i leaves %i', (used, rate, left) => {
    const { rig, set, admitted } = adjustable();
    expect(admitted(used)).toBe(used);
    set({ rate });
    expect([admitted(20), (rig.wait(500), admitted(20))]).toEqual([left, rate / 2]);
  });

  test('a rate of 0 rejects everything, saves no tokens, and survives a restart', () => {
    const { rig, gate, set, start, admitted, capacity } = adjustable();
    const state = () => [capacity(), rig.gauge(gate, 'limit'), admitted(9)];
    rig.restart(gate);
    expect(state()).toEqual([2, 2, 4]);
    set({ rate: 0 });
    rig.restart(gate);
    rig.wait(5_000);
    expect([state(), start().error.detail.limit]).toEqual([[0, 0, 0], 0]);
    set({ rate: 6 });
    expect([state(), rig.world.named('gate').actor.spec.role]).toEqual([[6, 6, 0], 'limiter']);
  });

  test('with costs, its limit is no bound on requests', () => {
    const { admitted, capacity } = adjustable({ costOf: () => 2 });
    expect([admitted(9), capacity()]).toEqual([2, undefined]);
  });
});

test('only the Retry-After of a rate limiter is respected', () => {
  const { told } = respectRetryAfter(fixedBackoff({ attempts: 2, base: 1 }));
  const errors = [
    reject('rate-limited', '', { retryAfter: 5 }),
    reject('rate-limited'),
    reject('full', '', { retryAfter: 5 }),
  ];
  expect([errors.map(told), rejectedField(() => respectRetryAfter({}))]).toEqual([[5, 0, 0], 'respectRetryAfter']);
});
