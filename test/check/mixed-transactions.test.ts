/** Transactions that mix registers, lists and predicate reads, with version orders that are only partly known. */
import { describe, expect, test } from '@jest/globals';
import { checkTransactions } from '../../sim/check/transactions/check-transactions.ts';
import { minimalSubset } from '../../sim/check/transactions/minimal-subset.ts';
import { observe } from '../../sim/check/transactions/observations.ts';
import { transactionsOf } from '../../sim/check/transactions/transaction.ts';
import { versionOrder } from '../../sim/check/transactions/version-choices.ts';
import { ConfigError } from '../../sim/index.ts';
import { numbers } from './register-histories.ts';
import { bruteSerializable, bruteSnapshot, historyOf, inRealTime, never } from './transaction-oracle.ts';

const range = (length) => [...Array(length).keys()];
const [r, w, append] = ['r', 'w', 'append'].map((f) => (key, value) => [f, key, value]);
const all = (rows) => ['all', '', Object.entries(rows)];
const concurrent = (...txns) => historyOf(txns.map((micros, i) => ({ client: `c${i}`, micros, from: i, to: 1e4 + i })));
const serial = (...txns) => historyOf(txns.map((micros, i) => ({ client: 'c', micros, from: 2 * i, to: 2 * i + 1 })));
const solve = (history, level) => versionOrder(observe(transactionsOf(history), {}), level);

/** The option `versions` disables the solver, so the checker enumerates the orders. */
const ENUMERATED = { versions: () => undefined };
const NULL_READS = range(5).map(() => [r('x', null)]);
const FRACTURED = [
  [w('x', 1), w('y', 1)],
  [w('x', 2), w('y', 2)],
  [r('x', 1), r('y', 2)],
];

/** Generates five transactions on the register x and the list y. Each reads arbitrary versions of the others. */
function mixedHistory(seed) {
  const below = numbers(seed);
  const writers = range(5).filter(() => below(2) === 0);
  const list = [];
  for (const i of range(5)) if (below(2) === 0) list.splice(below(list.length + 1), 0, i);
  const transactions = range(5).map((i) => {
    const others = writers.filter((writer) => writer !== i);
    const x = others[below(others.length + 1)] ?? null;
    const y = list.slice(0, below(1 + (list.includes(i) ? list.indexOf(i) : list.length)));
    const rows = { ...(x !== null && { x }), ...(y.length > 0 && { y }) };
    const micros = [[], [], [r('x', x)], [r('y', y)], [r('x', x), r('y', y)], [all(rows)]][below(6)];
    if (writers.includes(i)) micros.push(w('x', i));
    if (list.includes(i)) micros.push(append('y', i));
    const to = below(3) === 0 ? 2 * i + 1 : 100 + i;
    return { client: `c${i}`, micros, from: 2 * i, to, outcome: below(8) === 0 ? 'info' : 'ok' };
  });
  return historyOf(transactions);
}

describe.each([
  ['serializable', (history) => bruteSerializable(history, never)],
  ['strict serializable', (history) => bruteSerializable(history, inRealTime)],
  ['snapshot isolation', (history) => bruteSnapshot(history, never)],
])('%s', (level, holds) => {
  test('the solver and the enumeration agree with brute force @slow', () => {
    const held = range(100).filter((seed) => {
      const history = mixedHistory(seed);
      const expected = holds(history) ? 'held' : 'violated';
      expect([seed, solve(history, level) === 'none']).toEqual([seed, expected === 'violated']);
      for (const options of [{}, ENUMERATED]) {
        const { status } = checkTransactions(history, level, options);
        // Snapshot isolation can depend on the order of appends that no transaction read.
        if (status === 'undecided' && level === 'snapshot isolation' && !bruteSerializable(history, never)) continue;
        expect([seed, status]).toEqual([seed, expected]);
      }
      return expected === 'held';
    });
    expect(Math.min(held.length, 100 - held.length)).toBeGreaterThan(15);
  });

  test('a history in which null is written agrees with brute force', () => {
    const erased = (steps) => steps?.map((step) => (step[1] === 'x' && step[2] === 1 ? step.with(2, null) : step));
    for (const seed of range(100)) {
      const history = mixedHistory(seed)
        .filter(({ input }) => input[0]?.[0] !== 'all')
        .map((op) => ({ ...op, input: erased(op.input), output: erased(op.output) }));
      const { status } = checkTransactions(history, level);
      if (status === 'undecided' && level === 'snapshot isolation') continue;
      expect([seed, status]).toEqual([seed, holds(history) ? 'held' : 'violated']);
    }
  });

  test('a minimal subset is a violation that needs each of its reads', () => {
    for (const history of range(40).map(mixedHistory)) {
      if (holds(history)) continue;
      const subset = minimalSubset(history, level, {});
      expect(holds(subset)).toBe(false);
      expect(observe(transactionsOf(subset), {}).anomalies).toEqual([]);
      const reads = subset.flatMap(({ output = [] }) => output.filter(([f]) => f === 'r' || f === 'all'));
      for (const read of reads)
        expect(holds(subset.map((op) => ({ ...op, output: op.output?.filter((one) => one !== read) })))).toBe(true);
    }
  });
});

