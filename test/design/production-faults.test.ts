/** Faults, actions and the names of products have the effects that they have in production. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { kill, minimise, ms, nemesisOf, profileNamed, RandomStream, run, s, schedule } from '../../sim/index.ts';
import { freezeOutsideCore } from '../../sim/search/strategies/quorum-core.ts';
import { acceptingAll, requestsBetween, scenarioFrom, statuses, successRate } from '../support/run-design.ts';
import { total } from './textbook/yaml.ts';

const sourceOf = (name) => readFileSync(`test/fixtures/designs/production/${name}.yaml`, 'utf8');

/** Each of `edits` is a string in the file and its replacement. */
function simulate(name, { edits = [], accepts = false, ...options } = {}) {
  const text = edits.reduce((source, [from, to]) => {
    expect(source).toContain(from);
    return source.replace(from, to);
  }, sourceOf(name));
  const scenario = scenarioFrom(text);
  return run(accepts ? acceptingAll(scenario) : scenario, { seed: '1', ...options });
}

const statusOf = (name, ...edits) => simulate(name, { edits }).status;
const warningsOf = ({ diagnostics }) => diagnostics.map(({ code, cause }) => (cause ? `${code} ${cause}` : code));
const longestRequest = (result) =>
  Math.max(
    ...requestsBetween(result).map(
      ({ invokedAt, completedAt }) => Math.min(completedAt, result.engine.reached) - invokedAt,
    ),
  );

describe('a crashed machine', () => {
  test('makes its callers wait, unlike a killed process or a proxy that resets', () => {
    expect(statusOf('power-loss-answers')).toBe('violated');
    expect(statusOf('power-loss-answers', ['crash:', 'kill:'])).toBe('held');
    expect(statusOf('power-loss-answers', ['faults:', 'network: { reset on crash: yes }\nfaults:'])).toBe('held');
  });

  test('leaves the endpoints of a controlled service after 40 s @slow', () => {
    const edits = [
      ['duration: 15s', 'duration: 55s'],
      ['instances: 2', 'instances: 2, autoscale: { min: 2, max: 2 }'],
      [', retries: 1', ''],
      [', for: 8s', ''],
    ];
    const result = simulate('power-loss-answers', { edits });
    expect([successRate(result, 30, 44) < 1, successRate(result, 48, 54)]).toEqual([true, 1]);
  });

  test('is silent in a zone outage too', () => {
    const edits = [
      ['instances: 2', 'instances: 2, zones: [a, b]'],
      ['rate: 40/s', 'rate: 40/s, zones: b'],
      ['crash: api.1', 'zone outage: a'],
    ];
    expect(statusOf('power-loss-answers', ...edits)).toBe('violated');
  });
});

test.each([
  'power-loss-answers',
  'mysql-semi-sync-loss',
  'mysql-semi-sync-wait',
  'postgres-sync-standby',
  'kafka-restart-in-session',
  'conflicts-hide-outage',
])('%s is violated @slow', (name) => {
  expect(simulate(name).status).toBe('violated');
});

test.each([
  ['quick-restart', 'q1'],
  ['passed-on-reset', 'passed-on-reset'],
  ['majority-start', '1'],
])('%s holds', (name, seed) => {
  expect(simulate(name, { seed }).status).toBe('held');
});

test('outlier detection as in Envoy counts the errors that a server passes on', () => {
  const edits = [['type: load balancer', 'type: load balancer, outlier detection: { max ejected: 50% }']];
  expect(total(simulate('passed-on-reset', { edits }), 'lb', 'ejected')).toBeGreaterThan(0);
});

