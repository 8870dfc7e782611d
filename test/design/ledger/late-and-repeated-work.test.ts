/** Work that is repeated, postponed or shared out gives a warning, and its harmless counterpart gives none. */
import { describe, expect, test } from '@jest/globals';
import { runWarnings } from '../../../reports/summary/warnings.ts';
import { runDesign } from '../verdicts/run-design.ts';
import { design, warningsOf } from './warned-design.ts';

const only = (pattern) => [expect.stringMatching(pattern)];
const API = 'api: { type: server, calls: jobs }';

describe('a retry after a late response', () => {
  const text = (store, seconds = 4) =>
    design(['api: { type: server, calls: { db: { timeout: 100ms, retries: 5 } } }', `db: { ${store} }`], {
      faults: '{ link delay: db -> api, by: 150ms, at: 2s, for: 200ms }',
      seconds,
    });

  test.each(['type: sql database', 'type: kv store', 'type: kv store, replicas: 1'])(
    'is applied again by %s',
    (store) => {
      const { ledger, warnings } = runDesign(text(`${store}, deduplication: no`));
      const [{ repeated, done, acknowledged }] = ledger;
      expect(repeated).toBeGreaterThan(0);
      expect(done + repeated).toBe(acknowledged);
      expect(warnings).toEqual(only(new RegExp(`^${repeated} of \\d+ writes of db were applied more than once`)));
      expect(runDesign(text(store))).toMatchObject({ ledger: [{ repeated: 0 }], warnings: [] });
    },
  );

  test('adds a message to a log, which is no warning', () => {
    const { ledger, warnings } = runDesign(text('type: partitioned log, deduplication: no'));
    expect(ledger[0].repeated).toBeGreaterThan(0);
    expect(warnings).toEqual([]);
    expect(runDesign(text('type: partitioned log')).ledger[0].repeated).toBe(0);
  });

  test('is not confused with the write of a second component', () => {
    const components = [
      'api: { type: server, calls: [db, audit] }',
      'audit: { type: server, calls: db }',
      'db: { type: kv store, deduplication: no }',
    ];
    expect(runDesign(design(components, { seconds: 3 })).ledger).toMatchObject([{ repeated: 0 }]);
  });
});

describe('a next attempt long after the run', () => {
  test('of an interrupted job', () => {
    const text = (timeout, faults = '{ crash: w.1, at: 3s, for: 1s }') =>
      design(
        [
          API,
          `jobs: { type: queue, visibility timeout: ${timeout}, dead letter queue: dlq }`,
          'dlq: { type: queue }',
          'w: { type: workers, queue: jobs, instances: 2, concurrency: 20, latency: 500ms, calls: db }',
          'db: { type: kv store }',
        ],
        { faults },
      );
    expect(warningsOf(text('3h'))).toEqual(only(/messages of jobs are not tried again until about 3 h after/));
    expect(warningsOf(text('30s'))).toEqual([]);
    expect(warningsOf(text('3h', ''))).toEqual([]);
  });

  test.each([
    ['type: webhook sender', '', /events of api are not tried again until about 2 h/],
    ['type: server', 'async: yes, ', /async calls from api to db are not tried again until about 2 h/],
  ])('of a call from %s', (type, option, pattern) => {
    const text = (backoff) =>
      design(
        [
          `api: { ${type}, calls: { db: { ${option}timeout: 200ms, retries: 3, backoff: ${backoff} } } }`,
          'db: { type: kv store }',
        ],
        { faults: '{ crash: db, at: 2s, for: 300ms }' },
      );
    expect(warningsOf(text('2h'))).toContainEqual(expect.stringMatching(pattern));
    expect(warningsOf(text('1s'))).toEqual([]);
  });
});

describe('a queue with a dead-letter queue', () => {
  const text = (workers, more = []) =>
    design([
      API,
      'jobs: { type: queue, dead letter queue: dlq }',
      'dlq: { type: queue }',
      `w: { type: workers, queue: jobs, ${workers} }`,
      ...more,
    ]);

  test('does not hide jobs that keep failing', () => {
    expect(warningsOf(text('error rate: 50%'))).toEqual(only(/jobs of w failed, but redelivery by jobs hides that/));
    expect(warningsOf(text('error rate: 3%'))).toEqual([]);
  });

  test('does not hide poison messages that have attempts left', () => {
    expect(warningsOf(text('poison messages: 20%'))).toEqual(only(/end up in dlq/));
    expect(warningsOf(text('poison messages: 0.5%'))).toEqual(only(/^1 of .* end up in dlq/));
    expect(warningsOf(text('poison messages: 0%'))).toEqual([]);
  });

  test('is healthy if nothing reaches that queue or what only it feeds', () => {
    const more = [
      'triage: { type: workers, queue: dlq, calls: [archive, shared] }',
      'archive: { type: kv store }',
      'shared: { type: kv store }',
      'unused: { type: server, calls: shared }',
    ];
    const warnings = runWarnings(runDesign(text('concurrency: 2', more), { traffic: true }));
    expect(warnings.flatMap(({ code, subject }) => (code === 'no-traffic' ? subject : []))).toEqual([
      'shared',
      'unused',
    ]);
  });
});

test('worker groups that share a queue must have the same effects', () => {
  const text = (second) =>
    design(
      [
        API,
        'jobs: { type: queue }',
        'a: { type: workers, queue: jobs, calls: [db, mail] }',
        `b: { type: workers, queue: jobs, calls: ${second} }`,
        'db: { type: kv store }',
        'mail: { type: server }',
      ],
      { seconds: 4 },
    );
  expect(warningsOf(text('db'))).toEqual(only(/either db and mail through a, or db through b/));
  expect(warningsOf(text('[mail, db]'))).toEqual([]);
});

test('a long wait in a queue needs a check', () => {
  const text = (latency, checks = 'availability: 90%') =>
    design([API, 'jobs: { type: queue }', `w: { type: workers, queue: jobs, latency: ${latency} }`], {
      users: 'until: 4s',
      seconds: 16,
      checks,
    });
  expect(warningsOf(text('200ms'))).toEqual(only(/messages of jobs waited/));
  expect(warningsOf(text('200ms', 'queue delay: p90 < 15s'))).toEqual([]);
  expect(warningsOf(text('60ms'))).toEqual([]);
});

test('a replica that stays cut off is a warning, even if nothing reads it @slow', () => {
  const text = (end) =>
    design(['api: { type: server, calls: db }', 'db: { type: kv store, replicas: 2 }'], {
      faults: `{ partition partial: [[db.1, db.3]], at: 2s${end} }`,
      seconds: 12,
    });
  expect(warningsOf(text(''))).toEqual(only(/does not list `replication lag/));
  expect(warningsOf(text(', for: 6s'))).toEqual([]);
});

test('a release whose instances never become ready is a warning', () => {
  const text = (time) =>
    design([
      'api: { type: load balancer, calls: app }',
      'app: { type: server, instances: 2 }',
      `v2: { type: release, target: app, at: 2s, max surge: 1, max unavailable: 0, startup time: ${time} }`,
    ]);
  expect(warningsOf(text('never'))).toEqual(only(/release v2 is stuck/));
  expect(warningsOf(text('500ms'))).toEqual([]);
});
