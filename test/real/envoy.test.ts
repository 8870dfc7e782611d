/**
 * Outlier detection and the retry budget, compared with Envoy. No Envoy runs here. A title that names one of its tests
 * restates that case, and the others follow outlier_detection_impl.cc and resource_manager_impl.h.
 */
import { describe, expect, test } from '@jest/globals';
import { freshBackend, passiveRules } from '../../models/balancer/health.ts';
import { retryLimit } from '../../models/resilience/retry-concurrency.ts';
import { s } from '../../sim/index.ts';
import { counterOf, runLines, successRate } from '../support/run-design.ts';

describe('outlier detection', () => {
  const balanced = (detection, api, { fault = 'api.1, probability: 100%', rate = 40, seconds = 5 } = {}) =>
    runLines({
      parts: [
        `users: { type: clients, rate: ${rate}/s, calls: lb }`,
        `lb: { type: lb, retries: 0, calls: api, outlier detection: ${detection} }`,
        `api: { type: server, ${api} }`,
      ],
      faults: [`brownout: ${fault}, at: 0s`],
      seconds,
    });
  const ejected = (result) => counterOf(result, 'lb', 'ejected');
  const pool = (length) => Array.from({ length }, (_, index) => freshBackend({ index, id: `b${index}`, weight: 1 }));

  test.each([
    ['yes', 9, 0],
    ['yes', 10, 1],
    ['{ always eject one: yes }', 3, 1],
    ['{ max ejected: 50% }', 3, 1],
  ])('MaxEjectionPercentage: `%s` with %d failing backends ejects %d', (detection, instances, expected) => {
    const result = balanced(detection, `instances: ${instances}`, { fault: 'api, probability: 100%' });
    expect(ejected(result)).toBe(expected);
  });

  test('instances that an autoscaler has not started do not count as backends', () => {
    expect(ejected(balanced('yes', 'autoscale: { min: 3, max: 10 }'))).toBe(0);
  });

  test('an ejection lasts until the next sweep', () => {
    const result = balanced('{ max ejected: 50%, ejection time: 1s }', 'instances: 2', { seconds: 12 });
    expect([successRate(result, 2, 9.9), ejected(result)]).toEqual([1, 2]);
  });

  test.each([
    ['', true],
    ['health check ends ejection: no', false],
  ])('with `%s`, a passed health check ends an ejection: %s', (field, ends) => {
    const result = balanced(`{ max ejected: 100%, ${field} }, health check: 500ms`, 'error rate: 100%', {
      fault: 'lb, probability: 1%',
    });
    expect(ejected(result) > 1).toBe(ends);
  });

  test.each([
    ['', 1],
    ['success rate: no', 0],
  ])('with `%s`, occasional errors eject %d', (field, expected) => {
    const options = { fault: 'api.1, probability: 8%', rate: 70, seconds: 12 };
    expect(ejected(balanced(`{ max ejected: 20%, ${field} }`, 'instances: 5', options))).toBe(expected);
  });

  test.each([
    [5, 100, 0, 1],
    [4, 100, 0, 0],
    [5, 99, 0, 0],
    [5, 100, s(30), 0],
  ])('%d backends with %d requests, one ejected until %d, have %d outliers', (size, ended, until, expected) => {
    const all = pool(size);
    for (const one of all) one.ended = ended;
    all[0].failed = 50;
    all[1].ejectedUntil = until;
    expect(passiveRules({ successRate: {} }).outliers(all, s(10))).toHaveLength(expected);
  });

  test('ejections grow to their maximum, and shrink by one step for each healthy interval', () => {
    const rules = passiveRules({ ejectFor: '10s', maxEjectFor: '30s', maxEjected: 1, likeEnvoy: true });
    const [one] = pool(1);
    const lengths = [0, 0, 0, 0, 0, 0, 0, 30].map((healthy) => {
      const now = one.ejectedUntil + s(healthy);
      rules.eject(one, [one], now);
      return (one.ejectedUntil - now) / s(1);
    });
    expect(lengths).toEqual([10, 20, 30, 30, 30, 30, 30, 20]);
  });
});

describe('the retry budget', () => {
  test.each([
    [{}, 0, 2, true],
    [{}, 0, 3, false],
    [{}, 20, 3, true],
    [{}, 20, 4, false],
    [{ share: 1 }, 20, 4, true],
    [{ share: 0, min: 0 }, 0, 0, false],
  ])(
    'BudgetVerifyMinimumConcurrency, BudgetNoAvailableRetries: %j, %d attempts, %d retries: %s',
    (options, attempts, retries, allows) => {
      expect(retryLimit(options, 'budget')({ attempts, retries })).toBe(allows);
    },
  );

  describe.each([
    ['users', 'retries', ['users: { type: clients, rate: 50/s, CALLS }']],
    ['web', 'retry.retries', ['users: { type: clients, rate: 50/s, calls: web }', 'web: { type: server, CALLS }']],
  ])('of %s', (caller, counter, parts) => {
    test.each([
      ['yes, backoff: 1ms', '1ms', 1.95, 2],
      ['yes, backoff: 1ms', '800ms', 0.15, 0.3],
      ['yes, backoff: 1s', '1ms', 0.03, 0.15],
      ['{ concurrent: 0%, min concurrent: 0 }', '1ms', 0, 0],
      ['token bucket 20%, backoff: 1ms', '1ms', 0.2, 0.25],
      ['20%, backoff: 1ms', '1ms', 0.2, 0.25],
    ])('`%s`, with failures after %s, allows %d to %d retries per call', (budget, latency, least, most) => {
      const calls = `calls: { api: { retries: 2, retry budget: ${budget} } }`;
      const result = runLines({
        parts: [
          ...parts.map((line) => line.replace('CALLS', calls)),
          `api: { type: server, latency: ${latency}, error rate: 100% }`,
        ],
        seconds: 6,
      });
      const perCall = counterOf(result, caller, counter) / counterOf(result, 'users', 'offered');
      expect(perCall).toBeGreaterThanOrEqual(least);
      expect(perCall).toBeLessThanOrEqual(most);
    });
  });
});
