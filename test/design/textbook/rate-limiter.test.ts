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

test('a limit per user follows the users of a closed loop, and the keys of an open one', () => {
  const options = { users: 'users: 10, think time: 100ms, keys: 1', checks: 'availability: 95%, rate limit: kept' };
  expect(['key', 'user'].map((per) => statusOf(limited(`per: ${per}`, options)))).toEqual(BOTH_WAYS);
  expect(statusOf(limited('per: user', { ...options, users: 'users: 1, think time: 10ms' }))).toBe('violated');
  expect(simulate(limited('per: user')).digest).toBe(simulate(limited('per: key')).digest);
});

test('a limit per endpoint or client warns if there is only one', () => {
  const warns = (per, users) =>
    simulate(limited(`per: ${per}`, { users })).verdicts.some(({ scope }) => scope === 'components.gate.per');
  expect([warns('endpoint', 'rate: 5/s'), warns('client', 'users: 5')]).toEqual([true, true]);
  expect(warns('endpoint', 'rate: 5/s, endpoints: { a: 50%, b: 50% }')).toBe(false);
});

test('a proxy retries the rejection of a limiter only on request, and ejects no limiter for it', () => {
  const status = (proxy) =>
    statusOf(
      limited('instances: 3, per: key', {
        users: 'rate: 60/s, keys: 1',
        more: `lb: { ${proxy}, calls: gate }`,
      }).replace('{ gate: { timeout: 3s } }', 'lb'),
    );
  const sticky = 'type: load balancer, policy: hash by key';
  for (const proxy of [sticky, 'type: cdn, ttl: 1ms'])
    expect([`${proxy}, retry on: rejections`, proxy].map(status)).toEqual(BOTH_WAYS);
  expect(status(`${sticky}, retries: 2, outlier detection: { max ejected: 100% }`)).toBe('held');
});

test('`kept` follows the limit in force', () => {
  const text = (instances) =>
    limited(`instances: ${instances}`, { users: 'rate: 100/s' }).replace(
      '20/s,',
      '[200/s, 20/s from 2s, 0/s from 5s, 300/10s from 6s],',
    );
  expect([text(3), text(1)].map(statusOf)).toEqual(BOTH_WAYS);
});

test('a sliding window counter admits a small limit, unless it rounds up', () => {
  const admitted = (rounding) =>
    total(
      simulate(
        limited(`algorithm: sliding window counter, rounding: ${rounding}`, { users: 'rate: 30/s' }).replace(
          '20/s',
          '2/s',
        ),
      ),
      'gate',
      'admitted',
    );
  expect(['down', 'up'].map(admitted)).toEqual([12, 7]);
});

test.each(['token bucket', 'leaky bucket', 'sliding window counter'])('a %s takes a large daily limit', (name) => {
  expect(statusOf(limited(`algorithm: ${name}`, { users: 'rate: 10/s' }).replace('20/s', '1000003/day'))).toBe('held');
});

test('the peak of a saturated leaky bucket is a whole window', () => {
  expect(simulate(limited('algorithm: leaky bucket')).verdicts[0].message).toMatch(/\b20 requests/);
});

test('local counters serve requests without the store, and bound the excess', () => {
  const fields = 'algorithm: sliding window log, instances: 2, counters: shared, on failure: local counters';
  const status = (options) =>
    statusOf(limited(fields, { faults: '{ isolate: gate.store, at: 3s, for: 3s }', ...options }));
  expect(['kept', 'at most 60/s'].map((limit) => status({ checks: `rate limit: ${limit}` }))).toEqual(BOTH_WAYS);
  expect(status({ users: 'rate: 10/s', checks: 'availability: 95%' })).toBe('held');
});

test('shared counters survive the outage of each zone in turn', () => {
  const result = (fields) =>
    simulate(
      limited(`algorithm: sliding window log, per: key, instances: 2, zones: [a, b], counters: shared${fields}`, {
        users: 'rate: 60/s, keys: 10',
        faults: '{ zone outage: a, at: 2s, for: 1s }, { zone outage: b, at: 5s, for: 1s }',
      }).replace('20/s', '20/min'),
    );
  const results = [', store instances: 1', ''].map(result);
  expect(results.map(({ verdicts }) => verdicts[0].status)).toEqual(BOTH_WAYS);
  // The replicated store refuses requests only until it has failed over.
  const [single, replicated] = results.map((one) => total(one, 'gate', 'failed-closed'));
  expect(replicated).toBeLessThan(single);
});

test('the requests that a restart drops from a leaky bucket hide no later excess', () => {
  const text = (mode) =>
    limited(`algorithm: leaky bucket, counters: shared, fail: ${mode}`, {
      users: 'rate: 40/s',
      faults: '{ restart: gate, at: 3s }, { crash: gate.store, at: 5s, for: 500ms }',
      checks: 'rate limit: at most 30/s',
    });
  expect(['open', 'closed'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});
