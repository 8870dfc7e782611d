/** Priorities, dead-letter queues and bounded queues, and workers that wait or fail. */
import { describe, expect, test } from '@jest/globals';
import { ms, type RunResult } from '../../sim/index.ts';
import { counterOf, problemPaths, requestsBetween, runLines, statusesOf, successRate } from '../support/run-design.ts';

const jobsOf = ({ operations }: RunResult, queue: string, outcome = 'ok') =>
  operations.filter((op) => op.f === 'process' && op.key === queue && op.outcome === outcome);

test.each([
  ['yes', true],
  ['no', false],
])('with priorities: %s, urgent jobs overtake a backlog: %s', (priorities, overtakes) => {
  const result = runLines({
    parts: [
      'urgent: { type: clients, rate: 5/s, reads: 0%, calls: jobs }',
      'bulk: { type: clients, rate: 100/s, reads: 0%, until: 2s, priority: 1, calls: jobs }',
      `jobs: { type: queue, deduplication: yes, priorities: ${priorities} }`,
      'work: { type: workers, queue: jobs, service time: 30ms }',
    ],
    promises: ['messages: never lost'],
    seconds: 6,
  });
  const sent = new Map(requestsBetween(result).map(({ input, invokedAt }) => [input, invokedAt]));
  const waits = jobsOf(result, 'jobs')
    .filter(({ input }) => String(input).startsWith('urgent'))
    .map(({ input, invokedAt }) => invokedAt - sent.get(input));
  expect(waits.length).toBeGreaterThan(5);
  expect([Math.max(...waits) < ms(150), result.verdicts[0].status]).toEqual([overtakes, 'held']);
});

test('a bounded queue rejects the share of messages that M/M/1/K predicts, and loses none', () => {
  const result = runLines({
    parts: [
      'users: { type: clients, rate: 4/s, reads: 0%, calls: jobs }',
      'jobs: { type: queue, max length: 3 }',
      'work: { type: workers, queue: jobs, service time: exponential 500ms }',
    ],
    promises: ['messages: never lost'],
    seconds: 300,
  });
  // With a load of 2: 2³ / (1 + 2 + 2² + 2³).
  expect(Math.abs(1 - successRate(result) - 8 / 15)).toBeLessThan(0.05);
  expect(result.status).toBe('held');
});

test('the latency of a job uses no core', () => {
  const doneWith = (field: string): number => {
    const parts = [
      'users: { type: clients, rate: 50/s, reads: 0%, calls: jobs }',
      'jobs: { type: queue }',
      `work: { type: workers, queue: jobs, concurrency: 20, ${field}: 100ms }`,
    ];
    const result = runLines({ parts });
    return jobsOf(result, 'jobs').length / requestsBetween(result).length;
  };
  expect(doneWith('latency')).toBe(1);
  expect(doneWith('service time')).toBeLessThan(0.4);
});

describe('a dead-letter queue', () => {
  const partsWith = (work: string, dead = '', repair = 'calls: db'): string[] => [
    'users: { type: clients, rate: 40/s, reads: 0%, keys: 5, until: 3s, calls: api }',
    'api: { type: server, calls: jobs }',
    'jobs: { type: queue, deduplication: yes, visibility timeout: 200ms, max attempts: 2, dead letter queue: dead }',
    `dead: { type: queue${dead} }`,
    `work: { type: workers, queue: jobs, concurrency: 4, calls: db, ${work} }`,
    ...(repair === '' ? [] : [`repair: { type: workers, queue: dead, ${repair} }`]),
    'db: { type: sql database }',
  ];
  const ids = (jobs): string[] => jobs.map(({ input }) => input).toSorted();

  test.each([
    ['poison messages: 30%', '', []],
    ['error rate: 50%', '', []],
    ['poison messages: 30%', ', max length: 1', []],
    ['poison messages: 30%', '', ['crash: dead, at: 1500ms, for: 2s', 'restart: jobs, at: 3s']],
  ])('gets each message that workers with %s give up on%s %s', (work, dead, faults) => {
    const promises = ['messages: never lost', 'writes: never lost'];
    const result = runLines({ parts: partsWith(work, dead), faults, promises, seconds: 9 });
    const done = ids(jobsOf(result, 'jobs'));
    const repaired = ids(jobsOf(result, 'dead'));
    const accepted = ids(requestsBetween(result).filter(({ outcome }) => outcome === 'ok'));
    expect(repaired.length).toBeGreaterThan(10);
    expect(repaired.length).toBe(counterOf(result, 'jobs', 'queue.dead-lettered'));
    expect([...done, ...repaired]).toEqual(expect.arrayContaining(accepted));
    expect(statusesOf(result)).toEqual(['held']);
  });

  test.each([
    ['poison messages: 30%', ''],
    ['poison messages: 30%', 'inbox: yes, calls: db'],
    ['poison messages: 0%', 'inbox: yes, calls: db'],
  ])('raises no false alarm with %s and the consumer {%s}', (work, repair) => {
    const promises = ['messages: never lost', 'effects: exactly once', 'queue delay: 99% within 500ms'];
    const result = runLines({ parts: partsWith(`inbox: yes, ${work}`, '', repair), promises });
    expect(statusesOf(result)).toEqual(['held']);
  });

  test('that loses its disk has lost messages', () => {
    const parts = partsWith('poison messages: 30%', '', '');
    const result = runLines({ parts, faults: ['wipe: dead, at: 3s'], promises: ['messages: never lost'] });
    // The dead-letter queue took traffic and is down at the end, so its own verdict is undecided.
    expect(statusesOf(result)).toEqual(['violated', 'undecided']);
  });

  test.each([
    [
      ', dead letter queue: jobs',
      'calls: db',
      ['components.jobs.dead letter queue', 'components.dead.dead letter queue'],
    ],
    [', dead letter queue: db', 'calls: db', ['components.dead.dead letter queue']],
    ['', 'calls: jobs', ['components.repair.calls.jobs']],
  ])('with {%s} and the consumer {%s} is rejected', (dead, repair, paths) => {
    expect(problemPaths({ parts: partsWith('cores: 1', dead, repair) })).toEqual(paths);
  });
});
