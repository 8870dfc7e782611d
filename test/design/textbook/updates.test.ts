/** A read and a write of one key lose updates unless a lock or a version protects them. */
import { expect, test } from '@jest/globals';
import { booking, STORES, updating } from './booking.ts';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const TWO_CALLS = '[{ db: { as: read } }, db]';

test.each(STORES)('a %s needs a lock or a version', (store) => {
  const checks = 'updates: never lost, writes: never lost, availability: 95%';
  const statuses = ['unprotected', 'lock', 'version, retries: 5'].map((how) =>
    simulate(booking(store, updating(how), { checks })).verdicts.map(({ status }) => status),
  );
  expect(statuses).toEqual(['violated', 'held', 'held'].map((status) => [status, 'held', 'held']));
});

test.each(['kv store', 'quorum store'])('two calls to a %s lose updates only if requests overlap', (store) => {
  const text = booking(store, TWO_CALLS, { checks: 'lost updates: none' });
  expect([text, text.replace('rate: 40/s', 'users: 1, think time: 20ms')].map(statusOf)).toEqual(BOTH_WAYS);
});

test.each([
  ['kv store, replicas: 1, replication lag: 300ms, read from: replicas', '', ''],
  ['kv store', ', cache: hot', 'hot: { type: cache, write policy: write around }'],
])('one user loses an update by a stale read of a %s%s', (store, cache, more) => {
  const statusWith = (calls) =>
    statusOf(booking(store, calls, { more }).replace('rate: 40/s', 'users: 1, think time: 20ms'));
  const calls = ['unprotected', 'version, retries: 3', 'lock'].map((how) => updating(how + cache));
  expect([`[{ db: { as: read${cache} } }, db]`, ...calls].map(statusWith)).toEqual([
    'violated',
    'violated',
    'held',
    'held',
  ]);
});

test('an update must not replace a plain write either', () => {
  const more = 'admins: { type: clients, rate: 40/s, reads: 0%, keys: 2, calls: db }';
  const text = (how) =>
    booking('sql database', updating(`${how}, network delay: 50ms`), { more }).replace(
      'rate: 40/s',
      'users: 1, think time: 20ms',
    );
  expect(['unprotected', 'lock'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('repeatable read prevents lost updates in PostgreSQL and MariaDB, but not in MySQL', () => {
  const text = (type) => booking(`${type}, isolation: repeatable read`, updating('unprotected'));
  expect(['mysql', 'postgres', 'mariadb'].map(text).map(statusOf)).toEqual([...BOTH_WAYS, 'held']);
});

test('a conflict fails its request, unless it is expected', () => {
  const text = (how) =>
    booking('kv store', updating(how), { checks: 'error rate: 0%, writes: never lost' }).replace(', retries: 1', '');
  expect(['version', 'version, expected rejection: conflict'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('the lock of a crashed holder expires, and a full pool does not block a holder', () => {
  const faults = '{ crash: $peer, after: { receives: ask, node: db }, for: 100ms }';
  const checks = 'updates: never lost, availability: 90%';
  const result = simulate(
    booking('sql database', updating('lock, timeout: 300ms, pool: 2, retries: 2'), { faults, checks }),
  );
  expect([result.status, total(result, 'db', 'locks-expired')]).toEqual(['held', 1]);
});

test('a lock does not make an asynchronous failover safe', () => {
  const options = { faults: '{ crash: db.1, at: 2s }', duration: '5s', rate: 20 };
  const text = (replicas) => booking(`sql database, replicas: ${replicas}`, updating('lock'), options);
  expect(['1, replication lag: 400ms', '"1, sync"'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('plain writes are not updates', () => expect(statusOf(booking('kv store', 'db'))).toBe('undecided'));

test.each(['quorum store', 'server'])('a %s has no locks', (type) =>
  expect(errorsIn(booking(type, updating('lock'), { checks: 'p99: 1s' }))).toEqual(['components.api.calls.db.update']),
);

test('shards multiply the capacity of a SQL database', () => {
  const text = (shards) =>
    booking(`sql database, shards: ${shards}`, 'db', { checks: 'p90: 300ms, writes: never lost' })
      .replace('8ms, cores: 4', '40ms, cores: 1')
      .replace('keys: 2', 'keys: 1000, skew: uniform');
  expect([1, 4].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test.each([
  ['it: { type: paginator, source: db }', 'source'],
  ['it: { type: workers, queue: jobs, inbox: yes, calls: db }\n  jobs: { type: queue }', 'inbox'],
  ['it: { type: outbox service, publish: after commit, calls: [db, jobs] }\n  jobs: { type: queue }', 'calls.db'],
])('a transaction cannot span shards: %s', (more, field) =>
  expect(errorsIn(booking('sql database, shards: 2', 'db', { more }))).toEqual([`components.it.${field}`]),
);
