/** The fields that bound, order and shed a server's queue, against queueing theory and small overloads. */
import { describe, expect, test } from '@jest/globals';
import { ms, s } from '../../sim/index.ts';
import { mmck } from '../models/closed-forms.ts';
import { counterOf, problemPaths, requestsBetween, runLines, successRate } from '../support/short-timers.ts';

const latencies = (requests) =>
  requests.filter(({ outcome }) => outcome === 'ok').map(({ invokedAt, completedAt }) => completedAt - invokedAt);
const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

const single = (server, { rate = '100/s', call = '', seconds = 8, faults = [] } = {}) =>
  runLines({
    parts: [`users: { type: clients, rate: ${rate}, calls: { api: { ${call} } } }`, `api: { type: server, ${server} }`],
    network: '{ latency: 1us }',
    seconds,
    faults,
  });

describe('a bounded queue agrees with M/M/c/K', () => {
  // The second row uses the thread pool's queue, and the third a discipline that does not change the number waiting.
  test.each([
    [2, 3, 0.9, 'max queue: 3'],
    [3, 4, 1.5, 'max queue: 4, threads: 3'],
    [1, 5, 1.2, 'max queue: 5, queue discipline: lifo, queue timeout: none'],
    [4, 0, 1, 'max queue: 0'],
    [2, 2, 1, 'max concurrency: 4'],
  ])('%d cores and %d places at load %d with %s @slow', (cores, places, load, fields) => {
    const rate = 100 * cores * load;
    const result = single(`cores: ${cores}, service time: exponential 10ms, ${fields}`, {
      rate: `${rate}/s`,
      call: 'timeout: 1m',
      seconds: 2 + Math.round(12_000 / rate),
    });
    const theory = mmck(cores, load, cores + places);
    expect(Math.abs(1 - successRate(result) - theory.loss)).toBeLessThan(0.02);
    expect(mean(latencies(requestsBetween(result))) / (ms(10) * theory.sojourn)).toBeCloseTo(1, 1);
  });
});

describe('under twice the capacity, with a 300ms timeout', () => {
  const goodput = (server, call = '') =>
    2 * successRate(single(`service time: 10ms, ${server}`, { rate: '200/s', call: `timeout: 300ms, ${call}` }), 4);

  test('an unbounded FIFO queue serves only requests that have timed out', () => {
    expect(goodput('')).toBe(0);
  });

  test.each([
    'max queue: 10',
    'queue timeout: 100ms',
    'queue discipline: lifo',
    'queue discipline: adaptive lifo',
    'queue discipline: codel',
    'load shedding: 10',
    'load shedding: yes',
    'max concurrency: 10',
    'max queue: 10, startup time: 1s',
  ])('%s keeps the goodput at the capacity', (fields) => {
    expect(goodput(fields)).toBeGreaterThan(0.85);
  });

  test('so does deadline propagation', () => {
    expect(goodput('', 'deadline propagation: yes')).toBeGreaterThan(0.85);
  });
});

test('an adaptive limit keeps the queue far shorter than the overload would make it', () => {
  const result = single('service time: 10ms, max concurrency: adaptive', { rate: '200/s', call: 'timeout: 1m' });
  expect(Math.max(...latencies(requestsBetween(result)))).toBeLessThan(s(2.1));
  expect(successRate(result, 4, 6)).toBeLessThan(0.7);
});

test.each(['load shedding: 10', 'queue discipline: priority'])('%s serves critical requests first', (fields) => {
  const clients = (name, rate) => `${name}: { type: clients, rate: ${rate}, priority: ${name}, calls: api }`;
  const result = runLines({
    parts: [
      clients('critical', '30/s'),
      clients('low', '170/s'),
      `api: { type: server, service time: 10ms, ${fields} }`,
    ],
  });
  const served = (name) => counterOf(result, name, 'ok') / counterOf(result, name, 'offered');
  expect(served('critical')).toBeGreaterThan(0.98);
  expect(served('low')).toBeLessThan(0.55);
});

