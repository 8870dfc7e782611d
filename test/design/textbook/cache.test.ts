/** The textbook's results for caches. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';
import { noticedIn } from '../../support/run-design.ts';

const cached = (
  pattern,
  fields,
  {
    users = 'rate: 50/s, keys: 5, reads: 70%',
    checks = 'availability: 50%',
    faults = '',
    db = 'type: sql database',
  } = {},
) => `
components:
  users: { type: clients, ${users}, calls: api }
  api: { type: server, cores: 8, calls: ${pattern === 'aside' ? '[redis, db]' : 'redis'} }
  redis: { type: cache, ${fields}${pattern === 'aside' ? '' : ', calls: db'} }
  db: { ${db} }
faults: [${faults}]
checks: { ${checks} }`;

const missesOf = (text) => total(simulate(text), 'redis', 'misses');
const ALONE = 'users: 1, think time: 20ms, keys: 5, reads: 70%';

test.each(['aside', 'through'])(
  'write-through avoids the miss after a write, and write-around is stale (%s)',
  (pattern) => {
    const text = (policy, checks = 'reads: never stale') =>
      cached(pattern, `ttl: 3s, write policy: ${policy}`, { users: ALONE, checks });
    expect(missesOf(text('write through'))).toBeLessThan(missesOf(text('invalidate')) / 4);
    expect(['write around', 'write through', 'invalidate'].map((one) => statusOf(text(one)))).toEqual([
      ...BOTH_WAYS,
      'held',
    ]);
    expect(statusOf(text('write around', 'reads: at most 3100ms stale'))).toBe('held');
  },
);

test('requests need a read-through cache, and bypass one at the side', () => {
  const options = { faults: '{ crash: redis, at: 3s, for: 2s }', checks: 'availability: 95%' };
  const statusIn = (pattern) => simulate(cached(pattern, 'instances: 1', options)).verdicts[0].status;
  expect(['through', 'aside'].map(statusIn)).toEqual(BOTH_WAYS);
});

test.each(['type: sql database', 'type: kv store, shards: 2, replicas: 1', 'type: quorum store'])(
  'write-back loses acknowledged writes in a crash, in front of `%s`',
  (db) => {
    const text = (policy, faults, checks = 'writes: never lost') =>
      cached('through', `write policy: ${policy}`, { db, faults, checks });
    expect(
      ['write back', 'write through'].map((one) => statusOf(text(one, '{ crash: redis, at: 3800ms, for: 500ms }'))),
    ).toEqual(BOTH_WAYS);
    expect(simulate(text('write back', '', 'writes: never lost, reads: never stale'))).toMatchObject({
      status: 'held',
      diagnostics: [],
    });
  },
);

test('write-back hides a slow store', () => {
  const options = {
    users: 'rate: 20/s, keys: 5, reads: 0%',
    db: 'type: sql database, service time: 50ms',
    checks: 'p90: 20ms',
  };
  expect(
    ['write through', 'write back'].map((one) => statusOf(cached('through', `write policy: ${one}`, options))),
  ).toEqual(BOTH_WAYS);
});

test.each(['aside', 'through'])('with fixed popularity, LFU beats LRU, which beats FIFO (%s) @slow', (pattern) => {
  const [lfu, lru, fifo] = ['lfu', 'lru', 'fifo'].map((one) =>
    missesOf(cached(pattern, `capacity: 20, eviction: ${one}`, { users: 'rate: 300/s, keys: 500' })),
  );
  expect(lfu).toBeLessThan(lru);
  expect(lru).toBeLessThan(fifo);
});

test('jitter spreads the expiry of keys that were loaded together @slow', () => {
  const peakOf = (jitter) => {
    const { operations } = simulate(
      cached('aside', `ttl: 4s, ttl jitter: ${jitter}`, {
        users: 'rate: 1000/s, keys: 100, skew: uniform',
        db: 'type: sql database, cores: 50, service time: 10ms',
      }),
    );
    const misses = operations
      .filter(({ invokedAt, completedAt }) => invokedAt > 2.5e6 && completedAt - invokedAt > 10_000)
      .map(({ invokedAt }) => invokedAt);
    return Math.max(...misses.map((from) => misses.filter((at) => at >= from && at < from + 300_000).length));
  };
  expect(peakOf('0%')).toBeGreaterThan(2 * peakOf('50%'));
});

test('when one of five nodes fails, modulo moves four fifths of the keys, and consistent hashing one @slow', () => {
  const options = { users: 'rate: 800/s, keys: 400, skew: uniform', faults: '{ crash: redis.3, at: 4s }' };
  const moved = (rule) => missesOf(cached('aside', `instances: 5, sharding: ${rule}`, options)) / 400 - 1;
  expect(Math.abs(moved('modulo') - 0.8)).toBeLessThan(0.1);
  expect(Math.abs(moved('consistent hash') - 0.2)).toBeLessThan(0.1);
});

test.each([
  ['aside', 'write policy: write back', 'write policy'],
  ['through', 'hit rate: 90%', 'hit rate'],
  ['through', 'write policy: cache-aside', 'write policy'],
  ['through', 'write policy: write back, instances: 2', 'instances'],
])('%s with `%s` is an error', (pattern, fields, name) => {
  expect(errorsIn(cached(pattern, fields))).toEqual([`components.redis.${name}`]);
});

test('`cache-aside` invalidates', () => {
  expect(missesOf(cached('aside', 'write policy: cache-aside'))).toBe(missesOf(cached('aside', 'instances: 1')));
});

test('unflushed writes are pending, and at risk while the store is cut off', () => {
  const result = (lasts, checks = 'writes: never lost') =>
    simulate(cached('through', 'write policy: write back', { faults: `{ isolate: db, at: 3s${lasts} }`, checks }));
  expect(['', ', for: 1s'].map((lasts) => result(lasts).status)).toEqual(['undecided', 'held']);
  const unchecked = result('', 'availability: 50%');
  const { ledger } = unchecked;
  expect(ledger[0].pending).toBeGreaterThan(ledger[0].done);
  expect(ledger[0].done).toBeGreaterThan(0);
  expect(noticedIn(unchecked)).toContainEqual(expect.objectContaining({ code: 'stuck-work', subject: 'redis' }));
});

test('leases prevent a stale refill, and single flight does not', () => {
  const status = (fields) =>
    statusOf(`
components:
  readers: { type: clients, rate: 50/s, keys: 5, calls: api }
  writers: { type: clients, rate: 10/s, keys: 5, reads: 0%, calls: api }
  api: { type: server, calls: { slow: { cache: redis } } }
  redis: { type: cache, ${fields} }
  slow: { type: server, calls: [db, { render: { for: reads, optional: yes } }] }
  render: { type: server, latency: 200ms }
  db: { type: kv store }
checks: { reads: at most 100ms stale }`);
  expect(['single flight: yes', 'leases: yes', 'single flight: yes, leases: yes'].map(status)).toEqual([
    ...BOTH_WAYS,
    'held',
  ]);
});

const scaled = (pattern, fields, to, options = {}) =>
  `${cached(pattern, fields, { users: 'rate: 300/s, keys: 200, skew: uniform', ...options })}\nactions: [{ scale: redis, to: ${to}, at: 4s }]`;

test.each(['aside', 'through'])(
  'a fifth node moves four fifths of the keys with modulo, and one on a ring (%s) @slow',
  (pattern) => {
    const moved = (rule) => missesOf(scaled(pattern, `instances: 4, sharding: ${rule}`, 5)) / 200 - 1;
    expect(Math.abs(moved('modulo') - 0.8)).toBeLessThan(0.1);
    expect(Math.abs(moved('consistent hash') - 0.2)).toBeLessThan(0.1);
  },
);

test('a new node of a cache with a hit rate starts cold', () => {
  const result = simulate(scaled('aside', 'hit rate: 100%, working set: 100', 2));
  expect(total(result, 'redis.1', 'misses')).toBe(0);
  expect(total(result, 'redis.2', 'misses')).toBeCloseTo(50, -1);
});

test('a removed node gets no requests', () => {
  const options = { users: 'rate: 50/s', faults: '{ isolate: redis.3, at: 4100ms }', checks: 'availability: 100%' };
  const statusWith = (to) => simulate(scaled('through', 'instances: 3', to, options)).verdicts[0].status;
  expect([4, 2].map(statusWith)).toEqual(BOTH_WAYS);
  for (const to of [0, 101]) expect(errorsIn(scaled('aside', 'instances: 3', to))).toEqual(['actions.0.to']);
});

test('virtual nodes spread the keys', () => {
  const largest = (nodes) => {
    const result = simulate(
      cached('aside', `instances: 6, virtual nodes: ${nodes}`, { users: 'rate: 100/s, keys: 9999, skew: uniform' }),
    );
    return Math.max(...[1, 2, 3, 4, 5, 6].map((n) => total(result, `redis.${n}`, 'misses')));
  };
  expect(largest(1)).toBeGreaterThan(1.3 * largest(200));
});

test('the TTLs of `redis` follow the wall clock', () => {
  const text = cached('aside', 'ttl: 1h', {
    users: 'rate: 20/s, keys: 1',
    faults: '{ clock step: redis, by: 2h, at: 4s }',
  });
  expect([text, text.replace('type: cache', 'type: redis')].map(missesOf)).toEqual([1, 2]);
});
