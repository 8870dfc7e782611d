/** Jobs that are interrupted, replaced by a release, or read. */
import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { run, s, type RunResult } from '../../sim/index.ts';
import { counterOf, designOf, problemPaths, runLines, statusesOf } from '../support/run-design.ts';

const jobsOf = ({ operations }: RunResult) => operations.filter(({ f }) => f === 'process');
const cutOff = (result: RunResult) => jobsOf(result).filter(({ error }) => error === 'cut-off');

function runText(components: string, rest: string, params = {}) {
  const { design, problems } = parseDesign(`{ question: x, components: { ${components} }, ${rest} }`, 'design');
  expect(problems).toEqual([]);
  return run(scenarioOf(design as Design), { seed: '1', params });
}

describe('scaling in', () => {
  const scaled = (crew: string, params = {}, queue = '') =>
    runText(
      `users: { type: clients, rate: 10/s, until: 2s, calls: jobs }, jobs: { type: queue, visibility timeout: 50s${queue} },
      crew: { type: workers, queue: jobs, instances: 2, concurrency: 10, cores: 10, ${crew}, calls: db }, db: { type: sql database }`,
      'duration: 150s, actions: [{ scale: crew, to: 1, at: 3s }], checks: { messages: never lost }',
      params,
    );

  test.each(['latency: 5s', 'service time: 5s', 'latency: 5s, inbox: yes'])(
    'interrupts a job with %s after the grace period, and it is delivered again',
    (crew) => {
      const result = scaled(crew, { 'crew.grace-period': '1s' });
      const interrupted = cutOff(result);
      expect(interrupted.length).toBeGreaterThan(0);
      for (const { completedAt, input } of interrupted) {
        expect(completedAt / s(1)).toBeCloseTo(4, 1);
        expect(jobsOf(result).findLast((job) => job.input === input)).toMatchObject({ outcome: 'ok' });
      }
      expect(statusesOf(result)).toEqual(['held']);
    },
  );

  test.each(['unlimited', '10s'])('lets jobs finish within the grace period %s', (grace) => {
    expect(cutOff(scaled('latency: 5s', { 'crew.grace-period': grace }))).toEqual([]);
  });

  test('has the grace period of Kubernetes by default', () => {
    const withJobsOf = (latency) => scaled(`latency: ${latency}`, {}, ', max attempts: 1');
    expect([withJobsOf('40s').status, withJobsOf('5s').status]).toEqual(['violated', 'held']);
  });
});

describe('a release of workers', () => {
  const partsOf = (crew: string, release = '') => [
    'users: { type: clients, rate: 40/s, calls: jobs }',
    'jobs: { type: queue, visibility timeout: 2s }',
    `crew: { type: workers, queue: jobs, instances: 2, concurrency: 40${crew} }`,
    `v2: { type: release, target: crew, at: 2s, startup time: 200ms${release} }`,
  ];
  const stageOf = ({ nodes }: RunResult) => nodes.find(({ id }) => id === 'v2')?.phase;

  test('interrupts the jobs of one instance after the other', () => {
    const result = runLines({ parts: partsOf(', latency: 1s, grace period: 300ms'), seconds: 8 });
    const endsOn = (node: string) =>
      cutOff(result).flatMap(({ client, completedAt }) => (client.startsWith(node) ? completedAt : []));
    expect(Math.max(...endsOn('crew.1'))).toBeLessThan(Math.min(...endsOn('crew.2')));
    expect(Math.min(endsOn('crew.1').length, endsOn('crew.2').length)).toBeGreaterThan(0);
    expect(stageOf(result)).toBe('done');
  });

  test('waits for the jobs if there is no grace period', () => {
    const result = runLines({ parts: partsOf(', latency: 1s'), promises: ['messages: never lost'], seconds: 10 });
    expect([cutOff(result), stageOf(result), statusesOf(result)]).toEqual([[], 'done', ['held']]);
  });

  test('rolls back a canary whose jobs fail', () => {
    const result = runLines({ parts: partsOf('', ', strategy: canary, error rate: 50%'), seconds: 12 });
    expect(counterOf(result, 'crew.1', 'failed')).toBeGreaterThan(20);
    expect(counterOf(result, 'crew.2', 'failed')).toBe(0);
    expect(stageOf(result)).toBe('taken back');
  });

  test('gives its version to an instance that is added later', () => {
    const crew = ', latency: 100ms, autoscale: { max: 3, every: 6s, queue depth: 1 }';
    const result = runLines({ parts: partsOf(crew, ', error rate: 100%'), seconds: 9 });
    expect(counterOf(result, 'crew.3', 'done')).toBe(0);
    expect(counterOf(result, 'crew.3', 'failed')).toBeGreaterThan(0);
  });

  test('has no surge limits', () => {
    expect(problemPaths({ parts: partsOf('', ', max surge: 1') })).toEqual(['components.v2.max surge']);
  });
});

describe('a job', () => {
  const reading = (calls: string) => ({
    parts: [
      'users: { type: clients, rate: 20/s, reads: 0%, calls: api }',
      'api: { type: server, calls: [db, jobs] }',
      'jobs: { type: queue }',
      `crew: { type: workers, queue: jobs, calls: ${calls} }`,
      'db: { type: kv store, replicas: 1, replication lag: 200ms }',
      'other: { type: kv store }',
    ],
    promises: ['reads: never stale for db'],
    seconds: 3,
  });

  test.each([
    ['{ db: { for: reads, read from: replicas } }', 'violated'],
    ['{ db: { read from: replicas } }', 'violated'],
    ['{ db: { for: reads } }', 'held'],
    ['db', 'undecided'],
  ])('with the calls %s leaves `reads` %s', (calls, status) => {
    const result = runLines(reading(calls));
    expect([statusesOf(result), result.diagnostics]).toEqual([[status], []]);
  });

  test('owes a store its write, but nothing for its read', () => {
    const owed = (calls: string) =>
      run(scenarioOf(designOf(reading(calls))), { seed: '1' }).ledger?.find(({ component }) => component === 'other');
    expect(owed('{ other: { for: reads } }')).toBeUndefined();
    expect(owed('{ db: { for: reads }, other: {} }')).toMatchObject({ lost: 0, pending: 0 });
  });
});
