/** The textbook's results for rate limiters. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const limited = (fields, { users = 'rate: 200/s', checks = 'rate limit: kept', faults = '', more = '' } = {}) => `
components:
  users: { type: clients, ${users}, calls: { gate: { timeout: 3s } } }
  gate: { type: rate limiter, rate: 20/s, ${fields}, calls: api }
  api: { type: server, endpoints: { a: {}, b: {} } }
  ${more}
faults: [${faults}]
checks: { ${checks} }`;

const BURST = 'rate: [0/s, 400/s from 2700ms, 0/s from 3300ms]';
const peakOf = (fields, users = BURST) =>
  simulate(limited(fields, { users, checks: 'rate limit: at most 1/s' })).verdicts[0].witness.facts.admitted;

test('a fixed window admits twice its limit at a boundary, a sliding counter less, and a sliding log no more', () => {
  expect(peakOf('algorithm: fixed window')).toBe(40);
  expect(peakOf('algorithm: sliding window counter')).toBeCloseTo(26, -0.5);
  expect(peakOf('algorithm: sliding window log')).toBe(20);
  expect(
    ['fixed window', 'sliding window log'].map((name) => statusOf(limited(`algorithm: ${name}`, { users: BURST }))),
  ).toEqual(BOTH_WAYS);
});

test('a token bucket passes a burst, and a leaky bucket delays it', () => {
  expect(peakOf('burst: 50')).toBeCloseTo(50 + 12, -0.5);
  expect(peakOf('algorithm: leaky bucket, burst: 50')).toBe(20);
  expect(peakOf('algorithm: leaky bucket, burst: 50, counters: shared')).toBe(20);
  for (const name of ['token', 'leaky']) expect(statusOf(limited(`algorithm: ${name} bucket, burst: 5`))).toBe('held');
});

test('n local counters admit n times the limit, and shared ones keep it', () => {
  const fields = (counters) => `algorithm: sliding window log, instances: 3, counters: ${counters}`;
  expect(['local', 'shared'].map((one) => peakOf(fields(one)))).toEqual([60, 20]);
  expect(['local', 'shared'].map((one) => statusOf(limited(`instances: 3, counters: ${one}`)))).toEqual(BOTH_WAYS);
});

test('without its store, a limiter gives up either the limit or its requests', () => {
  const faults = '{ isolate: gate.store, at: 3s, for: 2s }';
  const status = (mode, options) =>
    statusOf(limited(`counters: shared, on failure: fail ${mode}`, { faults, ...options }));
  expect(['open', 'closed'].map((mode) => status(mode, {}))).toEqual(BOTH_WAYS);
  expect(['closed', 'open'].map((mode) => status(mode, { users: 'rate: 10/s', checks: 'availability: 95%' }))).toEqual(
    BOTH_WAYS,
  );
});

test.each([
  ['key', 'keys: 100000, skew: uniform', 'keys: 1'],
  ['client', 'keys: 1', 'keys: 1'],
  ['endpoint', 'endpoint: a', 'endpoint: b'],
])('a limit per %s protects light users from a heavy one', (per, light, heavy) => {
  const options = {
    users: `rate: 10/s, ${light}`,
    more: `bot: { type: clients, rate: 200/s, ${heavy}, calls: gate }`,
    checks: 'availability: 95% for users, rate limit: kept',
  };
  expect(['none', per].map((one) => statusOf(limited(`per: ${one}`, options)))).toEqual(BOTH_WAYS);
  expect(total(simulate(limited(`per: ${per}`, options)), 'gate', 'limited')).toBeGreaterThan(900);
});

test('a jump of the wall clock refills a bucket that uses it', () => {
  const faults = '{ clock step: gate, by: 5s, at: 3s }';
  expect(['wall', 'monotonic'].map((clock) => statusOf(limited(`clock: ${clock}`, { faults })))).toEqual(BOTH_WAYS);
});

test('a burst for a window, and steps for a limit per key, are errors', () => {
  expect(errorsIn(limited('algorithm: fixed window, burst: 5'))).toEqual(['components.gate.burst']);
  expect(errorsIn(limited('per: key').replace('20/s', '[20/s, 5/s from 3s]'))).toEqual(['components.gate.per']);
});
