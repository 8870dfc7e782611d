/** Start-up, autoscaling, probes, draining and rollouts of YAML servers. */
import { describe, expect, test } from '@jest/globals';
import { machinesOf } from '../../design/index.ts';
import { ms } from '../../sim/index.ts';
import { runDesign, counterOf, designOf, requestsBetween, runLines, successRate } from '../support/short-timers.ts';

const FRONTS = {
  directly: ['users: { type: clients, rate: RATE, calls: api }'],
  'through a load balancer': [
    'users: { type: clients, rate: RATE, calls: lb }',
    'lb: { type: lb, retries: 0, calls: api }',
  ],
  'through a server': ['users: { type: clients, rate: RATE, calls: web }', 'web: { type: server, calls: api }'],
};

const service = (fields, { front = 'directly', rate = '40/s', others = [], ...rest } = {}) =>
  runLines({
    parts: [...FRONTS[front].map((line) => line.replace('RATE', rate)), `api: { type: server, ${fields} }`, ...others],
    ...rest,
  });

const gauge = ({ metrics }, name) => metrics.gauges.find((one) => one.scope === 'api.controller' && one.name === name);
const meanLatency = (requests) =>
  requests.reduce((sum, one) => sum + one.completedAt - one.invokedAt, 0) / requests.length;

test('a restarted instance serves nothing during its start-up, and is slow while it warms up', () => {
  const result = service('cores: 8, service time: 10ms, startup time: 2s, warm up: 5x for 4s', {
    faults: ['restart: api, at: 2s'],
    seconds: 11,
  });
  expect([successRate(result, 0, 1.9), successRate(result, 2, 4), successRate(result, 4.2)]).toEqual([1, 0, 1]);
  expect(meanLatency(requestsBetween(result, 5.6, 6.6)) / ms(30)).toBeCloseTo(1, 0.7);
  expect(meanLatency(requestsBetween(result, 8.2))).toBeLessThan(ms(11));
});

describe('autoscaling', () => {
  const scaled = (fields, { instances = 1, ...options }) =>
    service(`instances: ${instances}, service time: 50ms, drain: 2s, autoscale: { max: 10, every: 5s, ${fields} }`, {
      seconds: 40,
      ...options,
    });

  test.each(Object.keys(FRONTS))('settles at load ÷ target, and callers use the new instances %s', (front) => {
    // 44 requests of 50ms per second need 2.2 cores, which is 4.4 instances at 50%.
    const result = scaled('min: 2, cpu: 50%', { front, rate: '44/s' });
    expect([4, 5]).toContain(gauge(result, 'instances').value);
    expect(successRate(result, 20)).toBe(1);
    expect(counterOf(result, 'api.4', 'served')).toBeGreaterThan(150);
    expect(counterOf(result, 'api.10', 'served')).toBe(0);
  });

  test('scales in only after the stabilisation window, and without failures if instances drain', () => {
    const options = { rate: '[60/s, 4/s from 10s]', instances: 4 };
    expect(gauge(scaled('cpu: 80%', options), 'instances').value).toBe(4);
    const result = scaled('cpu: 80%, stabilisation window: 5s', options);
    expect([gauge(result, 'instances').value, successRate(result, 11)]).toEqual([1, 1]);
  });

  test('follows concurrency where the CPU is idle', () => {
    const result = service('latency: 500ms, autoscale: { max: 10, concurrency: 5, every: 10s }', { seconds: 25 });
    expect([4, 5]).toContain(gauge(result, 'instances').value);
  });

  test('a controller that is down or cut off changes nothing', () => {
    for (const fault of ['crash: api.controller', 'isolate: api.controller'])
      expect(
        successRate(
          service('instances: 2, readiness probe: 1s, liveness probe: 1s, autoscale: { max: 4 }', {
            faults: [`${fault}, at: 2s, for: 6s`],
            seconds: 14,
          }),
        ),
      ).toBe(1);
  });

  test('spares and the controller cost nothing', () => {
    const design = designOf({ parts: ['api: { type: server, autoscale: { min: 2, max: 9 } }'] });
    expect(machinesOf(design).reduce((sum, { cost }) => sum + cost, 0)).toBe(2);
  });
});

test('an operator scales a server out', () => {
  const result = runDesign(`
    question: x
    duration: 12s
    components:
      users: { type: clients, rate: 60/s, calls: api }
      api: { type: server, service time: 30ms, max queue: 20 }
    actions: [{ scale: api, to: 4, at: 4s }]`);
  expect(successRate(result, 3, 4)).toBeLessThan(0.8);
  expect(successRate(result, 7)).toBe(1);
});

