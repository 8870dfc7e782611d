/** The textbook's results for stores with a leader, and for shards. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const divided = (fields, checks) => `
components:
  east: { type: clients, rate: 20/s, keys: 10, reads: 50%, calls: { db: { timeout: 200ms } } }
  west: { type: clients, rate: 20/s, keys: 10, reads: 50%, calls: { db: { timeout: 200ms } } }
  db: { ${fields} }
faults: [{ partition: [[east, db.1], [west, db.2, db.3]], at: 2s, for: 3s }]
checks: { ${checks} }`;

test.each(['kv store', 'sql database'])('a %s that fails over without a majority has a split brain', (type) => {
  const text = (policy) => divided(`type: ${type}, replicas: 2, failover policy: ${policy}`, 'primaries: at most one');
  expect(['no majority', 'majority'].map((policy) => simulate(text(policy)).verdicts[0].status)).toEqual(BOTH_WAYS);
});

test.each(['writes: never lost', 'reads: linearizable', 'primaries: at most one'])(
  'Raft keeps `%s` where a split brain does not',
  (check) => {
    const stores = ['type: kv store, replicas: 2, failover policy: no majority', 'type: raft store'];
    expect(stores.map((fields) => statusOf(divided(fields, check)))).toEqual(BOTH_WAYS);
  },
);

const single = (fields, checks, faults = '', users = 'rate: 40/s, keys: 5') => `
components:
  users: { type: clients, ${users}, reads: 70%, calls: api }
  api: { type: server, calls: db }
  db: { ${fields} }
faults: [${faults}]
checks: { ${checks} }`;

test('Raft needs a majority', () => {
  const text = (instances) =>
    single(`type: etcd, instances: ${instances}`, 'recovery: within 2s', '{ crash: [db.1, db.2], at: 3s }');
  expect([3, 5].map((instances) => simulate(text(instances)).verdicts[0].status)).toEqual(BOTH_WAYS);
});

test.each(['read your writes: always', 'monotonic reads: always'])('a lagging replica breaks `%s`', (check) => {
  for (const users of ['rate: 40/s, keys: 5', 'users: 3, think time: 50ms, keys: 2']) {
    const text = (source) =>
      single(`type: sql database, replicas: 1, replication lag: 500ms, read from: ${source}`, check, '', users);
    expect(['any', 'primary'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  }
});

test('the reads of one lagging replica are stale, but monotonic', () => {
  const text = (check) => single('type: kv store, replicas: 1, replication lag: 500ms, read from: replicas', check);
  expect(['reads: never stale', 'monotonic reads: always'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('a session guarantee is undecided without a write to read', () => {
  expect(statusOf(single('type: kv store', 'read your writes: always').replace('70%', '100%'))).toBe('undecided');
});

test('replicas converge after their lag', () => {
  const text = (limit) => single('type: kv store, replicas: 1, replication lag: 800ms', `convergence: within ${limit}`);
  expect(['500ms', '1s'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  expect(statusOf(single('type: raft store', 'convergence: within 1s', '{ isolate: db.2, at: 2s, for: 3s }'))).toBe(
    'held',
  );
  expect(statusOf(single('type: raft store', 'convergence: within 1s', '{ isolate: db.2, at: 2s }'))).toBe('undecided');
});

test.each([
  ['range', 0.9, true],
  ['range', 'uniform', false],
  ['modulo', 0.9, false],
  ['consistent hash', 0.9, false],
])('sharding by %s with the skew %s makes a hot shard: %s', (rule, skew, isHot) => {
  const result = simulate(
    single(
      `type: kv store, shards: 4, sharding: ${rule}, service time: 1ms`,
      'writes: never lost, reads: never stale',
      '',
      `rate: 100/s, keys: 10000, skew: ${skew}`,
    ),
  );
  const loads = [1, 2, 3, 4].map((i) => total(result, `db-${i}`, 'cpu.jobs'));
  expect(result.status).toBe('held');
  expect(Math.max(...loads) > 3 * Math.min(...loads)).toBe(isHot);
  expect([1, 2, 3, 4].map((i) => result.operations.filter(({ shards }) => shards[0] === `db-${i}`).length)).toEqual(
    loads,
  );
});

test('`strict` needs an operator', () => {
  expect(
    errorsIn(
      single('type: kv store, replicas: "2, sync", strict: yes, failover policy: majority', 'availability: 90%'),
    ),
  ).toEqual(['components.db.strict']);
});
