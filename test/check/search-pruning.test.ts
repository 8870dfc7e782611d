/** The linearizability search prunes only configurations that cannot lead to a valid order. */
import { expect, test } from '@jest/globals';
import { ConfigurationMemo } from '../../sim/check/linearizability/configuration-memo.ts';
import { searchRegister } from '../../sim/check/linearizability/guided-search.ts';
import { decideRegister } from '../../sim/check/linearizability/register-decision.ts';
import { registerSteps, ValueNumbers } from '../../sim/check/linearizability/register-step.ts';
import { numbers, randomHistory } from './register-histories.ts';

test('conflict learning changes no result, however early it starts', () => {
  const shape = { operations: 60, clients: 6, values: 4, reads: 55, cas: 15, indefinite: 25, failed: 5, wrong: 8 };
  const statuses = new Set();
  for (let seed = 0; seed < 400; seed++) {
    const values = new ValueNumbers(null);
    const steps = registerSteps(randomHistory(seed, shape), values, seed % 2 === 0);
    const { status } = searchRegister(steps, values.size, 1_000_000);
    expect([seed, decideRegister(steps, values.size, 1_000_000, 1 + (seed % 40)).status]).toEqual([seed, status]);
    statuses.add(status);
  }
  expect(statuses).toEqual(new Set(['held', 'violated']));
});

test.each([0, 1, 2])('the memo agrees with a list of all visits while it grows: %i words of placed steps', (words) => {
  const below = numbers(words);
  const memo = new ConfigurationMemo(4, 4);
  const visits = {};
  for (let i = 0; i < 2_000; i++) {
    const placed = Int32Array.from({ length: words }, () => below(3) - 1);
    const configuration = [below(4), [0, 1, 2 ** 21 - 1, 2 ** 21][below(4)], placed];
    const counts = Int32Array.from({ length: 4 }, () => below(20));
    const earlier = (visits[configuration.join()] ??= []);
    expect(memo.seen(...configuration, counts)).toBe(earlier.some((one) => one.every((n, c) => n <= counts[c])));
    earlier.push(counts);
  }
});
