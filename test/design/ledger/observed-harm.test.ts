/** A single case of these kinds of harm gives a warning, and a design that prevents or accepts the harm gives none. */
import { describe, expect, test } from '@jest/globals';
import { design, warningsOf } from './warned-design.ts';

const only = (pattern) => [expect.stringMatching(pattern)];

describe('a failed request', () => {
  const twoStores = (call, crashed) =>
    design(
      [
        `api: { type: server, calls: [db, { index: { ${call} } }] }`,
        'db: { type: sql database }',
        'index: { type: kv store }',
      ],
      { faults: `{ crash: ${crashed}, at: 2s, for: 150ms }`, checks: 'availability: 70%', seconds: 5 },
    );

  test('is a warning if only the first of two stores has it', () => {
    expect(warningsOf(twoStores('retries: 0', 'index'))).toEqual(only(/took effect at db but not at index/));
  });

  test('is none if neither store has it, or if a retry completes it', () => {
    expect(warningsOf(twoStores('retries: 0', 'db'))).toEqual([]);
    expect(warningsOf(twoStores('retries: 4, backoff: 100ms', 'index'))).toEqual([]);
  });

  test('is a warning if it has taken stock, and none if it fails before that', () => {
    const text = (calls) =>
      design(
        [
          `api: { type: server, calls: [${calls}] }`,
          'shelf: { type: warehouse, stock: 1000 }',
          'till: { type: server, error rate: 3% }',
        ],
        { checks: 'availability: 70%', seconds: 5 },
      );
    expect(warningsOf(text('shelf, till'))).toEqual(only(/took effect at shelf/));
    expect(warningsOf(text('till, shelf'))).toEqual([]);
  });
});

test('a redelivery that is later than `queue delay` allows is a warning @slow', () => {
  const text = (timeout, limit) =>
    design(
      [
        `api: { type: queue, visibility timeout: ${timeout}, max attempts: 20 }`,
        'worker: { type: workers, queue: api, concurrency: 4, error rate: 10% }',
      ],
      { checks: `queue delay: p95 < ${limit}`, seconds: 15 },
    );
  expect(warningsOf(text('2s', '1s'))).toEqual(only(/after a failed job/));
  expect(warningsOf(text('200ms', '1s'))).toEqual([]);
  expect(warningsOf(text('2s', '5s'))).toEqual([]);
});

test('redeliveries that a fault causes are no warning @slow', () => {
  const text = design(
    [
      'api: { type: queue, visibility timeout: 6s }',
      'worker: { type: workers, queue: api, concurrency: 4, calls: db }',
      'db: { type: kv store }',
    ],
    { faults: '{ crash: db, at: 2s, for: 700ms }', seconds: 12 },
  );
  expect(warningsOf(text)).toEqual([]);
});

test('work that waits for much longer than `recovery` allows is a warning @slow', () => {
  const text = (checks) =>
    design(['api: { type: queue }', 'worker: { type: workers, queue: api, concurrency: 20 }'], {
      faults: '{ crash: worker, at: 2s, for: 14s }',
      checks,
      seconds: 25,
    });
  expect(warningsOf(text('recovery: within 3s'))).toEqual(only(/a tenth of the messages of api waited/));
  expect(warningsOf(text('recovery: within 3s, queue delay: < 20s'))).toEqual([]);
});

test('an older write that replaces a newer one is a warning if the clients share keys @slow', () => {
  const text = (ordered, keys) =>
    design(
      [
        `api: { type: webhook sender, ordered: ${ordered}, calls: partner }`,
        'partner: { type: server, error rate: 5%, calls: db }',
        'db: { type: kv store }',
      ],
      { users: `reads: 0%${keys}` },
    );
  expect(warningsOf(text('no', ', keys: 8'))).toEqual(only(/older write replaced a newer one/));
  expect(warningsOf(text('yes', ', keys: 8'))).toEqual([]);
  expect(warningsOf(text('no', ''))).toEqual([]);
});

test('a job that reads its own key is a warning if the store answers from a replica @slow', () => {
  const text = (call) =>
    design(
      [
        'api: { type: server, calls: [db, jobs] }',
        'jobs: { type: queue }',
        `worker: { type: workers, queue: jobs, calls: { db: { ${call} } } }`,
        'db: { type: kv store, replicas: 1, read from: replicas, replication lag: 100ms }',
      ],
      { seconds: 4 },
    );
  expect(warningsOf(text('for: reads'))).toEqual(only(/never stale/));
  expect(warningsOf(text('for: reads, read from: primary'))).toEqual([]);
});

test('requests that a rollout drops are a warning, unless an SLO with a window accepts them @slow', () => {
  const text = (retries, checks = 'availability: 80%') =>
    design(
      [
        `api: { type: load balancer, retries: ${retries}, calls: web }`,
        'web: { type: server, instances: 4, readiness probe: 1s }',
        'v2: { type: release, target: web, at: 2s, max surge: 1, max unavailable: 0 }',
      ],
      { users: 'reads: 100%', checks, seconds: 20 },
    );
  expect(warningsOf(text(0))).toEqual(only(/a planned change failed/));
  expect(warningsOf(text(2))).toEqual([]);
  expect(warningsOf(text(0, 'availability: 60% in every 5s'))).toEqual([]);
});

test('a readiness probe that fails for an optional callee is a warning @slow', () => {
  const text = (optional) =>
    design(
      [
        'api: { type: load balancer, calls: web }',
        `web: { type: server, instances: 2, readiness probe: { every: 500ms, failure threshold: 1, through: tips }, calls: { tips: { optional: ${optional} } } }`,
        'tips: { type: server }',
      ],
      { users: 'reads: 100%', faults: '{ crash: tips, at: 3s, for: 1s }', checks: 'availability: 70%' },
    );
  expect(warningsOf(text('yes'))).toEqual(only(/readiness probe of web/));
  expect(warningsOf(text('no'))).toEqual([]);
});

test('a DNS TTL that is longer than `recovery` allows is a warning if requests fail @slow', () => {
  const text = (ttl) =>
    design(
      [
        `api: { type: dns, policy: failover, ttl: ${ttl}, resolvers: 5, health check: { every: 500ms }, calls: [near, far] }`,
        'near: { type: server }',
        'far: { type: server }',
      ],
      { users: 'reads: 100%', faults: '{ crash: near, at: 4s, for: 3s }', checks: 'recovery: within 5s', seconds: 20 },
    );
  expect(warningsOf(text('30s'))).toEqual(only(/a failover takes longer/));
  expect(warningsOf(text('1s'))).toEqual([]);
});