describe('a system that does no work', () => {
  test('does not recover by rejecting, but may reject as much as before', () => {
    expect(statuses(simulate('conflicts-hide-outage'))).toEqual({ availability: 'held', recovery: 'violated' });
    expect(statusOf('conflicts-hide-outage', ['at: 2s', 'at: 4s, for: 2s'])).toBe('held');
  });

  test('may sell out after a fault', () => {
    const text = `question: Does a sale recover?
duration: 15s
components:
  users: { type: clients, rate: 30/s, reads: 0%, calls: api }
  api: { type: server, calls: { stock: { expected rejection: sold out } } }
  stock: { type: warehouse, stock: 150 }
faults: [{ kill: api, at: 4s, for: 500ms }]
checks: [recovery: within 3s]`;
    expect(run(scenarioFrom(text)).status).toBe('held');
  });

  test('does not recover from a scale-in or a lower limit', () => {
    expect(statusOf('scale-in-recovery')).toBe('violated');
    expect(statuses(simulate('scale-in-recovery', { edits: [['rate: 60/s', 'rate: 15/s']] })).recovery).toBe('held');
    const limited = (to) => [
      ['calls: api }', 'calls: gate }\n  gate: { type: rate limiter, rate: 6000/min, calls: api }'],
      ['scale: api, to: 1', `set limit: gate, to: ${to}`],
    ];
    expect(['20/s', '200/s'].map((to) => statusOf('scale-in-recovery', ...limited(to)))).toEqual(['violated', 'held']);
  });

  const gated = (gate, actions) => `question: Does it recover?
duration: 12s
components:
  users: { type: clients, rate: 40/s, calls: api }
  api: { type: server, calls: { gate: { expected rejection: rate limited } } }
  gate: { type: rate limiter, rate: ${gate}, calls: db }
  db: { type: kv store }
actions: [${actions}]
checks: [recovery: within 3s, reads: never stale]`;

  test.each([
    ['100/s', '{ set limit: gate, to: 0/s, at: 5s }', 'violated'],
    ['[100/s, 5/s from 5s]', '', 'violated'],
    ['[200/s, 100/s from 5s]', '', 'held'],
  ])('with a limit of %s %s and rejected reads, recovery is %s', (gate, actions, status) => {
    const { verdicts } = run(scenarioFrom(gated(gate, actions)));
    expect(verdicts[0].status).toBe(status);
    expect(verdicts[1].status).not.toBe('violated');
  });

  test.each([
    [0, 'violated'],
    [3, 'held'],
  ])('with workers that are scaled in to %i, recovery is %s', (instances, status) => {
    const text = `question: Does the work go on?
duration: 14s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
  crew: { type: workers, queue: jobs, instances: 4, service time: 100ms }
actions: [{ scale: crew, to: ${instances}, at: 5s }]
checks: [recovery: within 3s]`;
    expect(run(scenarioFrom(text)).status).toBe(status);
  });

  test('leaves `exactly once` undecided while its group exceeds the poll interval @slow @long', () => {
    const [verdict] = simulate('stuck-group', { seed: 'r3' }).verdicts;
    expect([verdict.status, verdict.risks.map(({ cause }) => cause)]).toEqual(['undecided', ['poll-interval']]);
    expect(statusOf('stuck-group', ['interval: 5m', 'interval: 8m'], ['6/h', '4/h'])).toBe('held');
  });
});

test('a read model lags unless it states that it does not', () => {
  const withLag = (lag) => statusOf('projection-without-lag', ['source: events', `source: events${lag}`]);
  expect(['', ', lag: 0', ', lag: 100ms'].map(withLag)).toEqual(['violated', 'held', 'violated']);
});

test('a fault on an instance of another variant gets a warning', () => {
  const dropped = (params) =>
    warningsOf(simulate('absent-instance', { params })).filter((code) => code === 'fault-without-effect');
  expect([dropped({}).length, dropped({ 'limiter.store-instances': '3' }).length]).toEqual([2, 0]);
});

test.each([
  'loss: users -> api.3, probability: 50%',
  'partition: [[api.3], [users]]',
  'partition partial: [[users, api.3]]',
])('`%s` is dropped with a warning in a variant without that instance', (fault) => {
  const edits = [
    ['instances: 2', 'instances: 2 | 3'],
    ['crash: api.1', fault],
  ];
  const result = simulate('power-loss-answers', { edits });
  expect([result.schedule, warningsOf(result).includes('fault-without-effect')]).toEqual([[], true]);
  expect(simulate('power-loss-answers', { edits, params: { 'api.instances': '3' } }).schedule).toHaveLength(1);
});

test('a fault on a node that has left a ring gets a warning, if a load balancer lists it', () => {
  const subjects = (...edits) =>
    simulate('removed-ring-members', { edits, accepts: true }).diagnostics.map(({ code }) => code);
  expect(subjects()).toEqual(['ineffective-setting']);
  expect(subjects(['ring.4, ring.5', 'ring.3'])).toEqual([]);
});

