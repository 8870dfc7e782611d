/** `weak-points` and `recovery` for shards, queues, workers and lost data. */
import { describe, expect, test } from '@jest/globals';
import { isWeakPoint } from '../../../reports/experiment/weak-points-text.ts';
import { weakPointsText } from '../../../reports/index.ts';
import { baselineRun, faultImpact, run } from '../../../sim/index.ts';
import { aftermathOf } from '../../../sim/run/aftermath.ts';
import { runDesign, scenarioFrom, verdictOf } from '../../support/short-timers.ts';

const design = (components, { users = '', faults = '', checks = '', seconds = 10 } = {}) => `
question: Does it survive?
duration: ${seconds}s
components:
  users: { type: clients, ${users || 'rate: 30/s, reads: 0%'}, keys: 5000, skew: uniform, calls: { web: { retries: 1 } } }
${components.map((line) => `  ${line}`).join('\n')}
faults: [${faults}]
checks: { ${checks} }`;

const web = (calls) => `web: { type: server, instances: 2, calls: ${calls} }`;
const store = (fields) => [web('rows'), `rows: { type: kv store, ${fields} }`];
const queued = (workers = '', call = '{}') => [
  web(`{ tasks: ${call} }`),
  'tasks: { type: queue }',
  `crew: { type: workers, queue: tasks, ${workers} }`,
];

const logged = (instances) => [
  web('feed'),
  'feed: { type: partitioned log, partitions: 3 }',
  `reader: { type: log processor, source: feed, commit: after, instances: ${instances} }`,
];
const aggregated = [
  web('taps'),
  'taps: { type: stream }',
  'sums: { type: window aggregator, source: taps, instances: 3, size: 2s }',
];

/** Returns the impact of killing each of these nodes or groups of nodes. */
function killed(text, ...targets) {
  const scenario = scenarioFrom(text);
  const baseline = baselineRun(scenario, { seed: '1' });
  return targets.map((nodes) => faultImpact(scenario, { kind: 'kill', nodes: [nodes].flat() }, baseline));
}

const down = ({ service }) => service.filter(({ level }) => level === 'down');
const conclusion = (impacts) => weakPointsText(impacts).split('\n')[0];

describe('weak-points', () => {
  test.each([2, 48])('finds that one of %i shards without replicas is a single point of failure @slow', (shards) => {
    const [impact] = killed(design(store(`shards: ${shards}`)), 'rows-2');
    expect(down(impact)).toMatchObject([{ shard: 'rows-2' }]);
    expect(conclusion([impact])).toMatch(/single point of failure: rows-2$/);
  });

  test('clears a replicated shard, but not both of its nodes @slow', () => {
    const text = design(store('shards: 4, replicas: "1, sync"'), { seconds: 16 });
    const impacts = killed(text, 'rows-2.1', 'web.1', ['rows-2.1', 'rows-2.2']);
    expect(impacts.map(({ takesDown }) => takesDown)).toEqual([false, false, true]);
    expect(impacts.filter(isWeakPoint)).toEqual([]);
  });

  test('finds the only worker, with the length of its outage, and clears one of two @slow', () => {
    const [only] = killed(design(queued()), 'crew');
    expect(down(only)).toMatchObject([{ work: 'messages of tasks' }]);
    expect(only.longestOutage).toBeGreaterThan(3.5e6);
    expect(killed(design(queued('instances: 2')), 'crew.1').filter(isWeakPoint)).toEqual([]);
  });

  test('finds the only consumer of a log, and clears one of two @slow', () => {
    expect(down(killed(design(logged(1)), 'reader')[0])).toMatchObject([{ work: 'messages to reader' }]);
    expect(killed(design(logged(2)), 'reader.1').filter(isWeakPoint)).toEqual([]);
  });

  test('finds that each instance of an aggregator is the only one for its keys', () => {
    expect(down(killed(design(aggregated), 'sums.2')[0])).toContainEqual(expect.objectContaining({ shard: 'sums.2' }));
  });

  test('finds a shard behind workers @slow', () => {
    const text = design([...queued('instances: 2, calls: rows'), 'rows: { type: kv store, shards: 8 }']);
    expect(down(killed(text, 'rows-5')[0])).toContainEqual(expect.objectContaining({ shard: 'rows-5' }));
  });

  test('finds the only queue behind an async call, which also loses messages', () => {
    expect(killed(design(queued('instances: 2', '{ async: yes }')), 'tasks')).toMatchObject([
      { takesDown: true, dataLoss: { component: 'tasks', unit: 'messages' } },
    ]);
  });

  test.each([
    ['optional', '{ optional: yes, timeout: 20ms }'],
    ['has a fallback', '{ fallback: spare, timeout: 20ms }'],
  ])('clears a callee of workers that is %s @slow', (_, call) => {
    const mailers = ['post: { type: mailer }', ...(call.includes('spare') ? ['spare: { type: mailer }'] : [])];
    const text = design([...queued(`instances: 2, calls: { post: ${call} }`), ...mailers]);
    expect(killed(text, 'post').filter(isWeakPoint)).toEqual([]);
  });

  test('names a node whose loss loses acknowledged writes, even without a check @slow', () => {
    const [lagging, synchronous] = ['"1, async", replication lag: 400ms', '"1, sync"'].map(
      (replicas) => killed(design(store(`replicas: ${replicas}`), { seconds: 16 }), 'rows.1')[0],
    );
    expect(lagging).toMatchObject({ takesDown: false, dataLoss: { component: 'rows', unit: 'writes' } });
    expect(conclusion([lagging])).toMatch(/data is lost if rows\.1 fails/);
    expect([lagging, synchronous].map(isWeakPoint)).toEqual([true, false]);
  });

  test('does not blame a node for messages that are dropped without any fault @slow', () => {
    const parts = queued('instances: 2, poison messages: 10%').with(
      1,
      'tasks: { type: queue, max attempts: 1, visibility timeout: 1s }',
    );
    expect(killed(design(parts), 'web.1').filter(isWeakPoint)).toEqual([]);
  });
});

