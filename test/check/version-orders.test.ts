/**
 * Compares the solver for unknown version orders with enumeration. The tests call the solver directly, because on a
 * small history `checkTransactions` recovers from a wrong order by trying all the others.
 */
import { describe, expect, test } from '@jest/globals';
import { checkTransactions } from '../../sim/check/transactions/check-transactions.ts';
import { LEVELS } from '../../sim/check/transactions/levels.ts';
import { observe } from '../../sim/check/transactions/observations.ts';
import { transactionsOf } from '../../sim/check/transactions/transaction.ts';
import { versionOrder } from '../../sim/check/transactions/version-choices.ts';
import { numbers } from './register-histories.ts';
import { permutations } from './session-oracle.ts';
import { bruteSerializable, historyOf, never, smallTransactions } from './transaction-oracle.ts';

const range = (length) => [...Array(length).keys()];
const solve = (history, level) => versionOrder(observe(transactionsOf(history), {}), level);
const concurrent = (all) => historyOf(all.map((micros, i) => ({ client: `c${i}`, micros, from: i, to: 1_000 + i })));

describe('histories that need backtracking', () => {
  /**
   * Encodes a graph, given as the predecessors of each node. Nodes 2k and 2k + 1 are the two writers of key k. For each
   * node, a reader sees its predecessors and its rival's version. If the node writes last, it follows that reader. So
   * the history is serializable if one node of each pair can be chosen without a cycle, and no choice is forced.
   */
  const encode = (graph) =>
    graph.flatMap((before, node) => [
      [`key ${node >> 1}`, `mark ${node}`].map((key) => ['w', key, node]),
      [['r', `key ${node >> 1}`, node ^ 1], ...before.map((other) => ['r', `mark ${other}`, other])],
    ]);

  function isAcyclic(graph, nodes) {
    const rest = nodes.filter((node) => graph[node].some((other) => nodes.includes(other)));
    return rest.length === 0 || (rest.length < nodes.length && isAcyclic(graph, rest));
  }

  const hasChoice = (graph, chosen = []) =>
    isAcyclic(graph, chosen) &&
    (2 * chosen.length === graph.length || [0, 1].some((i) => hasChoice(graph, [...chosen, 2 * chosen.length + i])));

  /** At this density, graphs with and without an acyclic choice are both common. */
  function randomGraph(seed, keys) {
    const below = numbers(seed);
    const nodes = range(2 * keys);
    return nodes.map((node) => nodes.filter((other) => other >> 1 !== node >> 1 && below(10 * keys + 20) < 35));
  }

  test('are serializable exactly if their graph has an acyclic choice', () => {
    for (const seed of range(10)) {
      const graph = randomGraph(seed, 2);
      expect(bruteSerializable(concurrent(encode(graph)), never)).toBe(hasChoice(graph));
    }
  });

  test.each(['strict serializable', 'snapshot isolation'])('get a valid order for %s if one exists', (level) => {
    const solved = range(150).filter((seed) => {
      const keys = 3 + (seed % 7);
      const graph = randomGraph(seed, keys);
      const order = solve(concurrent(encode(graph)), level);
      const lastWriter = (key) => order.get(`key ${key}`).at(-1);
      const result = order instanceof Map ? isAcyclic(graph, range(keys).map(lastWriter)) : order;
      expect([seed, result]).toEqual([seed, hasChoice(graph) || 'none']);
      return result === true;
    });
    expect(Math.min(solved.length, 150 - solved.length)).toBeGreaterThan(30);
  });

  test('are decided although other blind writes leave too many orders to enumerate', () => {
    const blind = range(8).map((value) => [['w', 'z', value]]);
    const statuses = range(8).map((seed) => {
      const graph = randomGraph(seed, 2 + (seed % 2));
      const { status } = checkTransactions(concurrent([...encode(graph), ...blind]), 'serializable');
      expect([seed, status]).toEqual([seed, hasChoice(graph) ? 'held' : 'violated']);
      return status;
    });
    expect(new Set(statuses).size).toBe(2);
  });
});