test('latency uses no core but holds a thread, and a slow fault multiplies it', () => {
  const result = single('service time: 0ms, latency: 100ms', { faults: ['slow: api, by: 3x, at: 4s'] });
  expect(mean(latencies(requestsBetween(result, 0, 3.9)))).toBeCloseTo(ms(100), -2);
  expect(mean(latencies(requestsBetween(result, 4.1)))).toBeCloseTo(ms(300), -2);
  expect(successRate(single('latency: 100ms, threads: 5, max queue: 0'))).toBeCloseTo(1 - mmck(5, 2.02, 5).loss, 1);
});

test('cancellation frees the core at the deadline, also in the servers further down', () => {
  const busy = (option) => {
    const { metrics } = runLines({
      parts: [
        `users: { type: clients, rate: 5/s, calls: { front: { timeout: 50ms, ${option} } } }`,
        'front: { type: server, calls: back }',
        'back: { type: server, cores: 8, service time: 500ms }',
      ],
    });
    return metrics.gauges.find(({ scope, name }) => scope === 'back' && name === 'cpu.busy').mean;
  };
  expect(busy('cancellation: yes') / busy('deadline propagation: yes')).toBeCloseTo(0.1, 1);
});

test('an instance that runs out of memory is killed, and serves again after the backoff and its start-up', () => {
  const fields =
    'service time: 5ms, memory: 100Mi, memory per request: 5Mi, restart backoff: 2s, first restart: after backoff, startup time: 1s';
  const faults = ['slow: api, by: 100x, at: 2s, for: 500ms'];
  const result = single(fields, { faults });
  expect(counterOf(result, 'api', 'out-of-memory')).toBe(1);
  expect([successRate(result, 2.5, 5.1), successRate(result, 5.6)]).toEqual([0, 1]);
  expect(counterOf(single(`${fields}, max concurrency: 20`, { faults }), 'api', 'out-of-memory')).toBe(0);
});

test('each endpoint has its own cost, error rate and calls', () => {
  const result = runLines({
    parts: [
      'a: { type: clients, rate: 40/s, endpoint: cheap, calls: api }',
      'b: { type: clients, rate: 40/s, endpoint: costly, reads: 50%, calls: api }',
      'c: { type: clients, rate: 40/s, endpoint: broken, calls: api }',
      'api: { type: server, cores: 8, calls: { auth: , db: { timeout: 2s } }, endpoints: { cheap: , costly: { service time: 50ms, calls: db }, broken: { error rate: 100% } } }',
      'auth: { type: server }',
      'db: { type: kv store }',
    ],
    promises: ['writes: never lost', 'reads: never stale'],
  });
  const of = (name) => requestsBetween(result).filter(({ client }) => client.split('/')[0] === name);
  expect(mean(latencies(of('a')))).toBeLessThan(ms(5));
  expect(mean(latencies(of('b')))).toBeGreaterThan(ms(50));
  expect(latencies(of('c'))).toEqual([]);
  expect(counterOf(result, 'auth', 'served')).toBe(of('a').length + of('b').length);
  expect(result.verdicts.map(({ status }) => status)).toEqual(['held', 'held']);
});

test.each([
  ['memory per request: 1Mi', 'memory per request'],
  ['memory: 1Mi, memory per request: 2Mi', 'memory per request'],
  ['autoscale: { min: 4, max: 2 }', 'autoscale.max'],
  ['autoscale: { min: 4 }', 'autoscale'],
  ['autoscale: { max: 4, cpu: 70 }', 'autoscale.cpu'],
  ['autoscale: { max: 4 }, sessions: in memory', 'sessions'],
  ['readiness probe: { through: db }', 'readiness probe.through'],
  ['liveness probe: { timout: 1s }', 'liveness probe.timout'],
  ['endpoints: { a: { calls: nobody } }', 'endpoints.a.calls.nobody'],
  ['endpoints: { a: { latency: 5 } }', 'endpoints.a.latency'],
])('%s is rejected at %s', (fields, path) => {
  expect(problemPaths({ parts: [`api: { type: server, ${fields} }`] })).toEqual([`components.api.${path}`]);
});