describe('recovery', () => {
  const recovery = (components, faults, options = {}) =>
    verdictOf(runDesign(design(components, { faults, checks: 'recovery: within 2s', ...options })), 'recovery');

  test('is violated while the keys of one of many shards stay down, as the summary shows', () => {
    const faults = '{ crash: rows-7, at: 4s }';
    const options = { faults, checks: 'recovery: within 2s', users: 'rate: 80/s' };
    const result = runDesign(design(store('shards: 24'), options));
    expect(verdictOf(result, 'recovery').status).toBe('violated');
    expect(result.recovery).toMatchObject([
      { status: 'not recovered', classes: [{ shard: 'rows-7', service: 'down' }] },
    ]);
  });

  test('does not hold for a dead shard with too few requests to show it @slow', () => {
    const statuses = [1, 2, 3, 4, 5, 6].map(
      (n) => recovery(store('shards: 12'), `{ crash: rows-${n}, at: 6s }`, { users: 'rate: 8/s' }).status,
    );
    expect(statuses).not.toContain('held');
  });

  test('is not excused by an endpoint that does not use a dead shard, but holds if the call is optional @slow', () => {
    const statusOf = (call, share) => {
      const endpoints = `web: { type: server, endpoints: { save: { calls: { rows: ${call} } }, ping: {} } }`;
      const users = `rate: 80/s, endpoints: { save: ${share}%, ping: ${100 - share}% }`;
      return recovery(store('shards: 8').with(0, endpoints), '{ crash: rows-3, at: 6s }', { users }).status;
    };
    expect([statusOf('{}', 3), statusOf('{ optional: yes, timeout: 100ms }', 50)]).toEqual(['undecided', 'held']);
  });

  test('holds when the shard returns, although other requests fail at random @slow', () => {
    const parts = store('shards: 32').with(0, 'web: { type: server, error rate: 10%, calls: rows }');
    const options = {
      faults: '{ crash: rows-7, at: 4s, for: 1s }',
      checks: 'recovery: within 2s',
      users: 'rate: 80/s',
    };
    const statuses = ['1', '2', '3'].map((seed) => runDesign(design(parts, options), { seed }).status);
    expect(statuses).toEqual(['held', 'held', 'held']);
  });

  test.each([
    ['the only worker is destroyed', queued(), '{ destroy: crew, at: 4s }', 'violated'],
    ['the only worker returns', queued(), '{ crash: crew, at: 3s, for: 3s }', 'held'],
    ['one of two workers is destroyed', queued('instances: 2'), '{ destroy: crew.1, at: 4s }', 'held'],
    ['the only consumer of a log is destroyed', logged(1), '{ destroy: reader, at: 4s }', 'violated'],
    ['an instance of an aggregator is destroyed', aggregated, '{ destroy: sums.2, at: 4s }', 'violated'],
    ['the queue of an async call is gone', queued('', '{ async: yes }'), '{ destroy: tasks, at: 4s }', 'violated'],
    [
      'a shard behind the workers stays down',
      [...queued('calls: rows'), 'rows: { type: kv store, shards: 4 }'],
      '{ crash: rows-3, at: 4s }',
      'violated',
    ],
    [
      'jobs take longer than the deadline',
      queued('concurrency: 200, latency: 2500ms'),
      '{ crash: crew, at: 4s, for: 1s }',
      'held',
    ],
  ])('if %s @slow', (_, parts, faults, status) => {
    expect(recovery(parts, faults).status).toBe(status);
  });

  test('measures how long jobs fail after the fault, with or without the history @slow', () => {
    const call = '{ post: { circuit breaker: opens after 2 failures for 6s } }';
    const options = { faults: '{ kill: post, at: 4s, for: 1s }', checks: 'recovery: within 2s', seconds: 30 };
    const text = design([...queued(`calls: ${call}`), 'post: { type: server }'], { ...options, users: 'rate: 100/s' });
    const [kept, dropped] = ['keep', 'auto'].map((history) => run(scenarioFrom(text), { seed: '1', history }));
    expect(verdictOf(kept, 'recovery').status).toBe('violated');
    expect(verdictOf(kept, 'recovery').measured.value / 1e6).toBeCloseTo(5, 0);
    expect(aftermathOf(kept)).toEqual({ status: 'recovered', timeUs: verdictOf(kept, 'recovery').measured.value });
    expect([dropped.operations, dropped.verdicts]).toEqual([[], kept.verdicts]);
  });
});

test('a store behind jobs that all fail is not excused by a dead-letter queue @slow', () => {
  const parts = [
    ...queued('calls: relay').with(1, 'tasks: { type: queue, dead letter queue: failed }'),
    'failed: { type: queue }',
    'relay: { type: server, calls: rows }',
    'rows: { type: kv store }',
  ];
  const checks = 'writes: never lost, messages: never lost for tasks';
  const { verdicts } = runDesign(design(parts, { faults: '{ crash: relay, at: 4s }', checks }));
  expect(verdicts.map(({ status }) => status)).toEqual(['undecided', 'undecided']);
});
