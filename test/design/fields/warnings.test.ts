import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';
import { noticedIn } from '../../support/run-design.ts';

const parse = (options: string) =>
  parseDesign(
    `question: x
duration: 3s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, calls: { auth: { ${options} } } }
  auth: { type: server }
checks: { availability: 50% }`,
    'design',
  );
const warningsOf = (options: string, params = {}) =>
  noticedIn(run(scenarioOf(parse(options).design), { seed: '1', params }));
const PATH = 'components.api.calls.auth.backoff';

describe('an option without effect', () => {
  test('is a gap with a place, and the design runs', () => {
    expect(parse('backoff: 1s')).toMatchObject({ problems: [], warnings: [{ line: 5, path: PATH }] });
    expect(warningsOf('backoff: 1s')).toMatchObject([
      { subject: PATH, message: expect.stringContaining(`line 5, ${PATH}`) },
    ]);
  });

  test('is evaluated with the parameters of the run', () => {
    expect(warningsOf('backoff: 1s', { 'api.auth.retries': '2' })).toEqual([]);
    expect(warningsOf('', { 'api.auth.backoff': '1s' })).toMatchObject([
      { code: 'ineffective-setting', subject: PATH },
    ]);
  });

  test('is not reported if it serves another variant', () => {
    expect(warningsOf('backoff: 1s, retries: 0 | 2')).toEqual([]);
    expect(warningsOf('backoff: 1s | 2s, timeout: 1s | 2s')).toHaveLength(1);
  });

  test('is not reported if a parameter has switched it off', () => {
    expect(warningsOf('backoff: 1s, retries: 2', { 'api.auth.retries': '0' })).toEqual([]);
    expect(warningsOf('backoff: 1s', { 'users.rate': '40/s' })).toHaveLength(1);
  });

  test.each(['parallel: yes', 'optional: yes, fallback: empty'])('is no gap if it is redundant: %s', (options) => {
    expect(warningsOf(options)).toEqual([]);
  });

  test('is not reported beside errors', () => {
    expect(parse('backoff: 1s, retries: many')).toMatchObject({ problems: [{ line: 5 }], warnings: [] });
  });
});

test.each([
  [{ duration: '2s' }, ['components.users']],
  [{ duration: '2s', 'users.until': '1.9s' }, []],
  [{ duration: '2.5s' }, []],
])('with %j, the clients without time for a request are %j', (params, subjects) => {
  const diagnostics = warningsOf('', params);
  expect(diagnostics.filter(({ code }) => code === 'ineffective-setting').map(({ subject }) => subject)).toEqual(
    subjects,
  );
});

test.each([
  ['1h', []],
  ['1000h', ['components.db']],
])('the heartbeats of Raft in %s count as periodic events', (duration, paths) => {
  const components = '{ users: { type: clients, rate: 1/s, until: 5s, calls: db }, db: { type: raft store } }';
  const { problems } = parseDesign(`question: x\nduration: ${duration}\ncomponents: ${components}`, 'design');
  expect(problems.map(({ path }) => path)).toEqual(paths);
});

test.each([
  ['0', []],
  ['1ms', []],
  ['1us', ['components.events.flush interval']],
])('a log’s flush interval of %s counts as periodic events', (interval, paths) => {
  const components = `{ users: { type: clients, rate: 1/s, reads: 0%, calls: events }, events: { type: kafka, flush interval: ${interval} } }`;
  const { problems } = parseDesign(`question: x\nduration: 100s\ncomponents: ${components}`, 'design');
  expect(problems.map(({ path }) => path)).toEqual(paths);
});

describe.each([
  ['workers, queue: jobs', 'queue'],
  ['log processor, source: jobs', 'partitioned log'],
])('a call of the type %s', (consumer, source) => {
  test.each([
    ['', 'pool: 2', true],
    ['', 'bulkhead: 2', true],
    ['concurrency: 1', 'connections: multiplexed', true],
    ['', 'connections: pooled', false],
    ['concurrency: 2', 'pool: 1', false],
    ['cores: 2', 'pool: 1', source === 'queue'],
    ['', 'pool: 1, hedge: 5ms', false],
    ['', 'pool: 1, times: 2, parallel: yes', false],
  ])('with { %s } and { %s } has a warning that no calls overlap: %s', (threads, options, isWarned) => {
    const text = `question: x
components:
  users: { type: clients, rate: 5/s, calls: jobs }
  jobs: { type: ${source} }
  it: { type: ${consumer}, calls: { api: { ${options} } }, ${threads} }
  api: { type: server }`;
    const { problems, warnings } = parseDesign(text, 'design');
    expect(problems).toEqual([]);
    expect(warnings.some(({ path }) => path.startsWith('components.it.calls.api.'))).toBe(isWarned);
  });
});

test.each([
  ['sql database', 'instances: 2', '', true],
  ['sql database', 'instances: 200', '', false],
  ['sql database', 'autoscale: { max: 200, queue depth: 5 }', '', false],
  ['sql database', '', 'others: { type: clients, rate: 5/s, calls: db }', false],
  ['kv store, max connections: 1', 'instances: 2', '', false],
  ['kv store', 'instances: 200', '', true],
])('a pool for one thread in front of a %s, with { %s%s }, has a warning: %s', (store, size, others, isWarned) => {
  const text = `question: x
components:
  users: { type: clients, rate: 5/s, calls: jobs }
  jobs: { type: queue }
  it: { type: workers, queue: jobs, calls: { db: { pool: 1 } }, ${size} }
  db: { type: ${store} }
  ${others}`;
  const { problems, warnings } = parseDesign(text, 'design');
  expect(problems).toEqual([]);
  expect(warnings.some(({ path }) => path === 'components.it.calls.db.pool')).toBe(isWarned);
});