describe('probes', () => {
  test.each(Object.keys(FRONTS))(
    'a paused instance is withdrawn within threshold × interval + timeout + delay, %s',
    (front) => {
      const result = service('instances: 2, readiness probe: { every: 1s, timeout: 500ms, failure threshold: 2 }', {
        front,
        faults: ['pause: api.1, at: 2s, for: 8s'],
        seconds: 16,
      });
      expect(successRate(result, 2, 3)).toBeLessThan(0.7);
      expect(successRate(result, 5.6)).toBe(1);
      expect(gauge(result, 'ready').value).toBe(2);
    },
  );

  test.each([
    ['yes', true],
    ['no', false],
  ])('with `queued: %s`, overload kills the instance: %s', (queued, isKilled) => {
    const result = service(`service time: 50ms, liveness probe: { every: 1s, queued: ${queued} }`, { seconds: 10 });
    expect(counterOf(result, 'api.controller', 'killed') > 0).toBe(isKilled);
  });

  test.each([
    ['a restarted instance within its initial delay', ['restart: api, at: 1s'], '30s', 0],
    ['a restarted instance after its initial delay', ['restart: api, at: 1s'], '8s', 1],
    ['an initial instance, which has no delay', [], '30s', 1],
  ])('a liveness probe and a hang of %s', (_, before, delay, kills) => {
    const result = service(`liveness probe: { every: 1s, initial delay: ${delay} }`, {
      faults: [...before, 'pause: api, at: 5s, for: 14s'],
      rate: '2/s',
      seconds: 20,
    });
    expect(counterOf(result, 'api.controller', 'killed')).toBe(kills);
  });

  test('a liveness probe that starts before the instance is up causes a crash loop', () => {
    const recovered = (delay) =>
      successRate(
        service(`startup time: 6s, restart backoff: 1s, liveness probe: { every: 1s, initial delay: ${delay} }`, {
          faults: ['restart: api, at: 2s'],
          seconds: 20,
        }),
        12,
      );
    expect([recovered('0s'), recovered('8s')]).toEqual([0, 1]);
  });

  test.each(['crash', 'pause'])(
    'a deep probe withdraws every instance after a %s of the dependency, until it is back',
    (fault) => {
      const result = service(
        'instances: 2, readiness probe: { every: 1s, through: db }, calls: { db: { optional: yes, timeout: 100ms } }',
        {
          others: ['db: { type: kv store }'],
          faults: [`${fault}: db, at: 2s, for: 8s`],
          seconds: 15,
        },
      );
      expect([successRate(result, 0, 4), successRate(result, 7, 10), successRate(result, 12.5)]).toEqual([1, 0, 1]);
    },
  );
});

describe('a rollout', () => {
  const rolled = (server, release, options) =>
    service(`instances: 4, ${server}`, {
      others: [`v2: { type: release, target: api, at: 2s, ${release} }`],
      seconds: 16,
      ...options,
    });

  test.each(Object.keys(FRONTS))(
    'with surge loses requests %s unless instances drain for the endpoint delay',
    (front) => {
      const surge = 'max surge: 1, max unavailable: 0, service time: 20ms';
      expect(successRate(rolled('', surge, { front }))).toBeLessThan(0.98);
      const result = rolled('drain: 1500ms', surge, { front });
      expect(successRate(result)).toBe(1);
      expect([gauge(result, 'instances').max, gauge(result, 'instances').value]).toEqual([5, 4]);
      expect(meanLatency(requestsBetween(result, 12))).toBeGreaterThan(ms(20));
    },
  );

  test('fails the requests that outlast the grace period', () => {
    const survivors = (grace) =>
      successRate(rolled(`latency: 900ms, drain: 1200ms, grace period: ${grace}`, 'max surge: 100%'));
    expect(survivors('1s')).toBe(1);
    expect(survivors('0s')).toBeLessThan(0.98);
  });

  test('of an autoscaled server rolls a failing canary back', () => {
    const result = rolled('drain: 2s, autoscale: { min: 4, max: 6 }', 'strategy: canary, error rate: 50%', {
      rate: '150/s',
    });
    expect(successRate(result, 4.5, 6.5)).toBeLessThan(0.97);
    expect(successRate(result, 12)).toBe(1);
    expect(gauge(result, 'instances').value).toBe(4);
  });

  test('keeps the thread pool and the queue limit of the server', () => {
    expect(successRate(rolled('threads: 1, latency: 500ms, max queue: 0', '', { seconds: 4 }), 0, 2)).toBeLessThan(0.4);
  });
});

test('outlier detection ejects an instance that returns errors, and slow start brings it back gradually', () => {
  const result = runLines({
    parts: [
      'users: { type: clients, rate: 100/s, calls: lb }',
      'lb: { type: lb, retries: 0, outlier detection: { ejection time: 4s, interval: 100ms, always eject one: yes }, slow start: 1m, calls: api }',
      'api: { type: server, instances: 2 }',
    ],
    faults: ['brownout: api.1, probability: 100%, at: 0s, for: 3s'],
    seconds: 10,
  });
  expect(counterOf(result, 'users', 'fail')).toBe(5);
  expect(counterOf(result, 'api.1', 'served') / requestsBetween(result, 5.1).length).toBeCloseTo(0.09, 1);
});

test.each(['', 'max surge: 1'])('an operator rolls back a version that overloads the server (%s)', (surge) => {
  const result = runDesign(`
    question: x
    duration: 24s
    components:
      users: { type: clients, rate: 60/s, calls: api }
      api: { type: server, instances: 2, service time: 5ms, max queue: 3 }
      v2: { type: release, target: api, at: 2s, slowdown: 20x, ${surge} }
    actions: [{ rollback: v2, at: 10s }]`);
  expect(successRate(result, 8, 10)).toBeLessThan(0.5);
  expect(successRate(result, 18)).toBe(1);
});

test('a limit of 0/s blocks all traffic until it is raised', () => {
  const result = runLines({
    parts: [
      'users: { type: clients, rate: 60/s, calls: gate }',
      'gate: { type: rate limiter, rate: [500/s, 0/s from 2s, 500/s from 5s], calls: api }',
      'api: { type: server }',
    ],
    seconds: 8,
  });
  expect([successRate(result, 0, 2), successRate(result, 2.1, 5), successRate(result, 5.2)]).toEqual([1, 0, 1]);
});

test('a load balancer returns the error of the last ready instance, not one about the spares', () => {
  const result = runLines({
    parts: [
      'users: { type: clients, rate: 100/s, calls: lb }',
      'lb: { type: lb, calls: api }',
      'api: { type: server, latency: 1s, load shedding: 5, autoscale: { min: 2, max: 6 } }',
    ],
  });
  expect(
    new Set(
      requestsBetween(result)
        .filter(({ outcome }) => outcome === 'fail')
        .map(({ error }) => error),
    ),
  ).toEqual(new Set(['shed']));
});
