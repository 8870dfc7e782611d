/** A check covers only its own scope, percentile and period. Harm outside them gives a warning, and its harmless counterpart gives none. */
import { describe, expect, test } from '@jest/globals';
import { Episodes } from '../../../design/audits/episodes.ts';
import { design, warningsOf } from './warned-design.ts';

const only = (pattern) => [expect.stringMatching(pattern)];
const API = 'api: { type: server }';
const READS = 'reads: 100%';

describe('episodes', () => {
  const episodesOf = (isHarmed) => {
    const episodes = new Episodes(0.25);
    for (let i = 0; i < 1000; i++) episodes.add(isHarmed(i), i, i + 1);
    return episodes.all;
  };

  test('have the bounds of each stretch of harm', () => {
    expect(episodesOf((i) => (i >= 100 && i < 120) || (i >= 500 && i < 600 && i % 2 === 0))).toEqual([
      { from: 100, until: 120, total: 20, failed: 20 },
      { from: 500, until: 599, total: 99, failed: 50 },
    ]);
  });

  test('leave out scattered harm and short bursts', () => {
    expect(episodesOf((i) => i % 5 === 0)).toEqual([]);
    expect(episodesOf((i) => i % 100 < 4)).toEqual([]);
  });
});

test('a latency collapse is a warning, unless it is brief or a window covers it @slow', () => {
  const text = (time, checks) =>
    design(['api: { type: server, latency: 20ms }'], {
      faults: `{ slow: api, by: 30x, at: 10s, for: ${time} }`,
      seconds: 60,
      checks,
    });
  expect(warningsOf(text('4s', 'p90: 100ms, recovery: within 5s'))).toEqual(only(/longer than 200ms from 10\./));
  expect(warningsOf(text('1s', 'p90: 100ms, recovery: within 5s'))).toEqual([]);
  expect(warningsOf(text('4s', 'p90: 100ms, p50: 900ms in every 5s'))).toEqual([]);
});

test.each(['p50: 100ms', 'p90: 100ms'])('a tail far beyond `%s` is a warning @slow', (checks) => {
  const text = (latency) =>
    design(
      [
        'staff: { type: clients, rate: 20/s, calls: { office: { timeout: 5s } } }',
        'office: { type: server, calls: { archive: { share: 6%, timeout: 5s } } }',
        `archive: { type: server, latency: ${latency} }`,
        API,
      ],
      { checks, seconds: 40 },
    );
  expect(warningsOf(text('3s'))).toEqual(only(/of staff took longer than .*higher percentile/));
  expect(warningsOf(text('150ms'))).toEqual([]);
});

test('failures that outlast their fault are a warning, unless `recovery` allows them @slow', () => {
  const text = (time, recovery = '') =>
    design(
      [
        `api: { type: server, calls: { db: { circuit breaker: opens after 3 failures for ${time} } } }`,
        'db: { type: kv store }',
      ],
      { faults: '{ crash: db, at: 3s, for: 1s }', checks: `availability: 70%${recovery}`, seconds: 50 },
    );
  expect(warningsOf(text('12s'))).toEqual(only(/requests of users failed from 3\./));
  expect(warningsOf(text('3s'))).toEqual([]);
  expect(warningsOf(text('12s', ', recovery: within 15s'))).toEqual([]);
});

test('a long outage during a fault is a warning if no check limits failures @slow', () => {
  const text = (time, checks) => design([API], { faults: `{ crash: api, at: 4s, for: ${time} }`, checks, seconds: 30 });
  expect(warningsOf(text('12s', 'recovery: within 5s'))).toEqual(only(/requests of users failed from 4\./));
  expect(warningsOf(text('4s', 'recovery: within 5s'))).toEqual([]);
  expect(warningsOf(text('12s', 'availability: 50%'))).toEqual([]);
});

describe('the scope of a check', () => {
  test.each([
    ['availability: 90% for db', only(/requests of users failed/)],
    ['goodput >= 5/s', only(/requests of users failed/)],
    ['availability: 60% for api', []],
  ])('`%s` with failures at the server', (check, expected) => {
    const parts = ['api: { type: server, error rate: 25%, calls: db }', 'db: { type: kv store }'];
    expect(warningsOf(design(parts, { checks: 'CHECK', seconds: 20 }).replace('{ CHECK }', `[${check}]`))).toEqual(
      expected,
    );
  });

  test('the availability of an endpoint says nothing about its latency', () => {
    const text = (check) =>
      design(['api: { type: server, endpoints: { home: {}, export: { latency: 700ms } } }'], {
        users: 'endpoints: { home: 94%, export: 6% }',
        checks: `p90: 100ms, ${check}`,
      });
    expect(warningsOf(text('availability: 50% for api.export'))).toEqual(only(/endpoint export took longer/));
    expect(warningsOf(text('p50: 800ms for api.export'))).toEqual([]);
  });

  test('clients without an SLO may be limited, but not shut out', () => {
    const text = (rate) =>
      design(
        [
          API,
          'batch: { type: clients, rate: 20/s, calls: gate }',
          `gate: { type: rate limiter, rate: [20/s, ${rate} from 3s], calls: api }`,
        ],
        { checks: 'availability: 90% for users' },
      );
    expect(warningsOf(text('0/s'))).toEqual(only(/requests of batch since .* were rejected/));
    expect(warningsOf(text('5/s'))).toEqual([]);
  });

  test('rejections count if no clients have an SLO', () => {
    const text = (rate) =>
      design([`api: { type: rate limiter, rate: ${rate}, calls: db }`, 'db: { type: kv store }'], {
        checks: 'writes: never lost',
      });
    expect(warningsOf(text('8/s'))).toEqual(only(/requests of users failed/));
    expect(warningsOf(text('80/s'))).toEqual([]);
  });

  test('the queue delay of some clients says nothing about the others @slow', () => {
    const text = (rate) =>
      design(
        [
          `bulk: { type: clients, rate: ${rate}, priority: low, until: 3s, calls: api }`,
          'api: { type: queue, priorities: yes }',
          'w: { type: workers, queue: api, latency: 25ms }',
        ],
        { checks: 'queue delay: p90 < 1s for users', seconds: 20 },
      );
    expect(warningsOf(text('120/s'))).toEqual(only(/messages of api waited/));
    expect(warningsOf(text('30/s'))).toEqual([]);
  });
});