/** Generates four transactions. For each of x and y, each may read another's version, and may then write its own. */
function arbitraryReads(seed) {
  const below = numbers(seed);
  const writers = { x: range(4).filter(() => below(2) === 0), y: range(4).filter(() => below(5) < 2) };
  const transactions = range(4).map((i) => {
    const rows = ['x', 'y'].map((key) => {
      const versions = [null, ...writers[key].filter((writer) => writer !== i)];
      return [key, versions[below(versions.length)]];
    });
    const reads =
      below(4) === 0
        ? [['all', '', rows.filter(([, value]) => value !== null)]]
        : rows.filter(() => below(3) === 0).map((row) => ['r', ...row]);
    const writes = ['x', 'y'].filter((key) => writers[key].includes(i)).map((key) => ['w', key, i]);
    const isShort = below(2) === 0;
    const client = isShort ? `session ${below(2)}` : `c${i}`;
    return { client, micros: [...reads, ...writes], from: 2 * i, to: isShort ? 2 * i + 1 : 100 + i };
  });
  const orders = permutations(writers.x).flatMap((x) => permutations(writers.y).map((y) => ({ x, y })));
  return { history: historyOf(transactions), orders };
}

test('each level holds exactly if it holds under some version order, and the solver finds one @slow', () => {
  for (const seed of range(400)) {
    const { history, orders } = arbitraryReads(seed);
    const refutedBy = (versions) => checkTransactions(history, 'serializable', { versions }).refuted;
    const all = orders.map((order) => refutedBy((key) => order[key]));
    const known = refutedBy(() => undefined);
    for (const level of LEVELS) {
      // Writers that read from each other leave no order to try, and so can leave this level undecided.
      if (level === 'read uncommitted' && known.includes('read committed')) continue;
      const holds = all.some((refuted) => !refuted.includes(level));
      expect([seed, level, checkTransactions(history, level).status]).toEqual([
        seed,
        level,
        holds ? 'held' : 'violated',
      ]);
      if (level === 'read uncommitted') continue;
      // At these levels, the solver ignores some anomalies that do not depend on the order.
      if (known.includes(level) && ['read atomic', 'repeatable read'].includes(level)) continue;
      const order = solve(history, level);
      const result = order instanceof Map ? !refutedBy((key) => order.get(key)).includes(level) : order;
      expect([seed, level, result]).toEqual([seed, level, holds || 'none']);
    }
  }
});

test('writers that overwrite each other do not make the checker try every order of the other writers', () => {
  const circle = [0, 1].map((value) => [
    ['r', 'x', 1 - value],
    ['w', 'x', value],
  ]);
  const history = concurrent([...range(20).map((value) => [['w', 'x', 2 + value]]), ...circle]);
  expect(checkTransactions(history, 'read uncommitted')).toMatchObject({
    status: 'undecided',
    weakest: ['read committed'],
  });
});

test('a verdict is the same with numeric keys, objects as values, and an initial value instead of null', () => {
  const initial = { value: null };
  const respell = (micros) => micros?.map(([f, key, value]) => [f, key === 'x' ? 0 : 1, { value }]);
  for (const seed of range(200)) {
    const history = smallTransactions(seed, { registers: true, blind: true, finalRead: true, predicates: false });
    const respelt = history.map((op) => ({ ...op, input: respell(op.input), output: respell(op.output) }));
    const { status, refuted } = checkTransactions(history, 'serializable');
    expect(checkTransactions(respelt, 'serializable', { initial })).toMatchObject({ status, refuted });
  }
});

test.each([
  ['a list that is also written', 'undecided', ['append', 'x', 1], ['w', 'x', 2], {}],
  ['a list that is read as a number', 'undecided', ['append', 'x', 1], ['r', 'x', 1], {}],
  ['an empty list that is read as null', 'held', ['append', 'x', 1], ['r', 'x', null], {}],
  ['a register that is read as an empty list', 'violated', ['w', 'x', 1], ['r', 'x', []], {}],
  ['a read without a result', 'held', ['w', 'x', 1], ['r', 'x', undefined], {}],
  ['a predicate read without a result', 'held', ['w', 'x', 1], ['all', '', null], {}],
  ['a row that was never written', 'violated', ['w', 'x', 1], ['all', '', [['y', 1]]], {}],
  ['a write of the initial value', 'undecided', ['w', 'x', 0], ['r', 'x', 0], { initial: 0 }],
  ['an append of the initial value', 'held', ['append', 'x', 0], ['r', 'x', [0]], { initial: 0 }],
  ['a read of a version that the store omits', 'violated', ['w', 'x', 1], ['r', 'x', 1], { versions: () => [] }],
  ['an unread version that the store omits', 'undecided', ['w', 'x', 1], ['w', 'x', 2], { versions: () => [1] }],
])('%s is %s', (_, status, first, second, options) => {
  expect(checkTransactions(concurrent([[first], [second]]), 'serializable', options).status).toBe(status);
});