describe.each([
  ['predicate read', all({}), 'held'],
  ['read of the key', r('x', null), 'violated'],
])('an insert that a %s misses', (_name, read, repeatable) => {
  test.each([
    ['a register', [w('x', 1)], []],
    ['a register with blind writes', [w('x', 1)], [[w('x', 2)]]],
    ['an unread list', [append('x', 1)], []],
    ['a list that is read', [append('x', 1)], [[r('x', [1])]]],
  ])(`leaves repeatable read ${repeatable}: %s`, (_kind, insert, others) => {
    // The reader follows the writer in the order of z.
    const history = concurrent([...insert, append('z', 1)], [read, append('z', 2)], [r('z', [1, 2])], ...others);
    const levels = ['read committed', 'repeatable read', 'snapshot isolation'];
    expect(levels.map((level) => checkTransactions(history, level).status)).toEqual(['held', repeatable, 'violated']);
  });
});

test.each([
  ['read committed', FRACTURED, 'held'],
  ['read atomic', FRACTURED, 'violated'],
  ['read atomic', FRACTURED.with(2, [r('x', 1), r('y', 1), r('z', null)]), 'held'],
])('with many blind writes, %s of %j is %s', (level, txns, status) => {
  const blind = range(9).map((value) => [w('z', value)]);
  expect(checkTransactions(concurrent(...txns, ...blind), level).status).toBe(status);
});

test.each([
  [[1, 2], 'violated'],
  [[2, 1], 'held'],
])('the given order %j of one key applies while those of another are tried', (order, status) => {
  const history = concurrent(...FRACTURED.with(2, [r('x', 1), r('z', 1)]).with(1, [...FRACTURED[1], w('z', 1)]));
  const versions = (key) => (key === 'x' ? order : undefined);
  expect(checkTransactions(history, 'serializable', { versions }).status).toBe(status);
});

test('an enumeration that is cut short is undecided, although each order so far shows an anomaly', () => {
  const history = concurrent(...FRACTURED, ...range(5_000).map(() => []));
  const padded = history.map((op) => (op.input.length === 0 ? { ...op, outcome: 'fail' } : op));
  expect(checkTransactions(padded, 'serializable', ENUMERATED).status).toBe('undecided');
});

test('without real-time order, the solver gives up on more than 1,000 transactions', () => {
  const history = concurrent(...FRACTURED, ...range(998).map(() => []));
  expect([solve(history, 'serializable'), solve(history.slice(0, -1), 'serializable')]).toEqual([undefined, 'none']);
});

test('a transaction that is not a list is rejected', () => {
  const [op] = serial([]);
  expect(() => checkTransactions([{ ...op, output: 'done' }], 'serializable')).toThrow(ConfigError);
});

test.each(['conflict', 30])('the error code %p of a failed transaction is not read as its steps', (output) => {
  const history = concurrent(...FRACTURED, [w('x', 3)]);
  const { status, witness } = checkTransactions(
    history.with(3, { ...history[3], outcome: 'fail', output }),
    'serializable',
  );
  expect([status, witness.operations]).toEqual(['violated', [0, 1, 2]]);
});

test.each([1, true])('%p and its text are different versions', (value) => {
  const history = serial([w('x', value)], [r('x', value), w('x', `${value}`)], [r('x', `${value}`), w('x', 2)]);
  expect(checkTransactions(history, 'strict serializable').status).toBe('held');
});

test.each([
  ['held', [[r('x', null)], [w('x', null)]], {}],
  ['held', [[all({})], [w('x', null)]], {}],
  ['held', [[r('x', 0)], [w('x', null)]], { initial: 0 }],
  ['held', [[w('x', 1)], [r('x', 1), w('x', null), r('x', null)]], {}],
  ['violated', [[w('x', 1)], [w('x', null)], [r('x', 1)]], {}],
  ['held', [[w('x', 1)], [w('x', null)], ...NULL_READS], {}],
  ['held', [...NULL_READS, [w('x', 1)], [w('x', null)], ...NULL_READS], {}],
  ['violated', [[w('x', null)], ...NULL_READS, [w('y', 1)], [r('y', null)]], {}],
  ['violated', [[w('x', null)], [w('x', 1)], [r('x', null)]], {}],
  ['violated', [[w('x', 1)], [r('x', null), w('x', null)]], {}],
  ['undecided', [[w('x', null)], [w('x', 1)], ...NULL_READS], {}],
])('a read of null observes the initial state or a write of null: %s for %j', (status, txns, options) => {
  expect(checkTransactions(serial(...txns), 'strict serializable', options).status).toBe(status);
});

const BLIND = [[w('x', 1)], [w('x', 2)]];
const CIRCULAR = [3, 4].map((value) => [r('x', 7 - value), w('x', value)]);
const WRITE_SKEW = [[r('a', []), append('b', 1)], [r('b', []), append('a', 1)], [append('a', 2)]];

test.each([
  ['cycle', 'read uncommitted', CIRCULAR, {}],
  ['omits', 'read uncommitted', [], { versions: () => [1] }],
  ['last appends', 'snapshot isolation', WRITE_SKEW, ENUMERATED],
])('an undecided result names its cause: %s', (cause, level, txns, options) => {
  expect(checkTransactions(concurrent(...BLIND, ...txns), level, options)).toMatchObject({
    status: 'undecided',
    message: expect.stringContaining(cause),
  });
});

test('read uncommitted allows a transaction to read and overwrite an aborted version', () => {
  const history = concurrent([w('x', 3)], [r('x', 3), w('x', 4)], ...BLIND);
  const result = checkTransactions(history.with(0, { ...history[0], outcome: 'fail' }), 'read uncommitted');
  expect(result).toMatchObject({ status: 'held', weakest: ['read committed'] });
});