describe('hidden attempts', () => {
  test('degraded responses that outlast their fault are a warning @slow', () => {
    const text = (time) =>
      design(
        [
          `api: { type: server, calls: { tips: { fallback: empty, circuit breaker: opens after 3 failures for ${time} } } }`,
          'tips: { type: server }',
        ],
        { faults: '{ crash: tips, at: 2s, for: 1s }', users: READS, seconds: 32 },
      );
    expect(warningsOf(text('20s'))).toEqual(only(/to tips failed for about \d+s while no fault was active/));
    expect(warningsOf(text('4s'))).toEqual([]);
  });

  test.each([
    ['api: { type: load balancer, retries: 3, calls: web }', 'web: { type: server, instances: 4, drain: 1s }'],
    [
      'api: { type: queue, visibility timeout: 200ms, max attempts: 20 }',
      'web: { type: workers, queue: api, instances: 2 }',
    ],
  ])('the errors of a release behind `%s` are a warning @slow', (front, back) => {
    const text = (rate) =>
      design([front, back, `v2: { type: release, target: web, at: 10s, error rate: ${rate} }`], { seconds: 40 });
    expect(warningsOf(text('12%'))).toEqual(only(/failed, against 0 of \d+ before 10/));
    expect(warningsOf(text('0%'))).toEqual([]);
  });

  test('an instance that runs out of memory is a warning', () => {
    const text = (memory) =>
      design(
        [
          'api: { type: server, calls: { web: { optional: yes } } }',
          `web: { type: server, instances: 3, latency: 400ms, memory: ${memory}, memory per request: 10MB, restart backoff: 100ms, startup time: 50ms }`,
        ],
        { faults: '{ slow: web.1, by: 3x, at: 3s, for: 1s }', users: READS },
      );
    expect(warningsOf(text('65MB'))).toContainEqual(expect.stringMatching(/web ran out of memory/));
    expect(warningsOf(text('1GB'))).toEqual([]);
  });

  test('a liveness probe may kill a hung instance, but not a healthy one @slow', () => {
    const text = (through, faults) =>
      design(
        [
          'api: { type: server, calls: { web: { retries: 4, timeout: 100ms } } }',
          `web: { type: server, instances: 3, grace period: 1s, liveness probe: { every: 500ms, failure threshold: 1${through} }, calls: { tips: { optional: yes } } }`,
          'tips: { type: server, error rate: 2% }',
        ],
        { faults, users: READS, seconds: 20 },
      );
    expect(warningsOf(text(', through: tips', ''))).toContainEqual(
      expect.stringMatching(/liveness probe of web killed/),
    );
    expect(warningsOf(text('', '{ pause: web.1, at: 3s, for: 5s }'))).toEqual([]);
  });
});

test('reads from a lagging replica are a warning, unless the lag is short or a check accepts it @slow', () => {
  const text = (lag, check = '') =>
    design(
      [
        'api: { type: server, calls: db }',
        `db: { type: sql database, replicas: 1, read from: replicas, replication lag: ${lag} }`,
      ],
      { users: 'reads: 60%, keys: 5', checks: `availability: 90%${check}`, seconds: 6 },
    );
  expect(warningsOf(text('1s'))).toEqual(only(/reads: at most 250ms stale/));
  expect(warningsOf(text('100ms'))).toEqual([]);
  expect(warningsOf(text('1s', ', replication lag: < 2s'))).toEqual([]);
  expect(warningsOf(text('1s', ', reads: at most 2s stale'))).toEqual([]);
});

test.each([
  ['a TTL of minutes', '2m', 'availability: 90%'],
  ['a check of other clients', '1h', 'reads: never stale for editors'],
])('%s does not excuse a missed invalidation @slow', (_name, ttl, checks) => {
  const text = (target) =>
    design(
      [
        `editors: { type: clients, rate: 4/s, keys: 3, reads: 50%, calls: ${target} }`,
        'api: { type: server, calls: { db: { cache: pages } } }',
        `pages: { type: cache, ttl: ${ttl} }`,
        'db: { type: kv store }',
      ],
      { users: 'keys: 3', checks },
    );
  expect(warningsOf(text('db'))).toEqual(only(/reads: at most 5s stale/));
  expect(warningsOf(text('api'))).toEqual([]);
});

test("a repeated effect in the system's own database is a warning @slow", () => {
  const text = (inbox) =>
    design([
      'api: { type: queue, visibility timeout: 250ms }',
      `w: { type: workers, queue: api, concurrency: 20, latency: exponential 100ms, inbox: ${inbox}, calls: db }`,
      'db: { type: sql database }',
    ]);
  expect(warningsOf(text('no'))).toEqual(only(/effects of w happened more than once/));
  expect(warningsOf(text('yes'))).toEqual([]);
});
