/** Lists of calls in YAML: repeated callees, parallel stages, asynchronous calls and network delays. */
import { describe, expect, test } from '@jest/globals';
import { designToTypeScript, scenarioOf } from '../../design/index.ts';
import { Routes } from '../../design/framework/routes.ts';
import { expandComponents } from '../../design/language/topology.ts';
import { ms, run } from '../../sim/index.ts';
import { counterOf, designOf, problemPaths, requestsBetween, runLines, successRate } from '../support/run-design.ts';

const waiting = (name, latency, fields = '') =>
  `${name}: { type: server, service time: 0ms, latency: ${latency}, ${fields} }`;

const lines = (api, others = [], users = '') => ({
  parts: [
    `users: { type: clients, rate: 20/s, calls: { api: { timeout: 5s } }, ${users} }`,
    `api: { type: server, service time: 0ms, ${api} }`,
    waiting('a', '10ms', 'endpoints: { slow: { latency: 100ms } }'),
    waiting('b', '20ms'),
    waiting('c', '40ms'),
    waiting('broken', '5ms', 'error rate: 100%'),
    ...others,
  ],
  network: '{ latency: 1us }',
});

/** The distinct latencies, in whole milliseconds. */
const latenciesOf = (result) =>
  [...new Set(requestsBetween(result).map((one) => Math.round((one.completedAt - one.invokedAt) / ms(1))))].toSorted(
    (a, b) => a - b,
  );

describe('stages', () => {
  test.each([
    ['[a, b, c]', [70]],
    ['[a, { b: { parallel: yes } }, c]', [60]],
    ['[a, b, { c: { parallel: yes } }]', [50]],
    ['[a, { b: { parallel: yes } }, { c: { parallel: yes } }]', [40]],
    ['{ a: {}, b: { parallel: yes }, c: {} }', [60]],
    ['[{ a: { times: 3, parallel: yes } }, b]', [30]],
    ['[{ a: { times: 3 } }, { b: { parallel: yes } }]', [40]],
    ['[a, { c: { share: 50% } }, { b: { parallel: yes } }]', [30, 50]],
    ['[a, { c: { async: yes } }, b]', [30]],
    ['[a, { c: { async: yes } }, { b: { parallel: yes } }]', [30]],
    ['[{ c: { async: yes } }]', [0]],
    ['[{ a: { endpoint: slow } }, b, a]', [130]],
    ['[{ a: { network delay: 7ms } }]', [17]],
  ])('calls: %s takes %j ms', (calls, expected) => {
    expect(latenciesOf(runLines(lines(`calls: ${calls}`)))).toEqual(expected);
  });

  test("an endpoint's first call does not join the calls of the whole server", () => {
    const api = 'calls: c, endpoints: { get: { calls: [{ b: { parallel: yes, times: 2 } }] } }';
    expect(latenciesOf(runLines(lines(api, [], 'endpoint: get')))).toEqual([60]);
  });

  test('a call joins the stage of a sharded store, whichever shard has the key', () => {
    const db = 'db: { type: kv store, shards: 3, cores: 50, service time: 15ms }';
    expect(latenciesOf(runLines(lines('calls: [a, db, { c: { parallel: yes } }]', [db])))).toEqual([50]);
  });

  test('a call that starts with a cache lookup still waits for the call before it', () => {
    const stores = ['memo: { type: cache, hit rate: 100% }', 'db: { type: kv store }'];
    const [fastest] = latenciesOf(runLines(lines('calls: [c, memo, { b: { parallel: yes } }, db]', stores)));
    expect(fastest).toBeGreaterThanOrEqual(60);
  });

  test('a failed call fails its stage, and later stages are not made', () => {
    const result = runLines(lines('calls: [a, { broken: { parallel: yes } }, { b: { async: yes } }, c]'));
    expect(successRate(result)).toBe(0);
    expect([counterOf(result, 'b', 'served'), counterOf(result, 'c', 'served')]).toEqual([0, 0]);
  });

  test('workers make their calls in stages', () => {
    const jobsDone = (calls) =>
      counterOf(
        runLines(
          lines(
            'calls: jobs',
            ['jobs: { type: queue }', `w: { type: workers, queue: jobs, calls: ${calls} }`],
            'reads: 0%',
          ),
        ),
        'b',
        'served',
      );
    const serial = jobsDone('[{ a: { endpoint: slow } }, { a: { endpoint: slow } }, b]');
    const staged = jobsDone('[{ a: { endpoint: slow } }, { a: { endpoint: slow, parallel: yes } }, b]');
    expect(staged / serial).toBeGreaterThan(1.6);
  });
});

describe('an asynchronous call', () => {
  test('is made, and its failure does not fail the request', () => {
    const result = runLines(lines('calls: [a, { broken: { async: yes } }]'));
    expect(successRate(result)).toBe(1);
    expect(counterOf(result, 'api', 'async-failed')).toBe(requestsBetween(result).length);
  });

  test('neither guarantees that a write arrives nor answers a read', () => {
    const stores = ['db: { type: kv store }', 'audit: { type: kv store }'];
    const components = expandComponents(designOf(lines('calls: [db, { audit: { async: yes } }]', stores)));
    const routes = new Routes(components);
    const users = components.get('users');
    expect(routes.requiredCallsOf(components.get('api')).map(({ to }) => to)).toEqual(['db']);
    expect(routes.readSourcesOf([users, ''])).toEqual(['db']);
  });
});

test('a network delay counts towards the timeout of each attempt', () => {
  const result = runLines(lines('calls: { a: { network delay: 25ms, timeout: 30ms, retries: 1, backoff: none } }'));
  expect([successRate(result), latenciesOf(result)]).toEqual([0, [60]]);
});

describe('a callee that is listed twice', () => {
  const twice = lines('calls: [{ a: { network delay: 1ms | 3ms } }, b, { a: { times: 2 } }]');
  const latenciesWith = (params) => latenciesOf(run(scenarioOf(designOf(twice)), { seed: '1', params }));

  test.each([
    [{}, 51],
    [{ 'api.a#1.network-delay': '3ms' }, 53],
    [{ 'api.a#2.endpoint': 'slow' }, 231],
    [{ 'api.a.endpoint': 'slow' }, 321],
    [{ 'api.calls': 'a,a' }, 31],
    [{ 'api.calls': 'a' }, 11],
  ])('takes the parameters %j', (params, latency) => {
    expect(latenciesWith(params)).toEqual([latency]);
  });

  test('has no third call', () => {
    expect(() => latenciesWith({ 'api.a#3.timeout': '1s' })).toThrow(/a#1, b, a#2/);
  });
});

test.each([
  ['calls: [a, { a: { endpoint: slwo } }]', 'components.api.calls.a#2.endpoint'],
  ['calls: [{ a: { paralel: yes } }]', 'components.api.calls.a.paralel'],
  ['calls: [{ a: { async: later } }]', 'components.api.calls.a.async'],
  ['calls: [{ a: { network delay: 5 } }]', 'components.api.calls.a.network delay'],
  ['calls: [{ a: , timeout: 1s }]', 'components.api.calls'],
  ['calls: [[a]]', 'components.api.calls'],
])('rejects %s', (api, path) => {
  expect(problemPaths(lines(api))).toEqual([path]);
});

test('the TypeScript conversion keeps the options', () => {
  const design = designOf(lines('calls: [a, { a: { parallel: yes, network delay: 2ms } }, { b: { async: yes } }]'));
  expect(designToTypeScript(design)).toMatch(/parallel: true,\s+networkDelay: '2ms'[^]*async: 'in-order'/);
});
