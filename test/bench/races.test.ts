/** The figures of the row `races`. */
import { expect, test } from '@jest/globals';
import { isMet } from '../../bench/base/row.ts';
import { raceLines } from '../../bench/workloads/races.ts';

const costs = (seconds, starts) => ({ time: seconds * 1e9, starts: starts * 1e9, interleavings: 8, executions: 40 });

test('the rate of races counts only interleavings, and pays for all executions and starts', () => {
  const [interleavings, executions] = raceLines([[costs(2, 1), costs(4, 1)]]);
  expect([interleavings.figure.median, executions.figure.median]).toEqual([4, 20]);
  expect(isMet(interleavings)).toBe(false);
});

test('the cost with more rows is compared with and without the starts', () => {
  const [, , whole, withoutStarts] = raceLines([[costs(2, 1), costs(3, 2)]]);
  expect([whole.figure.median, withoutStarts.figure.median]).toEqual([1.5, 1]);
});
