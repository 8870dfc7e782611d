/** No default makes a design pass that the real system would fail. */
import { describe, expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { run } from '../../sim/index.ts';
import {
  noticedIn,
  counterOf,
  designOf,
  runLines,
  statusesOf,
  successRate,
  type DesignLines,
  statuses,
} from '../support/short-timers.ts';

const runWith = (lines: DesignLines, params: Record<string, string>) =>
  run(scenarioOf(designOf(lines)), { seed: '1', params });

describe('a retry is the same request', () => {
  const reading = (api: string, ...more: string[]): DesignLines => ({
    parts: [
      'users: { type: clients, rate: 150/s, keys: 100000, skew: 0, calls: { front: { retries: 3, backoff: 1ms } } }',
      api,
      'db: { type: kv store }',
      ...more,
    ],
    faults: ['crash: db, at: 500ms'],
    seconds: 4,
  });
  const CACHE = 'hot: { type: cache, hit rate: 70% }';

  test.each([
    ['a cache miss', reading('front: { type: server, instances: 2, calls: [hot, db] }', CACHE)],
    [
      'a cache miss behind a CDN',
      reading('front: { type: cdn, calls: api }', 'api: { type: server, instances: 3, calls: [hot, db] }', CACHE),
    ],
    ['the share of a call', reading('front: { type: server, instances: 2, calls: { db: { share: 30% } } }')],
  ])('it repeats %s', (_what, lines) => {
    expect(Math.abs(successRate(runLines(lines)) - 0.7)).toBeLessThan(0.08);
  });

  test('a read that waits for another one to load its key does not hit meanwhile', () => {
    const parts = [
      'users: { type: clients, rate: 100/s, keys: 1, calls: api }',
      'api: { type: server, calls: [hot, db] }',
      'hot: { type: cache, hit rate: 70%, single flight: yes }',
      'db: { type: kv store }',
    ];
    expect(successRate(runLines({ parts, faults: ['crash: db, at: 500ms'], seconds: 4 }), 0, 2)).toBeLessThan(0.85);
  });

  test('the hit rate of two calls through one cache is the one that the design sets', () => {
    const parts = [
      'users: { type: clients, rate: 150/s, calls: api }',
      'api: { type: server, calls: [{ db: { cache: hot } }, { db: { cache: hot } }] }',
      'hot: { type: cache, hit rate: 50% }',
      'db: { type: kv store }',
    ];
    const result = runLines({ parts, seconds: 4 });
    const hits = counterOf(result, 'hot', 'hits');
    expect(hits / (hits + counterOf(result, 'hot', 'misses'))).toBeCloseTo(0.5, 1);
  });
});

const proxied = (proxy: string, reads: string, availability = '99%'): DesignLines => ({
  parts: [
    `users: { type: clients, rate: 80/s, reads: ${reads}, keys: 100000, skew: 0, calls: front }`,
    `front: { type: ${proxy}, calls: api }`,
    'api: { type: server, instances: 4, error rate: 15% }',
  ],
  promises: [`availability: ${availability}`],
  seconds: 4,
});

describe('a load balancer', () => {
  test('passes on the application error of a write, unless it retries on errors', () => {
    const lines = proxied('load balancer', '0%');
    expect(statusesOf(runLines(lines))).toEqual(['violated']);
    expect(statusesOf(runWith(lines, { 'front.retry-on': 'errors' }))).toEqual(['held']);
  });

  test('that sets its retries still passes on error responses', () => {
    expect(statusesOf(runWith(proxied('load balancer', '0%'), { 'front.retries': '3' }))).toEqual(['violated']);
  });

  test('passes on the error of a bad version even if it retries on errors, and its caller can retry', () => {
    const retrying = (retries: number): DesignLines => ({
      parts: [
        `users: { type: clients, rate: 50/s, calls: { front: { retries: ${retries} } } }`,
        'front: { type: load balancer, retry on: errors, calls: api }',
        'api: { type: server, instances: 2 }',
      ],
      faults: ['bad version: api.1, error rate: 30%, at: 0s'],
      promises: ['availability: 97%'],
      seconds: 4,
    });
    const result = runLines(retrying(0));
    expect([statusesOf(result), counterOf(result, 'front', 'retried')]).toEqual([['violated'], 0]);
    expect(statusesOf(runLines(retrying(3)))).toEqual(['held']);
  });

  test('avoids an instance that is starting', () => {
    const parts = [
      'users: { type: clients, rate: 50/s, calls: front }',
      'front: { type: load balancer, calls: api }',
      'api: { type: server, instances: 2 }',
      'v2: { type: release, target: api, at: 1s }',
    ];
    const result = runLines({ parts, promises: ['availability: 95%'] });
    expect(counterOf(result, 'front', 'retried')).toBeGreaterThan(10);
    expect(noticedIn(result)).toEqual([]);
  });
});

const SLOW_JOBS = [
  'users: { type: clients, rate: 5/s, until: 2s, calls: jobs }',
  'jobs: { type: queue, visibility timeout: 200ms, max attempts: 2 }',
  'crew: { type: workers, queue: jobs, concurrency: 10, latency: 300ms, calls: sink }',
];
const redelivered = (type: string, check: string): DesignLines => ({
  parts: [...SLOW_JOBS, `sink: { type: ${type} }`],
  promises: [check],
  seconds: 4,
});
const IMPATIENT = 'users: { type: clients, rate: 20/s, until: 2s, calls: { sink: { timeout: 50ms, retries: 9 } } }';
const republished = (...parts: string[]): DesignLines => ({
  parts: [IMPATIENT, ...parts],
  faults: ['pause: sink, at: 1500ms, for: 200ms'],
  promises: ['effects: exactly once'],
  seconds: 4,
});
const rewritten = (type: string): DesignLines => ({
  parts: [
    'users: { type: clients, rate: 60/s, keys: 1, reads: 60%, calls: { api: { timeout: 100ms, retries: 9 } } }',
    'api: { type: server, calls: sink }',
    `sink: { type: ${type} }`,
  ],
  faults: ['clog: api -> users, at: 1500ms, for: 300ms', 'clog: api -> users, at: 2200ms, for: 300ms'],
  promises: ['reads: never stale'],
  seconds: 4,
});
const INBOXLESS = ['crew: { type: workers, queue: sink, inbox: no, calls: db }', 'db: { type: sql database }'];
const OUTBOX: DesignLines = {
  parts: [
    'users: { type: clients, rate: 20/s, until: 2s, calls: shop }',
    'shop: { type: outbox service, calls: db }',
    'relay: { type: outbox relay, timeout: 50ms, calls: [db, sink] }',
    'sink: { type: queue }',
    ...INBOXLESS,
  ],
  faults: ['pause: sink, at: 1500ms, for: 300ms'],
  promises: ['effects: exactly once'],
  seconds: 4,
};

test.each([
  ['mailer', redelivered('mailer', 'effects: exactly once'), 'sink.deduplication', 'yes'],
  ['payment service', redelivered('payment service', 'payments: charged once'), 'sink.idempotency-keys', 'durable'],
  ['webhook receiver', redelivered('webhook receiver', 'effects: exactly once'), 'sink.inbox', 'yes'],
  ['queue', republished('sink: { type: queue }', ...INBOXLESS), 'sink.deduplication', 'yes'],
  ['standard SQS queue', republished('sink: { type: sqs }', ...INBOXLESS), 'sink.ordered', 'yes'],
  ['queue behind an outbox', OUTBOX, 'sink.deduplication', 'yes'],
  [
    'log',
    republished('sink: { type: partitioned log }', 'proc: { type: log processor, source: sink }'),
    'sink.deduplication',
    'yes',
  ],
  ['kv store', rewritten('kv store'), 'sink.deduplication', 'yes'],
  ['warehouse', redelivered('warehouse, stock: unlimited', 'availability: 50%'), 'sink.deduplication', 'yes'],
  ['Raft store', rewritten('etcd'), 'sink.deduplication', 'yes'],
  ['replicated database', rewritten('sql database, replicas: "1, sync"'), 'sink.deduplication', 'yes'],
])('a %s deduplicates only if the design says so @slow', (_type, lines, param, on) => {
  expect([runLines(lines).status, runWith(lines, { [param]: on }).status]).toEqual(['violated', 'held']);
});

test('a consumer can handle the duplicates of its queue', () => {
  const parts = ['sink: { type: queue }', ...INBOXLESS.map((one) => one.replace('inbox: no', 'inbox: yes'))];
  expect(runLines(republished(...parts))).toMatchObject({ status: 'held', diagnostics: [] });
});

test.each(['load balancer', 'cdn'])('a %s retries the errors of reads only if the design says so @slow', (type) => {
  const lines = proxied(type, '100%');
  expect([runLines(lines).status, runWith(lines, { 'front.retry-on': 'read errors' }).status]).toEqual([
    'violated',
    'held',
  ]);
});

test.each(['kv store', 'kv store, engine: lsm', 'kv store, replicas: "1, sync"', 'sql database'])(
  'without deduplication, a %s loses no write that is retried after a crash @slow',
  (type) => {
    const parts = [
      'users: { type: clients, rate: 40/s, reads: 0%, calls: { api: { timeout: 100ms, retries: 9 } } }',
      'api: { type: server, calls: db }',
      `db: { type: ${type}, service time: 15ms, deduplication: no }`,
    ];
    const faults = ['clog: api -> users, at: 1200ms, for: 200ms', 'restart: db, at: 2s'];
    expect(statuses(runLines({ parts, faults, promises: ['writes: never lost'] }))).toMatchObject({ writes: 'held' });
  },
);

test('an early duplicate is found in a long run that drops its history @slow', () => {
  const parts = [IMPATIENT.replace('20/s, until: 2s', '600/s'), 'sink: { type: mailer, service time: 10us }'];
  const lines = {
    parts,
    faults: ['pause: sink, at: 1500ms, for: 100ms'],
    promises: ['availability: 50%'],
    seconds: 30,
  };
  const result = run(scenarioOf(designOf(lines)), { seed: '1', history: 'auto' });
  expect(noticedIn(result)).toMatchObject([{ code: 'repeated-work', subject: 'sink' }]);
});
