/** The answers that Kafka's documentation gives, and the laws of logs and consumer groups. */
import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { summariseRun } from '../../../reports/index.ts';
import { baselineRun, faultImpact, singleFaults } from '../../../sim/experiment/weak-points.ts';
import { nemesisOf } from '../../../sim/run/topology-of.ts';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const design = ({
  type = 'kafka',
  seconds = 8,
  users = 'rate: 10/s',
  log = '',
  group = '',
  calls = 'calls: mail,',
  more = '',
  faults = '',
  actions = '',
  checks = 'effects: exactly once',
}) => `
duration: ${seconds}s
components:
  users: { type: clients, reads: 0%, skew: uniform, calls: log, ${users} }
  log: { type: ${type}, ${log} }
  group: { type: consumer group, source: log, ${calls} ${group} }
  ${calls && 'mail: { type: courier, deduplication: no }'}
  ${more}
faults: [${faults}]
actions: [${actions}]
checks: { ${checks} }
intended: { unplaced-component: Only the brokers fail. }`;

const NEUTRAL = 'partitioned log';
const KEPT = 'messages: never lost';
const scenario = (options) => scenarioOf(parseDesign(`question: q${design(options)}`, 'design').design);
const statuses = (options, key, ...values) => values.map((value) => statusOf(design({ ...options, [key]: value })));

