/** Reads from replicas, replicas in other regions, planned switchovers and connection limits. */
import { describe, expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { machinesOf } from '../../design/machines.ts';
import { defineActor, ms, run, s, type CallError, type RunResult } from '../../sim/index.ts';
import {
  counterOf,
  designOf,
  problemPaths,
  requestsBetween,
  runLines,
  statusesOf,
  successRate,
  type DesignLines,
} from '../support/short-timers.ts';

const replicaReads = (result: RunResult, nodes = 3): number[] =>
  Array.from({ length: nodes }, (_, i) => counterOf(result, `db.${i + 1}`, 'replica-reads'));

function slowest(result: RunResult, f: string, from = 0): number {
  const requests = requestsBetween(result, from).filter((op) => op.f === f && op.outcome === 'ok');
  expect(requests.length).toBeGreaterThan(5);
  return Math.max(...requests.map(({ invokedAt, completedAt }) => completedAt - invokedAt));
}

const FRONTS = {
  server: 'front: { type: server, calls: db }',
  'rate limiter': 'front: { type: rate limiter, rate: 1000/s, calls: db }',
  'load balancer': 'front: { type: load balancer, health check: 20ms, calls: db }',
  cdn: 'front: { type: cdn, ttl: 1ms, calls: db }',
};

describe.each(['kv store', 'sql database'])('a %s', (type) => {
  const partsWith = (fields: string, { reads = 100, call = '' } = {}): string[] => [
    `users: { type: clients, rate: 40/s, reads: ${reads}%, keys: 3, calls: api }`,
    `api: { type: server, calls: { db: { ${call} } } }`,
    `db: { type: ${type}, ${fields} }`,
  ];

  test('has asynchronous replicas if no mode is given', () => {
    expect(designOf({ parts: partsWith('replicas: 2') }).components).toEqual(
      designOf({ parts: partsWith("replicas: '2, async'") }).components,
    );
  });

  test.each([
    ['replicas: 2', '', [0, 0, 0]],
    ['replicas: 2, read from: replicas', '', [0, 1 / 2, 1 / 2]],
    ['replicas: 2, read from: any', '', [0, 1 / 3, 1 / 3]],
    ['replicas: 2', 'read from: replicas', [0, 1 / 2, 1 / 2]],
    ['replicas: 2, read from: replicas', 'read from: primary', [0, 0, 0]],
  ])('with %s and the call options {%s} spreads the reads', (fields, call, shares) => {
    const result = runLines({ parts: partsWith(fields, { call }), seconds: 4 });
    const total = requestsBetween(result).length;
    expect(successRate(result)).toBe(1);
    for (const [i, reads] of replicaReads(result).entries())
      expect(Math.abs(reads - shares[i] * total)).toBeLessThanOrEqual(shares[i] === 0 ? 0 : 1);
  });

  test.each([...Object.keys(FRONTS), 'client'])('serves a %s from its replicas, and survives losing one', (front) => {
    const result = runLines({
      parts: [
        `users: { type: clients, rate: 40/s, keys: 1000, calls: ${front === 'client' ? 'db' : 'front'} }`,
        ...(front === 'client' ? [] : [FRONTS[front]]),
        `db: { type: ${type}, replicas: 2, read from: replicas }`,
      ],
      faults: ['kill: db.3, at: 2s'],
      seconds: 4,
    });
    const [primary, survivor, lost] = replicaReads(result);
    expect(successRate(result, front === 'load balancer' ? 2.1 : 0)).toBe(1);
    expect([primary, survivor + lost]).toEqual([
      0,
      requestsBetween(result).filter(({ outcome }) => outcome === 'ok').length,
    ]);
    expect(lost).toBeGreaterThan(5);
  });

  test('reads from the primary only while no replica is up', () => {
    const parts = partsWith('replicas: 1, read from: replicas');
    const result = runLines({ parts, faults: ['kill: db.2, at: 2s, for: 1s'], seconds: 7 });
    const onPrimary = requestsBetween(result).length - replicaReads(result)[1];
    expect(successRate(result)).toBe(1);
    expect(onPrimary).toBeGreaterThanOrEqual(requestsBetween(result, 2, 3).length - 1);
    expect(onPrimary).toBeLessThanOrEqual(requestsBetween(result, 2, 4.2).length);
  });

  test('keeps serving reads during a failover, and then avoids the new primary', () => {
    const parts = partsWith('replicas: 2, read from: replicas');
    const result = runLines({ parts, faults: ['kill: db.1, at: 2s'], seconds: 6 });
    expect(successRate(result)).toBe(1);
    expect(replicaReads(result)[2]).toBeGreaterThan(requestsBetween(result, 3).length);
  });

  test('ejects a silent replica', () => {
    const parts = partsWith('replicas: 2, read from: replicas', { call: 'timeout: 100ms' });
    const result = runLines({ parts, faults: ['isolate: db.2, at: 2s'] });
    expect(successRate(result, 2, 2.2)).toBeLessThan(1);
    expect(successRate(result, 2.6)).toBe(1);
  });

  test.each([
    ['primary', 'held'],
    ['replicas', 'violated'],
  ])('with lag and reads from %s has `reads: never stale` %s, and loses no write', (from, status) => {
    const parts = partsWith(`replicas: 1, replication lag: 200ms, read from: ${from}`, { reads: 50 });
    const { verdicts } = runLines({ parts, promises: ['reads: never stale', 'writes: never lost'], seconds: 4 });
    expect(verdicts.map((verdict) => verdict.status)).toEqual([status, 'held']);
  });

  test('returns written values from a replica, and forgets those that a failover has lost', () => {
    const result = runLines({
      parts: [
        'early: { type: clients, rate: 20/s, reads: 0%, keys: 1, until: 2900ms, calls: db }',
        'late: { type: clients, rate: [0/s, 20/s from 6s], keys: 1, calls: db }',
        `db: { type: ${type}, replicas: 2, read from: any }`,
      ],
      faults: ['partition: [[db.1, db.3], [db.2]], at: 2s, for: 1s', 'crash: [db.1, db.3], at: 2950ms, for: 1500ms'],
      seconds: 8,
    });
    const lastKept = requestsBetween(result, 0, 2).at(-1);
    expect(new Set(requestsBetween(result, 6).map(({ output }) => output))).toEqual(new Set([lastKept.input]));
    expect(Math.min(replicaReads(result)[0], replicaReads(result)[2])).toBeGreaterThan(0);
  });

  test.each([
    ['', 0.01],
    [', apply time: 2ms', 0.002],
  ])('spends CPU on each replica for every write%s', (fields, cost) => {
    const parts = partsWith(`replicas: 2, read from: replicas, cores: 1, service time: 10ms${fields}`, { reads: 50 });
    const result = runLines({ parts });
    const writes = requestsBetween(result).filter(({ f }) => f === 'write').length;
    const busy = result.metrics.gauges.find(({ scope, name }) => scope === 'db.2' && name === 'cpu.busy');
    // The gauge starts with the first request, after about 1 s of 5.
    expect((busy.mean * 4) / (replicaReads(result)[1] * 0.01 + writes * cost)).toBeCloseTo(1, 1);
  });

  test.each(['', ', replicas: 1, read from: replicas'])('rejects requests above `max connections`%s', (fields) => {
    const result = runLines({
      parts: [
        'users: { type: clients, rate: 200/s, calls: db }',
        `db: { type: ${type}, cores: 10, service time: 10ms, max connections: 2${fields} }`,
      ],
      seconds: 7,
    });
    // Erlang B for 2 servers and a load of 2: 2 / (1 + 2 + 2).
    expect(Math.abs(1 - successRate(result) - 0.4)).toBeLessThan(0.05);
  });

  describe('in two regions', () => {
    const inWest = (fields: string): string[] => [
      'users: { type: clients, rate: 30/s, reads: 50%, keys: 3, region: west, calls: api }',
      'api: { type: server, region: west, calls: db }',
      `db: { type: ${type}, regions: [east, west], ${fields} }`,
    ];

    test('serves the nearest reads locally, and writes remotely', () => {
      const result = runLines({ parts: inWest('replicas: 1, read from: nearest'), seconds: 4 });
      expect(slowest(result, 'read')).toBeLessThan(ms(20));
      expect(slowest(result, 'write')).toBeGreaterThan(ms(60));
    });

    test.each([
      ['1', undefined],
      ["'1, sync'", undefined],
      ["'1, sync'", '{ between regions: 150ms }'],
    ])('with replicas %s and the network %s fails over when a region is down', (replicas, network) => {
      const result = runLines({
        parts: inWest(`replicas: ${replicas}`),
        faults: ['region outage: east, at: 3s'],
        promises: replicas === '1' ? [] : ['writes: never lost', 'reads: never stale'],
        seconds: 8,
        network,
      });
      expect([successRate(result, 0, 2), successRate(result, 6)]).toEqual([1, 1]);
      expect(slowest(result, 'write', 6)).toBeLessThan(ms(20));
      expect(result.status).toBe('held');
    });
  });

  describe('with a planned switchover', () => {
    function switchOver(lines: DesignLines, request: object): { result: RunResult; responses: unknown[] } {
      const scenario = scenarioOf(designOf(lines));
      const responses: unknown[] = [];
      function* operate(ctx, operator) {
        yield* ctx.sleep(s(2));
        responses.push(yield* ctx.call(operator, 'replicationLag', {}));
        try {
          responses.push(yield* ctx.call(operator, 'switchover', request, { timeout: s(10) }));
        } catch (error) {
          responses.push((error as CallError).code);
        }
      }
      const build = (context) => {
        const operator = context.world.ref('db.operator');
        const parts = scenario.build(context);
        const start = (_state, ctx) => ctx.spawn(operate(ctx, operator));
        context.world.node('admin', { actor: defineActor({ role: 'admin', init: () => ({}), start }) });
        return parts;
      };
      return { result: run({ ...scenario, build }, { seed: '1', reruns: false }), responses };
    }
    const promises = ['writes: never lost', 'reads: never stale'];

    test.each(['replicas: 2, replication lag: 500ms', "replicas: '2, sync', regions: [east, west]"])(
      'and %s loses no write',
      (fields) => {
        const lines = { parts: partsWith(fields, { reads: 50 }), promises, seconds: 7 };
        const { result, responses } = switchOver(lines, { to: ['db.2'] });
        expect(responses).toMatchObject([{ primary: 'db.1' }, { primary: 'db.2' }]);
        if (fields.includes('lag')) expect(responses[0].behind['db.2']).toBeGreaterThan(3);
        expect(statusesOf(result)).toEqual(['held']);
        expect(successRate(result, 5)).toBe(1);
      },
    );

    test('to a node that is down gives up without disturbing the primary', () => {
      const lines = { parts: partsWith('replicas: 2', { reads: 50 }), faults: ['crash: db.2, at: 1500ms'] };
      const { result, responses } = switchOver(lines, { to: ['db.2'], maxWait: s(1) });
      expect([responses[1], successRate(result)]).toEqual(['not-caught-up', 1]);
    });

    test('replaces a failed primary if failover is manual', () => {
      const parts = partsWith('replicas: 2, failover: never', { reads: 50 });
      const { result, responses } = switchOver({ parts, faults: ['crash: db.1, at: 1200ms'] }, { to: ['db.3'] });
      expect(responses).toMatchObject([{ primary: '' }, { primary: 'db.3' }]);
      expect(successRate(result, 3)).toBe(1);
    });
  });
});

test('regions are assigned in turn, and zones in turn within each region', () => {
  const parts = ['api: { type: server, instances: 5, regions: [east, west], zones: [a, b] }'];
  expect(machinesOf(designOf({ parts }))[0].zones).toEqual(['east/a', 'west/a', 'east/b', 'west/b', 'east/a']);
});

test('spare instances and their controller are not machines', () => {
  const parts = ['api: { type: server, instances: 2, autoscale: { min: 2, max: 5 } }'];
  expect(machinesOf(designOf({ parts })).map(({ nodes }) => nodes)).toEqual([['api.1', 'api.2']]);
});

test.each([
  ['server', 'db', 'read from: replicas', 'components.db.read from'],
  ['server', 'db', 'apply time: 1ms', 'components.db.apply time'],
  ['server', '{ db: { read from: any } }', 'cores: 1', 'components.front.calls.db.read from'],
  ['load balancer', 'db', 'replicas: 1, read from: nearest', 'components.db.read from'],
])('a %s that calls %s with %s is rejected', (type, calls, fields, path) => {
  const parts = [`front: { type: ${type}, calls: ${calls} }`, `db: { type: kv store, ${fields} }`];
  expect(problemPaths({ parts })).toEqual([path]);
});
