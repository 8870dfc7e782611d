/** Work that piles up leaves a run undecided. */
import { describe, expect, test } from '@jest/globals';
import { runWarnings } from '../../../reports/index.ts';
import { runDesign } from '../../support/run-design.ts';
import { design, warningsOf } from './warned-design.ts';

test('a dead letter that nothing consumes is a metric', () => {
  const text = (share) =>
    design([
      'api: { type: server, calls: jobs }',
      'jobs: { type: queue, visibility timeout: 100ms, max attempts: 2, dead letter queue: parked }',
      'parked: { type: queue }',
      `worker: { type: workers, queue: jobs, ${share} }`,
    ]);
  expect(runDesign(text('error rate: 20%')).ledger[0].deadLettered).toBeGreaterThan(0);
  expect(warningsOf(text('error rate: 20%'))).toEqual([]);
  expect(warningsOf(text('poison messages: 2%'))).toEqual([]);
});

test('writes in a store that stays down are a gap without a check', () => {
  const text = (end) =>
    design(['api: { type: server, calls: db }', 'db: { type: kv store }'], {
      users: 'reads: 0%, until: 4s',
      faults: `{ crash: db, at: 5s${end} }`,
    });
  expect(warningsOf(text(''))).toEqual(['stuck-work db']);
  expect(warningsOf(text(', for: 1s'))).toEqual([]);
});

test('a release whose instances never become ready is a gap', () => {
  const text = (time) =>
    design([
      'api: { type: load balancer, calls: app }',
      'app: { type: server, instances: 2 }',
      `v2: { type: release, target: app, at: 2s, max surge: 1, max unavailable: 0, startup time: ${time} }`,
    ]);
  expect(warningsOf(text('never'))).toEqual(['stuck-work v2']);
  expect(warningsOf(text('500ms'))).toEqual([]);
});

describe('a reserve that the load uses up', () => {
  const limited = (rate) => design([`api: { type: rate limiter, rate: ${rate}, calls: web }`, 'web: { type: server }']);
  const stocked = (stock) => design([`api: { type: warehouse, stock: ${stock} }`]);

  test('leaves the check undecided if it runs out soon', () => {
    expect([limited('300/min'), stocked(300)].map((text) => runDesign(text).status)).toEqual([
      'undecided',
      'undecided',
    ]);
    expect([limited('3000/min'), stocked(3000)].map((text) => runDesign(text).status)).toEqual(['held', 'held']);
  });

  test('is a gap if it is a quota that runs out later', () => {
    expect(warningsOf(limited('900/min'))).toEqual(['overload api']);
    expect(warningsOf(limited('3000/min'))).toEqual([]);
  });
});

test('an overloaded server that no request waits for is a gap @slow', () => {
  const text = (time) =>
    design(
      [
        'api: { type: server, calls: { index: { async: yes, timeout: none } } }',
        `index: { type: server, service time: ${time} }`,
      ],
      { users: 'reads: 100%', seconds: 30 },
    );
  expect(warningsOf(text('80ms'))).toEqual(['overload index']);
  expect(warningsOf(text('30ms'))).toEqual([]);
});

test('messages that a rate limit defers again and again leave the check undecided @slow', () => {
  const statusAt = (limit) =>
    runDesign(
      design(
        [
          'api: { type: queue, visibility timeout: 15s, max attempts: 50, dead letter queue: parked }',
          'parked: { type: queue }',
          'sender: { type: workers, queue: api, concurrency: 4, calls: quota }',
          `quota: { type: rate limiter, rate: ${limit}/s, calls: post }`,
          'post: { type: mailer }',
        ],
        { checks: 'messages: never lost' },
      ),
    ).status;
  expect([statusAt(14), statusAt(60)]).toEqual(['undecided', 'held']);
});

test.each([13, 17])('a long window that is open at the end of %i s is no backlog @slow', (seconds) => {
  const parts = ['api: { type: stream }', 'sums: { type: window aggregator, source: api, size: 10s }'];
  expect(runDesign(design(parts, { checks: 'windows: exactly once', seconds: seconds - 0.5 })).status).toBe('held');
});

test('a dead-letter queue, and what only it feeds, may be idle', () => {
  const parts = [
    'api: { type: queue, dead letter queue: dlq }',
    'dlq: { type: queue }',
    'w: { type: workers, queue: api }',
    'triage: { type: workers, queue: dlq, calls: [archive, shared] }',
    'archive: { type: kv store }',
    'shared: { type: kv store }',
    'unused: { type: server, calls: shared }',
  ];
  const warnings = runWarnings(runDesign(design(parts), { traffic: true }));
  expect(warnings.flatMap(({ code, subject }) => (code === 'no-traffic' ? subject : []))).toEqual(['shared', 'unused']);
});

test('a replica that cannot keep up is an overload', () => {
  const text = (time) => design([`api: { type: kv store, replicas: 1, apply time: ${time} }`], { seconds: 30 });
  expect(['80ms', '30ms'].map(text).map(warningsOf)).toEqual([['overload api'], []]);
});