describe('brokers', () => {
  test('the page cache survives a killed process, and a power loss only once it is written back', () => {
    const options = { seconds: 18, log: 'replication factor: 1', users: 'rate: 10/s, until: 3s', checks: KEPT };
    const [crash, kill] = ['crash', 'kill'].map((kind) => `{ ${kind}: log.brokers, at: 5s, for: 1s }`);
    expect(statuses(options, 'faults', crash, kill)).toEqual(BOTH_WAYS);
    const flushed = ['brokers: 1, flush interval: 1s', 'brokers: 1, fsync: always'];
    expect(statuses({ ...options, faults: crash }, 'log', ...flushed)).toEqual(['held', 'held']);
    expect(statusOf(design({ ...options, type: NEUTRAL, faults: crash, log: 'fsync: never' }))).toBe('violated');
  });

  test('a fault that names the log affects its brokers', () => {
    const options = { seconds: 18, users: 'rate: 10/s, until: 3s', checks: KEPT };
    expect(statuses({ ...options, faults: '{ crash: log, at: 4s, for: 1s }' }, 'type', 'kafka', NEUTRAL)).toEqual(
      BOTH_WAYS,
    );
    expect(statusOf(design({ ...options, type: NEUTRAL, faults: '{ destroy: log, at: 4s }' }))).toBe('violated');
  });

  test('writes wait for the session of a dead broker to expire @slow', () => {
    const result = simulate(design({ seconds: 15, faults: '{ crash: log.brokers.1, at: 2s }', checks: KEPT }));
    const resumed = result.operations.find(({ outcome, invokedAt }) => outcome === 'ok' && invokedAt > 2.1e6);
    expect(resumed.completedAt / 1e6).toBeCloseTo(11, 0);
    expect(result.status).toBe('held');
  });

  test.each(['zone', 'region'])('a log survives the loss of its first %s, but not of a majority @slow', (place) => {
    const log = `${place}: [a, b, c], min in sync replicas: 1`;
    const faults = ['[a, b]', 'a'].map((lost) => `{ ${place} outage: ${lost}, at: 2s }`);
    expect(statuses({ type: NEUTRAL, seconds: 10, log, checks: 'availability: 70%' }, 'faults', ...faults)).toEqual(
      BOTH_WAYS,
    );
  });

  test('no zone holds two replicas of a partition, although it has two brokers @slow', () => {
    const log = 'brokers: 4, partitions: 4, zones: [a, b, c]';
    const faults = '{ zone outage: a, at: 2s }';
    expect(statusOf(design({ type: NEUTRAL, seconds: 14, log, faults, checks: 'availability: 80%' }))).toBe('held');
  });

  test('a partition from all brokers stops a caller, and one from the majority deposes a leader @slow', () => {
    const sides = ['[users], [log.brokers]', '[log.brokers.1], [log.brokers.2, log.brokers.3]'];
    const faults = sides.map((one) => `{ partition: [${one}], at: 2s }`);
    expect(statuses({ type: NEUTRAL, seconds: 12, checks: 'availability: 75%' }, 'faults', ...faults)).toEqual(
      BOTH_WAYS,
    );
  });

  test('a partition that names `kafka` cuts a consumer off from its brokers, unless it names them too', () => {
    const faults = ['[group], [log]', '[group, log.brokers], [log]'].map(
      (one) => `{ partition: [${one}], at: 2s, for: 2s }`,
    );
    expect(statuses({ checks: 'consumer lag: < 1s' }, 'faults', ...faults)).toEqual(BOTH_WAYS);
  });

  test.each([
    ['partition one way: log -> group', 'consumer lag: < 1s', 'violated'],
    ['partition one way: log -> group', 'latency: p99 < 500ms', 'held'],
    ['partition partial: [[group, log]]', 'consumer lag: < 1s', 'violated'],
    ['clog: users -> log.brokers', 'latency: p99 < 500ms', 'violated'],
    ['clog: log -> log.brokers.1', 'latency: p99 < 500ms', 'violated'],
    ['clog: log -> log.brokers.3', 'latency: p99 < 500ms', 'held'],
  ])('with `%s`, `%s` is %s', (fault, checks, status) => {
    const { verdicts } = simulate(design({ users: 'rate: 20/s', faults: `{ ${fault}, at: 2s, for: 2s }`, checks }));
    expect(verdicts[0].status).toBe(status);
  });

  test('of two brokers, only the first is a voter', () => {
    const options = { type: NEUTRAL, seconds: 12, log: 'brokers: 2, min isr: 1', checks: 'availability: 75%' };
    expect(statuses(options, 'faults', ...[1, 2].map((n) => `{ crash: log.brokers.${n}, at: 2s }`))).toEqual(BOTH_WAYS);
  });

  test('a side of a partition can be the node of a step', () => {
    const faults = '{ partition: [[$peer], [log.brokers]], after: { receives: ask, node: log }, for: 3s }';
    expect(statusOf(design({ faults, checks: 'availability: 90%' }))).toBe('violated');
  });

  test('destroying every replica of a partition loses its messages', () => {
    const options = { type: NEUTRAL, faults: '{ destroy: log.brokers.1, at: 3s }', checks: KEPT };
    expect(statuses(options, 'log', 'replication factor: 1', 'acks: -1')).toEqual(BOTH_WAYS);
  });

  test('lost messages do not wait', () => {
    const faults = '{ partition: [[log.brokers.1], [log.brokers.2, log.brokers.3]], at: 2s, for: 2s }';
    const checks = `${KEPT}, consumer lag: < 4s`;
    const { verdicts, metrics } = simulate(
      design({ type: NEUTRAL, log: 'acks: 1', users: 'rate: 10/s, until: 4s', faults, checks }),
    );
    expect(verdicts.map(({ status }) => status)).toEqual(BOTH_WAYS);
    expect(metrics.gauges.find(({ name }) => name === 'waiting').value).toBe(0);
  });

  test('an idle consumer is not the bottleneck while its log withholds messages', () => {
    const faults = '{ partition: [[log.brokers.1], [log.brokers.2, log.brokers.3]], at: 2s, for: 3s }';
    const result = simulate(design({ log: 'acks: 1', users: 'rate: 30/s', faults }));
    expect(summariseRun(result).bottleneck.saturated).toBe(false);
  });

  test('scans and searches fault only machines, and a slow failover is no single point of failure @slow', () => {
    const takesDown = (options) => {
      const one = scenario({ users: 'rate: 20/s', ...options });
      const baseline = baselineRun(one);
      const targets = singleFaults(one, baseline).flatMap(({ nodes }) => nodes);
      expect(targets.filter((id) => /^log(?!\.brokers)/.test(id))).toEqual([]);
      const nodes = ['log.brokers.1', targets.find((id) => id.startsWith('group'))];
      return nodes.map((id) => faultImpact(one, { kind: 'kill', nodes: [id] }, baseline).takesDown);
    };
    expect(takesDown({ group: 'instances: 2' })).toEqual([false, false]);
    expect(takesDown({ log: 'min in sync replicas: 3' })).toEqual([true, true]);
    expect(nemesisOf(scenario({})).limits.spare).toEqual(['log', 'log.controller', 'log.groups', 'log.transactions']);
  });
});

