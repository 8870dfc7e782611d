/** The textbook's results for a Dynamo-style store. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const store = (fields, checks, more = '', users = 'keys: 5, reads: 70%') => `
components:
  users: { type: clients, rate: 40/s, ${users}, calls: db }
  db: { type: dynamo, ${fields} }
checks: { ${checks} }
${more}`;

const LAGGING =
  'faults: [{ link delay: db.1 -> db.3, by: 80ms, at: 1s, for: 6s }, { link delay: db.2 -> db.3, by: 80ms, at: 1s, for: 6s }]';

test.each([
  [1, 1, 'violated'],
  ['one', 'quorum', 'violated'],
  [2, 2, 'held'],
  ['all', 1, 'held'],
])('with R = %s and W = %s of 3, fresh reads are %s', (r, w, status) => {
  expect(statusOf(store(`read quorum: ${r}, write quorum: ${w}`, 'reads: linearizable', LAGGING))).toBe(status);
});

test.each(['read your writes', 'monotonic reads'])('%s needs quorums that overlap', (check) => {
  expect([1, 2].map((r) => statusOf(store(`read quorum: ${r}`, `${check}: always`, LAGGING)))).toEqual(BOTH_WAYS);
});

test('writes to all replicas fail while one is down, and quorum writes succeed', () => {
  const text = (w) => store(`write quorum: ${w}`, 'availability: 97%', 'faults: [{ kill: db.2, at: 2s, for: 4s }]');
  expect(['all', 'quorum'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('a write on one replica is lost with its disk @slow', () => {
  const faults = 'faults: [{ partition partial: [[db.1, db.2], [db.1, db.3]], at: 2s }, { destroy: db.1, at: 5s }]';
  const text = (w) => store(`write quorum: ${w}`, 'writes: never lost', faults, 'keys: 10000, reads: 0%');
  expect([1, 2].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('a sloppy quorum takes writes while two replicas are down, and hands them off @slow', () => {
  const faults = 'faults: [{ kill: [db.1, db.2], at: 2s, for: 3s }]';
  const text = (sloppy, checks) =>
    store(`instances: 5, sloppy quorum: ${sloppy}, anti-entropy: never`, checks, faults, 'keys: 1000, reads: 0%');
  for (const check of ['availability: 97%', 'convergence: within 2s'])
    expect(['no', 'yes'].map((sloppy) => statusOf(text(sloppy, check)))).toEqual(BOTH_WAYS);
  expect(statusOf(text('yes', 'writes: never lost'))).toBe('held');
});

test.each([
  ['read repair: no, anti-entropy: never', 'violated'],
  ['read repair: background, anti-entropy: never', 'held'],
  ['read repair: no, anti-entropy: 500ms', 'held'],
])('with `%s`, the convergence of a replica that missed writes is %s', (fields, status) => {
  expect(
    statusOf(`
components:
  writers: { type: clients, rate: 20/s, keys: 3, reads: 0%, until: 2500ms, calls: db }
  readers: { type: clients, rate: 20/s, keys: 3, calls: db }
  db: { type: quorum store, ${fields} }
faults: [{ kill: db.3, at: 1500ms, for: 1500ms }]
checks: { convergence: within 3s }`),
  ).toBe(status);
});

test.each(['all', 'auto'])(
  'last write wins loses writes to a slow clock, even if later ones cover them (history: %s)',
  (history) => {
    const text = (rule) =>
      store(`conflicts: ${rule}`, 'writes: never lost', 'faults: [{ clock offset: db.2, by: -1s, at: 2s, for: 2s }]');
    const options = history === 'auto' ? { history } : {};
    expect(['last write wins', 'version vectors'].map((rule) => simulate(text(rule), options).status)).toEqual(
      BOTH_WAYS,
    );
  },
);

test('version vectors keep the writes of both sides of a partition', () => {
  const faults = 'faults: [{ partition partial: [[db.1, db.2], [db.1, db.3]], at: 2s, for: 2s }]';
  const conflicts = (rule) =>
    total(
      simulate(store(`r: 1, w: 1, conflicts: ${rule}`, 'availability: 90%', faults, 'keys: 20, reads: 70%')),
      'db',
      'conflicts',
    );
  expect(conflicts('version vectors')).toBeGreaterThan(0);
  expect(conflicts('last write wins')).toBe(0);
});

test('virtual nodes spread the load', () => {
  const busiest = (nodes) => {
    const result = simulate(
      store(
        `instances: 8, n: 1, virtual nodes: ${nodes}, service time: 1ms`,
        'availability: 90%',
        'duration: 30s',
        'keys: 10000, skew: uniform',
      ),
    );
    return Math.max(...[1, 2, 3, 4, 5, 6, 7, 8].map((i) => total(result, `db.${i}`, 'cpu.jobs')));
  };
  expect(busiest(1)).toBeGreaterThan(1.15 * busiest(256));
});

test('a node that has left the ring holds nothing, and one that has joined holds a share', () => {
  const text = (instances, actions) =>
    store(
      `instances: ${instances}, n: 1`,
      'writes: never lost',
      `faults: [{ destroy: db.4, at: 7s }]\nactions: [${actions}]`,
      'keys: 1000, reads: 0%, until: 3s',
    );
  expect([text(4, ''), text(4, '{ scale: db, to: 3, at: 4s }')].map(statusOf)).toEqual(BOTH_WAYS);
  expect([text(3, '{ scale: db, to: 4, at: 4s }'), text(3, '{ scale: db, to: 4, at: 7500ms }')].map(statusOf)).toEqual(
    BOTH_WAYS,
  );
});

test.each([
  ['replication factor: 4', 'replication factor'],
  ['instances: 5, read quorum: 4', 'read quorum'],
  ['write quorum: most', 'write quorum'],
])('`%s` is an error', (fields, name) => {
  expect(errorsIn(store(fields, 'availability: 90%'))).toEqual([`components.db.${name}`]);
});
