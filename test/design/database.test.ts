/** A `database` has limited capacity, and its replicas work for every component that uses it. */
import { describe, expect, test } from '@jest/globals';
import { s, type RunResult } from '../../sim/index.ts';
import {
  counterOf,
  problemPaths,
  requestsBetween,
  runLines,
  statusesOf,
  successRate,
} from '../support/short-timers.ts';

const direct = (fields: string, rate: number, reads = 50): readonly string[] => [
  `users: { type: clients, rate: ${rate}/s, reads: ${reads}%, keys: 1000, calls: db }`,
  `db: { type: sql database${fields} }`,
];

describe('capacity', () => {
  test('a database with default settings that is 100 times slower violates a latency SLO', () => {
    const design = { parts: direct('', 100), promises: ['latency: 99% within 50ms'] };
    expect(statusesOf(runLines(design))).toEqual(['held']);
    expect(statusesOf(runLines({ ...design, faults: ['slow: db, by: 100x, at: 2s, for: 1s'] }))).toEqual(['violated']);
  });

  test.each(['connections', 'max connections'])('%s rejects the share of requests that Erlang B predicts', (field) => {
    // Two Erlangs offered to two connections: B = 2 / (1 + 2 + 2).
    const result = runLines({ parts: direct(`, service time: 10ms, ${field}: 2`, 200, 100), seconds: 12 });
    expect(1 - successRate(result)).toBeCloseTo(0.4, 1);
    const failed = requestsBetween(result).filter(({ outcome }) => outcome === 'fail');
    expect(counterOf(result, 'db', 'too-many-connections')).toBe(failed.length);
  });

  test.each([
    ['reads', '', 100],
    ['writes', '', 0],
    ['replica reads', ', replicas: 1, read from: replicas', 100],
  ])('%s take the service time of their endpoint', (_, fields, reads) => {
    const fastest = (endpoint: string) => {
      const parts = [
        `users: { type: clients, rate: 5/s, reads: ${reads}%, endpoint: ${endpoint}, calls: db }`,
        `db: { type: sql database, service time: 20ms, endpoints: { report: { service time: 80ms }, plain: {} }${fields} }`,
      ];
      const done = requestsBetween(runLines({ parts })).filter(({ outcome }) => outcome === 'ok');
      return Math.min(...done.map(({ invokedAt, completedAt }) => completedAt! - invokedAt));
    };
    expect([fastest('report'), fastest('plain')].map((us) => Math.floor(us / 20_000))).toEqual([4, 1]);
  });

  test('an endpoint makes no calls', () => {
    const parts = [...direct(', endpoints: { report: { calls: api } }', 1), 'api: { type: server }'];
    expect(problemPaths({ parts })).not.toEqual([]);
  });

  test('unlimited connections queue for the CPU instead', () => {
    const faults = ['slow: db, by: 100x, at: 2s, for: 500ms'];
    expect(successRate(runLines({ parts: direct('', 400), faults }))).toBeLessThan(1);
    expect(successRate(runLines({ parts: direct(', connections: unlimited', 400), faults }))).toBe(1);
  });

  test('connections cannot be given under both names', () => {
    expect(problemPaths({ parts: direct(', connections: 5, max connections: 6', 1) })).toEqual([
      'components.db.max connections',
    ]);
  });

  test.each(['pause: db', 'slow: db, by: 500x', 'clog: shop -> db', 'partition: [[shop], [db]]'])(
    'transactions that time out during %s give their connections back',
    (fault) => {
      const parts = [
        'users: { type: clients, rate: 100/s, reads: 50%, calls: shop }',
        'shop: { type: outbox service, publish: after commit, calls: [db, events] }',
        'db: { type: sql database, max connections: 10 }',
        'events: { type: queue }',
      ];
      const result = runLines({ parts, faults: [`${fault}, at: 1500ms, for: 1s`], seconds: 6 });
      expect(successRate(result, 1.6, 2.2)).toBe(0);
      expect(successRate(result, 4)).toBe(1);
    },
  );
});

describe('replicas', () => {
  const pipeline = (replicas: string, reads: string): readonly string[] => [
    'users: { type: clients, rate: 20/s, reads: 0%, until: 5s, calls: shop }',
    'shop: { type: outbox service, calls: orders }',
    `orders: { type: sql database, replicas: '${replicas}' }`,
    `relay: { type: outbox relay, mode: ${reads}, calls: [orders, events] }`,
    'events: { type: queue, visibility timeout: after 400ms, max attempts: after 20 deliveries }',
    'billing: { type: workers, queue: events, inbox: yes, calls: bills }',
    `bills: { type: sql database, replicas: '${replicas}' }`,
  ];
  const succeeded = (result: RunResult, f: string): ReadonlySet<unknown> =>
    new Set(result.operations.flatMap((one) => (one.f === f && one.outcome === 'ok' ? [one.input.split('/')[0]] : [])));

  test.each([
    ['1, sync', 'polling', 'crash'],
    ['1, sync', 'cdc', 'crash'],
    ['2, semi-sync', 'cdc', 'isolate'],
    ['1, async', 'polling', 'isolate'],
  ])(
    'an outbox pipeline with replicas %s and a relay that reads the %s survives %s of its primaries @slow',
    (replicas, reads, fault) => {
      const faults = [`${fault}: orders.1, at: 2s`, `${fault}: bills.1, at: 3s`];
      const result = runLines({
        parts: pipeline(replicas, reads),
        faults,
        seconds: 8,
        promises: ['effects: exactly once'],
      });
      expect(statusesOf(result)).toEqual(['held']);
      expect(successRate(result, 3.5)).toBe(1);
      const ordered = succeeded(result, 'do');
      const billed = succeeded(result, 'process');
      expect(ordered.size).toBeGreaterThan(30);
      expect([...ordered].filter((order) => !billed.has(order))).toEqual([]);
    },
  );

  test('a relay cannot follow the log of a database with asynchronous replicas', () => {
    expect(problemPaths({ parts: pipeline('1, async', 'cdc') })).toEqual(['components.relay.mode']);
  });

  test.each([
    ["'1, async', replication lag: 300ms", 'violated'],
    ["'1, sync'", 'held'],
  ])('with replicas %s, the checks for lost writes and stale reads after a failover are %s', (replicas, status) => {
    const parts = [
      'writers: { type: clients, rate: 50/s, reads: 0%, keys: 3, until: 2s, calls: db }',
      'readers: { type: clients, rate: 20/s, keys: 3, calls: db }',
      `db: { type: sql database, replicas: ${replicas} }`,
    ];
    const result = runLines({
      parts,
      faults: ['crash: db.1, at: 2s'],
      promises: ['writes: never lost', 'reads: never stale'],
    });
    expect(statusesOf(result)).toEqual([status]);
  });

  test('a paginator lists the rows of the new primary', () => {
    const parts = [...direct(", replicas: '1, sync'", 10, 0), 'browser: { type: paginator, source: db }'];
    const result = runLines({ parts, faults: ['isolate: db.1, at: 2s'], promises: ['pages: each row once'] });
    const lists = result.operations.filter(
      ({ f, outcome, invokedAt }) => f === 'browse' && outcome === 'ok' && invokedAt > s(3),
    );
    expect(lists.length).toBeGreaterThan(5);
    expect(statusesOf(result)).toEqual(['held']);
  });
});
