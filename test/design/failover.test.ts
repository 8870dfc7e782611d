/** A replicated component serves again after it loses its primary, and keeps serving when it loses a standby. */
import { describe, expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { crash, partition, run, schedule, type RunResult } from '../../sim/index.ts';
import { designOf, problemPaths, requestsBetween, runLines, statusesOf, successRate } from '../support/short-timers.ts';

const SAFETY = ['writes: never lost', 'reads: never stale'];

describe.each(['kv store', 'sql database'])('a replicated %s', (type) => {
  const partsWith = (fields: string): readonly string[] => [
    'users: { type: clients, rate: 30/s, reads: 50%, keys: 3, zones: c, calls: api }',
    'api: { type: server, zones: c, calls: { db: { timeout: 700ms } } }',
    `db: { type: ${type}, zones: [a, b], ${fields} }`,
  ];
  const runWith = (fields: string, faults: readonly string[], seconds = 6): RunResult =>
    runLines({ parts: partsWith(fields), faults, seconds, promises: fields.includes('async') ? [] : SAFETY });
  const groups = ['1, sync', '1, semi-sync', '1, async', '2, sync', '3, sync', '3, async'];
  const losses = ['crash: db.1, at: 2s', 'isolate: db.1, at: 2s'];

  test.each(groups.flatMap((replicas) => losses.map((fault) => [replicas, fault])))(
    'with replicas %s serves reads and writes after %s @slow',
    (replicas, fault) => {
      const result = runWith(`replicas: '${replicas}'`, [fault]);
      expect(successRate(result, 2, 2.4)).toBe(0);
      expect(successRate(result, 3.5)).toBe(1);
      expect(result.status).toBe('held');
    },
  );

  test.each([
    ['rate limiter, rate: 100/s', 'crash: db.1'],
    ['rate limiter, rate: 100/s', 'isolate: db.1'],
    ['rate limiter, rate: 100/s', 'crash: db.2'],
    ['load balancer, health check: every 200ms', 'isolate: db.1'],
  ])('serves a %s after %s', (front, fault) => {
    const parts = [
      'users: { type: clients, rate: 30/s, reads: 50%, calls: front }',
      `front: { type: ${front}, calls: db }`,
      `db: { type: ${type}, replicas: '1, sync' }`,
    ];
    expect(successRate(runLines({ parts, faults: [`${fault}, at: 2s`], seconds: 6 }), 3.5)).toBe(1);
  });

  test.each(['a', 'b'])('survives the outage of zone %s', (zone) => {
    const result = runWith("replicas: '1, sync'", [`zone outage: ${zone}, at: 2s`]);
    expect(successRate(result, 3.5)).toBe(1);
    expect(statusesOf(result)).toEqual(['held']);
  });

  test.each(['crash: db.2, at: 2s', 'isolate: db.2, at: 2s', 'partition: [[db.1], [db.2]], at: 2s, for: 1s'])(
    'fails no request with one synchronous standby and %s',
    (fault) => {
      const result = runWith("replicas: '1, sync'", [fault]);
      expect(successRate(result)).toBe(1);
      expect(statusesOf(result)).toEqual(['held']);
    },
  );

  test('lets the old primary rejoin and take over again @slow', () => {
    const result = runWith("replicas: '1, sync'", ['crash: db.1, at: 2s, for: 1500ms', 'crash: db.2, at: 5s'], 9);
    expect(successRate(result, 6.5)).toBe(1);
    expect(statusesOf(result)).toEqual(['held']);
  });

  test('survives the loss of two of three nodes, one after the other @slow', () => {
    const result = runWith("replicas: '2, sync'", ['crash: db.1, at: 2s', 'crash: db.2, at: 4s'], 8);
    expect(successRate(result, 5.5)).toBe(1);
    expect(statusesOf(result)).toEqual(['held']);
  });

  test('does not promote a standby that missed writes, even after the operator restarts', () => {
    const faults = schedule([
      crash({ node: 'db.2', at: '1500ms', for: '2s' }),
      crash({ node: 'db.1', at: '3s', for: '3s' }),
      crash({ node: 'db.operator', at: '3s', for: '100ms' }),
    ]);
    const design = designOf({ parts: partsWith("replicas: '1, sync'"), promises: SAFETY, seconds: 9 });
    const result = run(scenarioOf(design), { seed: '1', faults });
    expect(successRate(result, 3, 6)).toBe(0);
    expect(successRate(result, 7)).toBe(1);
    expect(statusesOf(result)).toEqual(['held']);
  });

  test('with strict serves only reads until the standby is back', () => {
    const result = runWith("replicas: '1, sync', strict: yes", ['kill: db.1, at: 1500ms, for: 3s'], 7);
    const outcomes = new Set(requestsBetween(result, 3, 4.4).map(({ f, outcome }) => `${f} ${outcome}`));
    expect(outcomes).toEqual(new Set(['read ok', 'write fail']));
    expect(successRate(result, 5.3)).toBe(1);
    expect(statusesOf(result)).toEqual(['held']);
  });

  test('rejects strict without synchronous replicas', () => {
    expect(problemPaths({ parts: partsWith("replicas: '1, async', strict: yes") })).toEqual(['components.db.strict']);
  });

  test.each(['1, sync', '2, sync'])('with replicas %s serves no stale read from a deposed primary', (replicas) => {
    const parts = [
      'near: { type: clients, rate: 40/s, keys: 1, calls: { db: { timeout: 2s } } }',
      'far: { type: clients, rate: 40/s, reads: 0%, keys: 1, calls: { db: { timeout: 100ms } } }',
      `db: { type: ${type}, replicas: '${replicas}', failover: after 100ms }`,
    ];
    const others = ['db.2', ...(replicas === '1, sync' ? [] : ['db.3']), 'far', 'db.operator'];
    const faults = schedule([partition({ groups: [['db.1', 'near'], others], at: '2s', for: '1500ms' })]);
    const result = run(scenarioOf(designOf({ parts, promises: SAFETY })), { seed: '1', faults });
    expect(requestsBetween(result, 2.1, 3.4).some(({ f, outcome }) => f === 'write' && outcome === 'ok')).toBe(true);
    expect(statusesOf(result)).toEqual(['held']);
  });
});
