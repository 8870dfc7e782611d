/** Compares each failover policy and replication mode with the manual. guarantees.validate.ts has the full search. */
import { describe, expect, test } from '@jest/globals';
import { clockFreeze, clog, crash, partition, run, type Fault } from '../../../sim/index.ts';
import { runDesign, successRate } from '../../support/short-timers.ts';
import { scenarioFor, searchFailovers, TABLE, TYPES, violatedBy, type Store } from './guarantees.ts';

const violated = (store: Store, faults: readonly Fault[]) => violatedBy(scenarioFor(store), 'fixed', faults);

/** Separates the first clients and some nodes from the rest. */
const split = (...nodes: string[]) => partition({ at: '2s', for: '4s', groups: [['east', ...nodes], ['*']] });

/** All clients still reach all nodes. */
const SPLIT_BEHIND_CLIENTS = partition({
  at: '2s',
  for: '4s',
  groups: [
    ['db.1', 'db.2'],
    ['db.3', 'db.4', 'db.5'],
  ],
});

test('the manual has a row for each policy and mode', () => {
  expect(new Set(TABLE.map(({ policy, mode }) => `${policy}, ${mode}`)).size).toBe(9);
});

describe.each(TYPES)('%s', (type) => {
  // The old primary keeps one replica, which is enough for `semi-sync`, and the other side has a majority.
  test.each(TABLE)('$policy, $mode: a split of five nodes violates $violable', ({ violable, ...row }) => {
    const store = { ...row, type, replicas: 4, fields: 'failover: 1s' };
    const found = [split('db.1', 'db.2'), SPLIT_BEHIND_CLIENTS].flatMap((fault) => violated(store, [fault]));
    expect(new Set(found)).toEqual(new Set(violable));
  });

  test.each(TABLE.filter(({ violable }) => violable.length === 0))(
    '$policy, $mode: a sample of the search finds nothing @slow',
    (row) => {
      for (const replicas of [2, 4]) expect(searchFailovers({ ...row, type, replicas }, 6)).toEqual({});
    },
  );

  describe.each(['sync', 'semi-sync'])('majority, %s: a late append of an old term truncates nothing', (mode) => {
    // db.3 confirms the writes of db.2, and then receives the appends of db.1 while db.2 is down.
    const store = { type, policy: 'majority', mode, replicas: 2, fields: 'failover: 1s' };
    const faults = [
      clog({ from: 'db.1', to: 'db.3', at: '2s', for: '4s' }),
      partition({ groups: [['db.1'], ['db.2']], at: '2s', for: '4s' }),
      crash({ node: 'db.2', at: '5900ms', for: '3s' }),
    ];

    test('on a replica that has stayed up', () => {
      expect(violated(store, faults)).toEqual([]);
    });

    test('on a replica that has restarted', () => {
      expect(violated(store, [...faults, crash({ node: 'db.3', at: '5800ms', for: '50ms' })])).toEqual([]);
    });
  });
});

test.each(['operator', 'majority'])('%s: a frozen clock extends the lease, but loses no write', (policy) => {
  const frozen = clockFreeze({ node: 'db.1', at: '2s', for: '4s', clock: 'monotonic' });
  expect(violated({ type: 'kv store', policy, mode: 'sync', replicas: 2 }, [split('db.1'), frozen])).toEqual(['reads']);
});

test('`semi-sync` behaves like `async` after its timeout', () => {
  const fields = 'semi sync timeout: 300ms';
  const store = { type: 'sql database', policy: 'operator', mode: 'semi-sync', replicas: 2, fields };
  expect(violated(store, [split('db.1')])).toEqual(['reads', 'writes']);
});

test.each([
  ['semi-sync', 1, true],
  ['semi-sync', 2, false],
  ['sync', 2, true],
  ['async', 2, true],
])('majority, %s: with %i of five nodes down, a failover is possible: %s', (mode, down, failsOver) => {
  const scenario = scenarioFor({ type: 'kv store', policy: 'majority', mode, replicas: 4 });
  const faults = ['db.1', 'db.2'].slice(0, down).map((node) => crash({ node, at: '2s' }));
  expect(successRate(run(scenario, { seed: 'fixed', faults }), 6) > 0.5).toBe(failsOver);
});

test('without a majority, primaries that promoted themselves at the same time converge after the partition', () => {
  const design = `
question: Do the replicas converge?
duration: 12s
components:
  east: { type: clients, rate: 5/s, reads: 0%, keys: 100, calls: { db: { timeout: 300ms, retries: 3 } } }
  west: { type: clients, rate: 5/s, reads: 0%, keys: 100, calls: { db: { timeout: 300ms, retries: 3 } } }
  db: { type: kv store, replicas: "2, async", failover policy: no majority }
faults:
  - { partition: [[east, db.1, db.2], [west, db.3]], at: 0s, for: 4s }
checks: { convergence: within 5s }`;
  expect(runDesign(design).verdicts[0].status).toBe('held');
});
