/** Placement, routing, losses and conflicts, for both forms of a leaderless store. */
import { describe, expect, jest, test } from '@jest/globals';
import { QUORUM_STORE } from '../../../design/components/quorum-store.ts';
import { dynamoNode } from '../../../models/dynamo/dynamo-node.ts';
import { dottedVersionVectors } from '../../../models/versioning/index.ts';
import { FORMS, ring, WRITERS } from './rings.ts';
import { BOTH_WAYS, simulate, statusOf, total } from './yaml.ts';

const ISOLATED = '{ partition: [[db.1], [db.2, db.3]], at: 2s, for: 3s }';

describe.each(FORMS)('%s', (type) => {
  const store = (fields, ...rest) => ring(`${type}, ${fields}`, ...rest);

  test.each(['region outage: e', 'zone outage: a'])('three replicas survive a %s', (fault) => {
    const fields = 'nodes: 9, regions: [e, w, n], zones: [a, b, c]';
    const faults = `network: { reset on crash: yes }\nfaults: [{ ${fault}, at: 500ms, for: 7s }]`;
    expect(statusOf(store(fields, 'availability: 97%', faults, 'reads: 50%, region: w'))).toBe('held');
  });

  test('writes are kept while a zone stays down @slow', () => {
    expect(
      statusOf(store('nodes: 6, zones: [a, b, c]', 'writes: never lost', 'faults: [{ zone outage: a, at: 3s }]')),
    ).toBe('held');
  });

  test('a write that only a stopped node has is neither kept nor lost', () => {
    const faults = `faults: [${ISOLATED}, { kill: db.1, at: 4500ms, permanent: yes }]`;
    expect(statusOf(store('w: 1', 'writes: never lost', faults, WRITERS))).toBe('undecided');
  });

  test('callers skip a silent node', () => {
    const faults = 'faults: [{ isolate: db.1, at: 1s, for: 6s }]';
    expect(statusOf(store('nodes: 3', 'availability: 90%', faults, undefined, 'timeout: 100ms'))).toBe('held');
  });

  test('removed nodes get no requests @slow', () => {
    const more = 'actions: [{ scale: db, to: 3, at: 2s }]\nfaults: [{ destroy: [db.4, db.5, db.6], at: 4s }]';
    const { status, operations } = simulate(store('nodes: 6', 'writes: never lost', more));
    expect(status).toBe('held');
    expect(operations.filter(({ outcome }) => outcome === 'info' || outcome === 'fail')).toEqual([]);
  });

  test('a write that is destroyed with its only replica is lost, although its key is written again @slow', () => {
    const faults = `duration: 12s\nfaults: [${ISOLATED}, { destroy: db.1, at: 4900ms }]`;
    const text = (w) => store(`w: ${w}`, 'writes: never lost', faults, 'keys: 10, skew: uniform, reads: 0%');
    expect([1, 2].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  });

  test('a write whose copies are on their way is not lost with its coordinator', () => {
    const faults = 'faults: [{ link delay: db -> db, by: 300ms, at: 1s, for: 4s }, { destroy: db.1, at: 3s }]';
    expect(statusOf(store('w: 1, timeout: 2s', 'writes: never lost', faults, WRITERS))).toBe('held');
  });

  test('a read at level one works on one replica', () => {
    const result = simulate(store('nodes: 6, r: one, service time: 2ms', 'reads: never stale', '', 'reads: 100%'));
    expect(total(result, 'db', 'cpu.jobs')).toBeLessThan(1.2 * result.operations.length);
  });

  test('with a replica in each region, a quorum takes one round trip', () => {
    const rest = ['network: { between regions: 40ms }', 'reads: 50%, region: e', 'prefer: same region'];
    expect(statusOf(store('nodes: 6, regions: [e, w, n]', 'latency: p95 < 100ms', ...rest))).toBe('held');
  });

  test.each([
    ['on both sides of a partition', 'r: 1, w: 1', `faults: [${ISOLATED}]`],
    ['that overlap', 'service time: 10ms, cores: 4', ''],
    ['that overlap in the network', 'zones: [a, b, c]', 'network: { between zones: 20ms }'],
  ])('of writes %s, last write wins discards one and version vectors keep both', (_, fields, faults) => {
    const results = ['last write wins', 'version vectors'].map((rule) =>
      simulate(store(`${fields}, conflicts: ${rule}`, 'concurrent writes: kept', faults, 'keys: 2, reads: 0%')),
    );
    expect(results.map(({ status }) => status)).toEqual(BOTH_WAYS);
    expect(JSON.stringify(results[1].verdicts)).toMatch(/kept [1-9]\d* of/);
  });

  test.each(['w: 1', 'w: 2, nodes: 5'])('sequential writes with `%s` are not concurrent', (fields) => {
    const text = store(
      fields,
      'concurrent writes: kept',
      'duration: 3s\nfaults: [{ crash: db.2, at: 1500ms, for: 500ms }]',
      'keys: 1, reads: 0%',
    );
    expect(statusOf(text.replace('rate: 30/s', 'users: 1, think time: 5ms'))).toBe('held');
  });
});

test.each([
  ['raft store', '[db.1, db.2]'],
  ['kv store, replicas: "2, async"', '[db.1, db.2]'],
  ['sql database, replicas: "2, async"', '[db.1, db.2]'],
])('a %s loses the writes that only its destroyed nodes had', (type, nodes) => {
  const text = (at) =>
    ring(
      type,
      'writes: never lost',
      `faults: [{ isolate: db.3, at: ${at}, for: 3s }, { destroy: ${nodes}, at: 4900ms }]`,
      'keys: 3, reads: 0%, until: 4s',
    );
  expect(['2s', '4800ms'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('version vectors that replace an unread sibling discard a write, and a lost disk does not', () => {
  const fields = 'quorum store, r: 1, w: 1, conflicts: version vectors';
  const text = (more) => ring(fields, 'concurrent writes: kept', `duration: 4s\n${more}`, 'keys: 1, reads: 0%');
  expect(statusOf(text(`faults: [${ISOLATED}, { destroy: db.1, at: 3s }]`))).toBe('held');
  const overlapping = text('network: { between zones: 20ms }').replace('r: 1', 'zones: [a, b, c], r: 3');
  const correct = dottedVersionVectors();
  const versioning = { ...correct, write: (cell, value, _read, by) => correct.write(cell, value, cell.seen, by) };
  const use = (models) => ({ ...models, dynamoNode: (options) => dynamoNode({ ...options, versioning }) });
  const { build } = QUORUM_STORE;
  const mutant = jest.spyOn(QUORUM_STORE, 'build').mockImplementation((store, site) => build(store, { ...site, use }));
  const status = statusOf(overlapping);
  mutant.mockRestore();
  expect([status, statusOf(overlapping)]).toEqual(BOTH_WAYS);
});
