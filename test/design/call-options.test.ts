/** Fan-out, pools, budgets, hedges and fallbacks in YAML. */
import { describe, expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { ms } from '../../sim/index.ts';
import { counterOf, problemPaths, requestsBetween, runLines, successRate } from '../support/short-timers.ts';

const through = (calls, backends, { api = '', rate = '100/s', clients = '', ...rest } = {}) =>
  runLines({
    parts: [
      `users: { type: clients, rate: ${rate}, calls: { api: { timeout: 10s } }, ${clients} }`,
      `api: { type: server, service time: 0ms, calls: { ${calls} }, ${api} }`,
      ...backends,
    ],
    network: '{ latency: 1us }',
    ...rest,
  });

const latencies = (result) =>
  requestsBetween(result)
    .map(({ invokedAt, completedAt }) => completedAt - invokedAt)
    .toSorted((a, b) => a - b);
const waiting = (name, latency, fields = '') =>
  `${name}: { type: server, service time: 0ms, latency: ${latency}, ${fields} }`;
const perRequest = (result, node, counter = 'served') =>
  counterOf(result, node, counter) / counterOf(result, 'users', 'offered');

/** The Kolmogorov-Smirnov distance between sorted samples and a distribution, scaled so that 1.95 is the 0.1% critical value. */
const ksStatistic = (sorted, cdf) =>
  Math.sqrt(sorted.length) *
  Math.max(...sorted.map((x, i) => Math.max(cdf(x) - i / sorted.length, (i + 1) / sorted.length - cdf(x))));
const exponential = (mean) => (x) => 1 - Math.exp(-x / ms(mean));

describe('fan-out', () => {
  const parallel = { api: 'parallel: yes', rate: '400/s' };

  test('parallel repeats take the maximum of their latencies', () => {
    const result = through('a: { times: 8 }', [waiting('a', 'exponential 20ms')], parallel);
    expect(ksStatistic(latencies(result), (x) => exponential(20)(x) ** 8)).toBeLessThan(1.95);
    expect(ksStatistic(latencies(result), (x) => exponential(20)(x) ** 6)).toBeGreaterThan(1.95);
  });

  test('so do parallel calls to different callees, of which one is made for a share of the requests', () => {
    const result = through(
      'a: , b: { share: 30% }',
      [waiting('a', 'exponential 10ms'), waiting('b', 'exponential 40ms')],
      parallel,
    );
    expect(ksStatistic(latencies(result), (x) => exponential(10)(x) * (0.7 + 0.3 * exponential(40)(x)))).toBeLessThan(
      1.95,
    );
  });

  test('sequential repeats add up, and are made all or not at all', () => {
    const result = through('a: { times: 3, share: 50% }', [waiting('a', '10ms')]);
    expect(new Set(latencies(result).map((one) => Math.round(one / ms(1))))).toEqual(new Set([0, 30]));
  });

  test.each(['', 'parallel: yes'])('every callee gets its requests spread over its instances (%s)', (api) => {
    const result = through('a: , b: ', [waiting('a', '1ms', 'instances: 2'), waiting('b', '1ms', 'instances: 2')], {
      api,
      rate: '10/s',
    });
    for (const node of ['a.1', 'a.2', 'b.1', 'b.2']) expect(perRequest(result, node)).toBeCloseTo(0.5, 1);
  });

  test('a call selects the endpoint of its callee', () => {
    const result = through('a: { endpoint: slow }', [waiting('a', '1ms', 'endpoints: { slow: { latency: 70ms } }')]);
    expect(latencies(result)[0]).toBeGreaterThan(ms(70));
  });
});

describe('pools and bulkheads', () => {
  const callee = [waiting('a', '100ms')];

  test('a pool of 5 passes 50 calls of 100ms per second, and the others wait until the pool timeout', () => {
    const result = through('a: { pool: 5, pool timeout: 200ms }', callee, { seconds: 8 });
    expect(successRate(result, 2) * 2).toBeCloseTo(1, 0.7);
    expect(latencies(result).at(-1)).toBeLessThan(ms(301));
    expect(latencies(result)[0]).toBeGreaterThan(ms(100));
  });

  test('a full bulkhead fails at once', () => {
    const result = through('a: { bulkhead: 5 }', callee);
    expect(new Set(latencies(result).map((one) => Math.round(one / ms(1))))).toEqual(new Set([0, 100]));
  });

  test('endpoints share a pool, and a call that holds a connection blocks the others', () => {
    const slowest = (option) => {
      const api = `endpoints: { fast: { calls: db }, slow: { calls: { a: { ${option} }, db: } } }`;
      const result = through('db: { pool: 2 }', [...callee, waiting('db', '1ms')], {
        api,
        clients: 'endpoints: [fast, slow]',
      });
      return latencies(result).at(-1);
    };
    expect(slowest('')).toBeLessThan(ms(110));
    expect(slowest('holding: db')).toBeGreaterThan(ms(1_000));
  });
});

describe('a failing callee', () => {
  const failing = [waiting('a', '1ms', 'error rate: 100%'), waiting('b', '1ms')];

  test('gets every retry without a budget, and the budget plus the reserve with one', () => {
    expect(perRequest(through('a: { retries: 3 }', failing), 'a', 'failed')).toBe(4);
    const result = through('a: { retries: 3, retry budget: 20% }', failing);
    const requests = counterOf(result, 'users', 'offered');
    expect(Math.abs(counterOf(result, 'a', 'failed') - (1.2 * requests + 10))).toBeLessThan(2);
  });

  test.each([
    ['yes', 100],
    ['{ window: 20 }', 20],
  ])('gets no more calls once `circuit breaker: %s` has seen %d fail', (breaker, calls) => {
    const failed = counterOf(through(`a: { circuit breaker: ${breaker} }`, failing), 'a', 'failed');
    expect(failed - calls).toBeGreaterThanOrEqual(0);
    expect(failed - calls).toBeLessThan(3);
  });

  test('is replaced by its fallback, which is called only then', () => {
    const result = through('a: { fallback: b }', failing);
    expect([successRate(result), perRequest(result, 'b')]).toEqual([1, 1]);
    expect(perRequest(through('b: { fallback: a }, a: { timeout: 5ms }', failing), 'a', 'failed')).toBe(0);
    expect(successRate(through('a: { fallback: empty }', failing))).toBe(1);
  });

  test('`fallback: stale` answers reads, and never acknowledges a write', () => {
    const result = through('db: { fallback: stale }', ['db: { type: kv store }'], {
      clients: 'keys: 3, reads: 50%',
      faults: ['crash: db, at: 3s'],
    });
    const outcomes = (f) =>
      new Set(
        requestsBetween(result, 3.1)
          .filter((one) => one.f === f)
          .map(({ outcome }) => outcome === 'ok'),
      );
    expect([outcomes('read'), outcomes('write')]).toEqual([new Set([true]), new Set([false])]);
  });
});

test.each(['hedge: 20ms', 'hedge: 20ms, cancellation: yes'])('%s hides one slow instance of twenty', (option) => {
  const slowest = (options) =>
    latencies(
      through(`a: { ${options} }`, [waiting('a', '5ms', 'instances: 20')], { faults: ['slow: a.1, by: 100x, at: 0s'] }),
    ).at(-1);
  expect(slowest('')).toBeGreaterThan(ms(500));
  expect(slowest(option)).toBeLessThan(ms(26));
});

test('a timeout on the call of a load balancer applies', () => {
  const parts = [
    'users: { type: clients, rate: 10/s, calls: { lb: { timeout: 5s } } }',
    'lb: { type: lb, calls: { a: { timeout: 2s } } }',
    waiting('a', '1500ms'),
  ];
  expect(successRate(runLines({ parts }), 0, 3)).toBe(1);
});

test.each([
  ['a: { fallback: nobody }', 'api.calls.a.fallback'],
  ['a: { fallback: a }', 'api.calls.a.fallback'],
  ['a: { fallback: front }', 'api.calls.front'],
  ['a: { holding: b }', 'api.calls.a.holding'],
  ['a: { holding: b }, b: ', 'api.calls.a.holding'],
  ['a: { pool timeout: 1s }', 'api.calls.a.pool timeout'],
  ['a: { endpoint: search }', 'api.calls.a.endpoint'],
  ['b: { times: 1000 }', 'api.calls.b.times'],
])('%s is rejected at %s', (calls, path) => {
  const parts = [
    `api: { type: server, calls: { ${calls} } }`,
    'a: { type: server }',
    'b: { type: server, calls: { a: { times: 20 } } }',
    'front: { type: server, calls: api }',
  ];
  expect(problemPaths({ parts })).toEqual([`components.${path}`]);
});

test('a caller that cannot apply an option rejects it', () => {
  expect(problemPaths({ parts: ['lb: { type: lb, calls: { a: { hedge: 5ms } } }', 'a: { type: server }'] })).toEqual([
    'components.lb.calls.a.hedge',
  ]);
});

test.each([
  ['retries: 2', 'call option'],
  ['calls: { a: { max queue: 2 } }', 'server;'],
])('the error for a misplaced %s says where it belongs', (fields, place) => {
  const { problems } = parseDesign(
    `question: x\ncomponents: { api: { type: server, ${fields} }, a: { type: server } }`,
    'x',
  );
  expect(problems.map(({ message }) => message)).toEqual([expect.stringContaining(place)]);
});

describe('routing', () => {
  const callers = {
    clients: (call) => [`users: { type: clients, rate: 200/s, calls: ${call} }`],
    server: (call) => [
      'users: { type: clients, rate: 200/s, calls: api }',
      `api: { type: server, service time: 0ms, calls: ${call} }`,
    ],
    workers: (call) => [
      'users: { type: clients, rate: 200/s, reads: 0%, calls: jobs }',
      'jobs: { type: queue }',
      `worker: { type: workers, queue: jobs, concurrency: 20, service time: 0ms, calls: ${call} }`,
    ],
  };

  test.each(Object.keys(callers))('only random calls from %s load the instances unevenly @slow', (type) => {
    const spread = (options) => {
      const parts = [...callers[type](`{ a: { ${options} } }`), 'a: { type: server, instances: 4, service time: 1ms }'];
      const served = runLines({ parts })
        .metrics.counters.filter(({ scope, name }) => name === 'served' && /^a\b/.test(scope))
        .map(({ value }) => value);
      expect(served).toHaveLength(4);
      return Math.max(...served) - Math.min(...served);
    };
    expect(spread('')).toBeLessThanOrEqual(1);
    expect(spread('routing: round robin')).toBeLessThanOrEqual(1);
    expect(spread('routing: random')).toBeGreaterThan(4);
  });

  test.each([
    'type: sql database, replicas: 2',
    'type: kv store, shards: 2',
    'type: cache',
    'type: server, instances: 2, sessions: in memory',
  ])('is rejected for a callee with %s', (fields) => {
    const parts = ['api: { type: server, calls: { a: { routing: random } } }', `a: { ${fields} }`];
    expect(problemPaths({ parts })).toEqual(['components.api.calls.a.routing']);
  });
});
