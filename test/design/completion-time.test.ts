/** Completion time runs from the publish to the finished job, and a queue delay that hides it gives a warning. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { summariseRun } from '../../reports/index.ts';
import { s } from '../../sim/index.ts';
import { problemPaths, runDesign, runLines, statusesOf } from '../support/run-design.ts';

const USERS = 'users: { type: clients, rate: 10/s, reads: 0%, until: 4s, calls: front }';
const queue = (fields = '', workers = '') => [
  `front: { type: queue, ${fields} }`,
  `crew: { type: workers, queue: front, concurrency: 20, ${workers} }`,
];
const runOf = (parts, promises, faults = []) => runLines({ parts: [USERS, ...parts], promises, faults, seconds: 8 });
const statusOf = (parts, target, faults) => runOf(parts, [`completion time: ${target}`], faults).status;
const completionOf = (result, name = 'front') =>
  summariseRun(result).components.find((one) => one.name === name).completion;
const warned = ({ diagnostics }) =>
  diagnostics.filter(({ code }) => code === 'late-completion').map(({ subject }) => subject);
const KILL = ['kill: crew, at: 2s, for: 100ms'];

test('jobs that a release cuts off finish four minutes late @slow', () => {
  const text = readFileSync('test/fixtures/designs/late-redelivery.yaml', 'utf8');
  const delay = runDesign(text, { seed: 'i3' });
  expect([delay.status, warned(delay)]).toEqual(['held', ['jobs']]);
  expect(completionOf(delay, 'jobs').time.maxUs).toBeGreaterThan(s(240));
  const completion = runDesign(text.replace('queue delay', 'completion time'), { seed: 'i3' });
  expect(completion.status).toBe('violated');
  expect(completion.verdicts[0].witness.at).toBeGreaterThan(s(85));
});

describe('in a queue', () => {
  test('it includes the job and its redelivery @slow', () => {
    const parts = queue('visibility timeout: 2s', 'latency: 500ms');
    expect([statusOf(parts, '< 400ms'), statusOf(parts, '< 600ms')]).toEqual(['violated', 'held']);
    expect([statusOf(parts, '< 2s', KILL), statusOf(parts, '< 3s', KILL)]).toEqual(['violated', 'held']);
  });

  test('a job ends with its first success, even if its acknowledgement is too late @slow', () => {
    expect(statusOf(queue('visibility timeout: 300ms', 'latency: 400ms'), '< 1s')).toBe('held');
  });

  test('an unfinished job is late only if it is overdue @slow', () => {
    const parts = queue('visibility timeout: 1m', 'latency: 500ms');
    const overdue = runOf(parts, ['completion time: < 5s'], KILL);
    expect(overdue.status).toBe('violated');
    expect(completionOf(overdue).unfinished).toBe(overdue.verdicts[0].pending);
  });

  test('a job that is stuck but not yet overdue leaves the check undecided, unless the budget covers it @slow', () => {
    const parts = queue('visibility timeout: 1m', 'latency: 500ms');
    expect([statusOf(parts, '< 2m', KILL), statusOf(parts, 'p50 < 2m', KILL)]).toEqual(['undecided', 'held']);
    const busy = [USERS.replace('until: 4s, ', ''), ...queue('', 'latency: 1500ms')];
    const inProgress = runLines({ parts: busy, promises: ['completion time: < 2m'], seconds: 8 });
    expect([inProgress.status, inProgress.verdicts[0].pending > 0]).toEqual(['held', true]);
  });

  test('a job that succeeds after its message was given up is complete @slow', () => {
    const result = runOf(queue('visibility timeout: 200ms, max attempts: 1', 'latency: 500ms'), [
      'completion time: < 1s',
    ]);
    expect([result.status, completionOf(result).dropped]).toEqual(['held', 0]);
  });

  test('a dropped message is late under any limit, and counts against the budget @slow', () => {
    const parts = queue('visibility timeout: 200ms, max attempts: 2', 'poison messages: 10%');
    const result = runOf(parts, ['completion time: < 1h']);
    expect(result.status).toBe('violated');
    expect(completionOf(result)).toMatchObject({ unfinished: 0, dropped: expect.any(Number) });
    expect(completionOf(result).dropped).toBeGreaterThan(0);
    expect(runOf(parts, ['completion time: p50 < 1s']).verdicts[0].status).toBe('held');
  });

  test('a client group has only its own messages, with or without deduplication @slow', () => {
    const late = 'others: { type: clients, rate: 10/s, reads: 0%, calls: front }';
    const parts = [late, ...queue('deduplication: no')];
    const pause = ['pause: crew, at: 5s, for: 2s'];
    expect(['users', 'others'].map((one) => statusOf(parts, `< 1s for ${one}`, pause))).toEqual(['held', 'violated']);
  });

  test('it is a metric @slow', () => {
    const status = (limit) => runOf(queue('', 'latency: 500ms'), [`- front/completion.time.mean < ${limit}`]).status;
    expect([status('400ms'), status('600ms')]).toEqual(['violated', 'held']);
  });

  test('it is undecided if no job ends', () => {
    expect(statusesOf(runOf(queue('', 'latency: 1m'), ['completion time: < 2m']))).toEqual(['undecided']);
  });
});

const SLOW = 'slow: { type: server, latency: 50ms }';
const CONSUMERS = {
  'log processor': [
    'front: { type: partitioned log }',
    'reader: { type: log processor, source: front, calls: slow }',
    SLOW,
  ],
  projection: ['front: { type: event store }', 'reader: { type: projection, source: front }'],
  'event handler': [
    'front: { type: event store }',
    'reader: { type: event handler, source: front, calls: slow }',
    SLOW,
  ],
  'webhook sender': ['front: { type: server, calls: reader }', 'reader: { type: webhook sender, calls: slow }', SLOW],
  'outbox relay': [
    'front: { type: outbox service, calls: db }',
    'db: { type: sql database }',
    'reader: { type: outbox relay, calls: [db, jobs] }',
    'jobs: { type: queue }',
    'crew: { type: workers, queue: jobs }',
  ],
};

test.each(Object.entries(CONSUMERS))('the jobs of a %s end @slow', (_type, parts) => {
  const result = runOf(parts, ['completion time: < 2s for reader']);
  expect(result.status).toBe('held');
  const { time, unfinished } = completionOf(result, 'reader');
  expect(unfinished).toBe(0);
  expect(time.meanUs).toBeGreaterThan(parts.includes(SLOW) ? 50_000 : 0);
  expect(statusOf(parts, '< 1us for reader')).toBe('violated');
});

test.each([
  ['a server', ['front: { type: server }'], ''],
  ['a server that it names', [...queue(), 'api: { type: server }'], ' for api'],
  [
    'a window aggregator',
    ['front: { type: stream }', 'sums: { type: window aggregator, source: front, size: 1s }'],
    ' for sums',
  ],
])('it is rejected for %s', (_, parts, scope) => {
  const promises = [`completion time: < 1s${scope}`];
  expect(problemPaths({ parts: [USERS, ...parts], promises })).toEqual(['checks.completion time']);
});

describe('a queue delay that holds', () => {
  const redelivered = queue('visibility timeout: 3s', 'latency: 200ms');
  const DELAY = 'queue delay: < 1s';

  test.each([
    ['jobs are redelivered late', redelivered, [DELAY], KILL, ['front']],
    ['those of a named client group are', redelivered, [`${DELAY} for users`], KILL, ['front']],
    ['they are still waiting', queue('visibility timeout: 1m', 'latency: 200ms'), [DELAY], KILL, ['front']],
    ['few enough are late', redelivered, ['queue delay: p50 < 1s'], KILL, []],
    ['completion time is checked', redelivered, [DELAY, 'completion time: < 5s'], KILL, []],
    ['every job is simply long', queue('', 'latency: 1s'), ['queue delay: < 200ms'], [], []],
  ])('warns or not if %s @slow', (_, parts, promises, faults, expected) => {
    const result = runOf(parts, promises, faults);
    expect([result.status, warned(result)]).toEqual(['held', expected]);
  });
});