describe('SQL products', () => {
  test.each(['mysql', 'mariadb'])('a commit of %s waits for 10 s, and reads do not', (type) => {
    const result = simulate('mysql-semi-sync-wait', {
      edits: [
        ['type: mysql', `type: ${type}`],
        ['reads: 0%', 'reads: 50%'],
      ],
    });
    expect(longestRequest(result)).toBeGreaterThan(s(9.9));
    expect(longestRequest(result)).toBeLessThan(s(10.2));
    expect(successRate(result, 0, 22)).toBe(1);
    const reads = requestsBetween(result, 0, 22).filter(({ f }) => f === 'read');
    expect(Math.max(...reads.map(({ invokedAt, completedAt }) => completedAt - invokedAt))).toBeLessThan(ms(100));
  });

  test('MySQL loses nothing before the timeout, or after its replica has caught up', () => {
    expect(
      statusOf('mysql-semi-sync-loss', ['crash: db.1, at: 25s', 'crash: db.1, at: 12s'], ['for: 21s', 'for: 8s']),
    ).toBe('held');
    const twice = '  - { partition partial: [[db.1, db.2]], at: 22s, for: 4s }\n  - { crash';
    expect(statusOf('mysql-semi-sync-loss', ['for: 21s', 'for: 12s'], ['  - { crash', twice])).toBe('held');
  });

  test('PostgreSQL continues without its standby only under a failover manager', () => {
    expect(statusOf('postgres-sync-standby', ['type: postgres', 'type: postgresql'])).toBe('violated');
    expect(statusOf('postgres-sync-standby', ['type: postgres', 'type: postgres, replica timeout: 1s'])).toBe('held');
    expect(statusOf('postgres-sync-standby', ['type: postgres', 'type: postgres, failover: never'])).toBe('violated');
    expect(statusOf('postgres-sync-standby', ['1, sync', '2, sync'])).toBe('held');
  });

  test('a promoted PostgreSQL standby serves alone, and a blocked primary serves reads', () => {
    const edits = [
      ['kill: db.2, at: 5s, for: 15s', 'kill: db.1, at: 5s, for: 45s'],
      ['duration: 25s', 'duration: 50s'],
    ];
    expect(successRate(simulate('postgres-sync-standby', { edits }), 38, 48)).toBe(1);
    const result = simulate('postgres-sync-standby', { edits: [['reads: 0%', 'reads: 70%']] });
    const outcomes = (kind) =>
      new Set(requestsBetween(result, 7, 17).flatMap(({ f, outcome }) => (f === kind ? outcome : [])));
    expect([outcomes('read'), outcomes('write')]).toEqual([new Set(['ok']), new Set(['info'])]);
  });
});

describe('SQS', () => {
  test('dead-letters a message after ten deliveries', () => {
    const dead = (options) => total(simulate('sqs-redrive-default', options), 'jobs', 'queue.dead-lettered');
    expect(dead()).toBe(0);
    expect(dead({ edits: [['duration: 9s', 'duration: 14s']] })).toBeGreaterThan(0);
  });

  test('warns above the quota of a FIFO queue', () => {
    const warnings = (...edits) => warningsOf(simulate('sqs-fifo-quota', { edits, accepts: true }));
    expect(warnings()).toContain('overload product-quota');
    expect(warnings(['600/s', '200/s'])).toEqual([]);
    expect(warnings(['type: sqs', 'type: queue'])).not.toContain('overload product-quota');
  });

  test('warns about a retry after the deduplication interval @slow', () => {
    const warnings = (...edits) => warningsOf(simulate('sqs-fifo-window', { edits, accepts: true }));
    expect(warnings()).toContain('product-limit deduplication-interval');
    expect(warnings(['backoff: 6m', 'backoff: 2m'])).not.toContain('product-limit deduplication-interval');
  });
});

test('only Kafka makes a restarted broker wait for its old session', () => {
  expect(statusOf('kafka-restart-in-session', ['type: kafka', 'type: kafka, broker session timeout: 1s'])).toBe('held');
  const neutral = 'type: partitioned log, broker session timeout: 9s';
  expect(statusOf('kafka-restart-in-session', ['type: kafka', neutral])).toBe('held');
});

test('`effects` on a consumer group with calls names the group', () => {
  const { problems } = parseDesign(sourceOf('consumer-effects-message'), 'design');
  expect(problems).toMatchObject([{ path: 'checks.effects', message: expect.stringContaining('"group" has `calls`') }]);
});

describe('a search of a design', () => {
  const scenario = scenarioFrom(`question: Do the requests succeed?
duration: 15s
components:
  users: { type: clients, rate: 40/s, calls: api }
  api: { type: server, instances: 3 }
checks: [availability >= 99.9%]`);

  test('leaves crashes permanent, but no kill', () => {
    const { draw, topology } = nemesisOf(scenario);
    const faults = Array.from({ length: 60 }, (_, k) =>
      freezeOutsideCore(draw(profileNamed('crashes'), '1', k), topology, {}, new RandomStream(String(k), 'core'), 0),
    ).flat();
    const outcomesOf = (kind) => new Set(faults.flatMap((fault) => (fault.kind === kind ? fault.stays === true : [])));
    expect([outcomesOf('crash').has(true), outcomesOf('kill')]).toEqual([true, new Set([false])]);
  });

  test('does not shrink a kill to a signal @slow', () => {
    const faults = schedule([kill({ node: 'api.1', at: '5s', for: '8s' })]);
    const { trial } = minimise(scenario, { seed: '1', params: {}, faults }, { property: 'availability', budget: 20 });
    expect(trial.faults.map(({ kind }) => kind)).toEqual(['kill']);
  });
});
