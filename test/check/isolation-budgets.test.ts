/** Tests that an exhausted budget neither invents nor hides an isolation anomaly. */
import { expect, test } from '@jest/globals';
import { checkTransactions } from '../../sim/check/transactions/check-transactions.ts';
import { cyclesOf } from '../../sim/check/transactions/cycles.ts';
import { TypedGraph } from '../../sim/check/transactions/typed-graph.ts';
import { historyOf } from './transaction-oracle.ts';

const [r, w] = ['r', 'w'].map((f) => (key, value) => [f, key, value]);
const concurrent = (...txns) => historyOf(txns.map((micros, i) => ({ client: `c${i}`, micros, from: i, to: 1e4 + i })));

/** Each order of x conflicts with each order of y, but neither is impossible alone. */
const CONFLICTING = ['xy', 'yx'].flatMap(([key, other]) =>
  [1, 2].flatMap((value) => [
    [w(key, value), w(`${key}${value}`, 1)],
    [r(key, value), r(`${other}1`, 1), r(`${other}2`, 1)],
  ]),
);

test('a solver that runs out of budget does not report a violation @slow', () => {
  const blind = Array.from({ length: 30 }, (_, value) => [w('z', value)]);
  expect(checkTransactions(concurrent(...CONFLICTING), 'strict serializable').status).toBe('violated');
  expect(checkTransactions(concurrent(...blind, ...CONFLICTING), 'strict serializable').status).toBe('undecided');
});

test('a cycle is found although the budget does not suffice for the shortest @slow', () => {
  const graph = new TypedGraph(2_600);
  const addRing = (first, length, kind) => {
    for (let i = 0; i < length; i++) graph.add(first + i, first + ((i + 1) % length), kind);
  };
  // Smaller components are searched first. The ring of 1,100 is the smaller one unless session edges count.
  addRing(0, 2, 'ww');
  addRing(0, 1_200, 'ww');
  addRing(1_200, 1_100, 'ww');
  addRing(2_299, 300, 'so');
  graph.seal();
  const plain = cyclesOf(graph).filter(({ order }) => order === '');
  expect(plain.map(({ name, edges }) => [name, edges.length])).toEqual([['G0', 1_100]]);
});