describe('consumer groups', () => {
  test.each(['instances', 'concurrency', 'cores'])('capacity follows %s, and not partitions', (field) => {
    const groups = [1, 4].map((n) => `service time: 170ms, ${field}: ${n}`);
    expect(statuses({ log: 'partitions: 4', checks: 'consumer lag: < 2s' }, 'group', ...groups)).toEqual(BOTH_WAYS);
  });

  test('a thread waits for its calls', () => {
    const more = 'api: { type: server, cores: 4, service time: 170ms }';
    const options = { log: 'partitions: 4', calls: 'calls: [api, mail],', more, checks: 'consumer lag: < 2s' };
    expect(statuses(options, 'group', '', 'concurrency: 4')).toEqual(BOTH_WAYS);
  });

  test('transactions add little to the wait of M/D/1 @slow', () => {
    const options = { type: NEUTRAL, seconds: 6, users: 'rate: 80/s', log: 'partitions: 1', calls: '' };
    const { verdicts } = simulate(
      design({ ...options, group: 'service time: 10ms', checks: 'consumer lag: p50 < 30ms' }),
    );
    expect(verdicts[0].measured.value).toBeGreaterThan(0.5);
  });

  test('a pause repeats messages only if it outlasts the session', () => {
    const options = { seconds: 10, faults: '{ pause: group.1, at: 3s, for: 3s }' };
    expect(statuses(options, 'group', 'instances: 2, session timeout: 1s', 'instances: 2')).toEqual(BOTH_WAYS);
  });

  test('a crash repeats the messages since the last automatic commit, once the session has expired', () => {
    const options = { users: 'rate: 10/s, until: 3s', faults: '{ crash: group, at: 4s, for: 1s }' };
    expect(statuses(options, 'seconds', 8, 52)).toEqual(['undecided', 'violated']);
    expect(statuses(options, 'group', 'commit: after', 'auto commit interval: 500ms')).toEqual(['held', 'held']);
  });

  test('a batch that outlasts the poll interval is repeated', () => {
    const slow = 'service time: 400ms, max poll interval: 1s, heartbeat interval: 200ms';
    const options = { seconds: 14, users: 'rate: 20/s, until: 2s' };
    expect(statuses(options, 'group', slow, `${slow}, max poll records: 2`)).toEqual(BOTH_WAYS);
  });

  test('a loss after an early commit names the group', () => {
    const group = 'commit: before, service time: 200ms';
    const { verdicts } = simulate(design({ group, faults: '{ crash: group, at: 4s, for: 1s }' }));
    expect(verdicts[0].message).toContain('committed by group');
  });

  test.each(['calls: mail,', ''])('scaling out and in repeats nothing, and waits for no session (%s)', (calls) => {
    const actions = '{ scale: group, to: 2, at: 2s }, { scale: group, to: 1, at: 7s }';
    const checks = 'effects: exactly once, consumer lag: < 4s';
    const result = simulate(design({ seconds: 14, calls, group: 'service time: 50ms', actions, checks }));
    expect(result).toMatchObject({ status: 'held', diagnostics: [] });
    expect(total(result, 'group.2', 'consumed')).toBeGreaterThan(5);
    expect(total(result, 'group.2', 'consumed')).toBeLessThan(35);
  });

  test.each(['calls: mail,', ''])('a poison message blocks its partition, or is dropped (%s)', (calls) => {
    expect(statuses({ calls }, 'group', 'poison: 10%', 'poison: 10%, max attempts: 2')).toEqual([
      'undecided',
      'violated',
    ]);
  });

  test.each([
    ['queue', 'dead', 'calls: mail,'],
    ['kafka', 'dead.brokers', ''],
  ])('dead letters are kept for as long as their %s is', (type, holder, calls) => {
    const group = 'poison: 20%, max attempts: 2, dead letter queue: dead';
    const options = { calls, group, users: 'rate: 10/s, until: 4s', more: `dead: { type: ${type} }` };
    const result = simulate(design({ ...options, checks: `effects: exactly once, ${KEPT}` }));
    expect(result).toMatchObject({ status: 'held', diagnostics: [] });
    expect(statusOf(design({ ...options, faults: `{ destroy: ${holder}, at: 6s }` }))).toBe('violated');
  });

  test('an overload of every partition asks for partitions', () => {
    const checks = 'effects: exactly once, consumer lag: < 20s';
    const { verdicts } = simulate(design({ users: 'rate: 30/s', group: 'instances: 3, service time: 300ms', checks }));
    expect(verdicts.map(({ message }) => message.includes('`partitions`'))).toEqual([true, true]);
  });
});

test.each([
  ['log', 'acks: 1, min in sync replicas: 2', 0],
  ['log', 'acks: 0, producer retries: 3', 0],
  ['group', 'instances: 3', 0],
  ['group', 'concurrency: 1, cores: 2', 0],
  ['group', 'commit: after, auto commit interval: 1s', 1],
])('a %s with `%s` has %i gaps, because Kafka ignores the same settings', (key, fields, gaps) => {
  expect(scenario({ [key]: fields }).warnings({})).toHaveLength(gaps);
});

test.each([
  ['log', 'replication factor: 3, brokers: 2', 'brokers'],
  ['group', 'heartbeat interval: 50s', 'heartbeat interval'],
  ['group', 'max attempts: 1, dead letter queue: log', 'dead letter queue'],
  ['group', 'max attempts: 1, dead letter queue: mail', 'dead letter queue'],
])('a %s with `%s` is rejected', (key, fields, field) => {
  expect(errorsIn(design({ [key]: fields }))).toEqual([`components.${key}.${field}`]);
});
