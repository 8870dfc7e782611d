/** The linearizability search prunes only configurations that cannot lead to a valid order. */
import { expect, test } from '@jest/globals';
import { ConfigurationMemo } from '../../sim/check/linearizability/configuration-memo.ts';
import { searchRegister } from '../../sim/check/linearizability/guided-search.ts';
import { decideRegister } from '../../sim/check/linearizability/register-decision.ts';
import { registerSteps, relaxedStep, ValueNumbers } from '../../sim/check/linearizability/register-step.ts';
import { explainable, registerSpec } from './brute-force.ts';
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

// In these histories, an early conflict competes for indefinite writes with a later one that is already known.
test.each([16, 84, 85, 122, 130, 166, 170, 177, 268])(
  'a nogood that builds on another is valid: history %i',
  (seed) => {
    const shape = { operations: 150, clients: 4, values: 3, reads: 55, cas: 10, indefinite: 15, failed: 0, wrong: 6 };
    const values = new ValueNumbers(null);
    const steps = registerSteps(randomHistory(seed, shape), values, seed % 2 === 0);
    const decide = (budget) => decideRegister(steps, values.size, budget, 10 + (seed % 40));
    const { status } = searchRegister(steps, values.size, 100_000);
    const whole = decide(100_000);
    expect(whole.status).toBe(status);
    for (const share of [0.2, 0.4, 0.6, 0.8]) {
      const budget = Math.ceil(share * whole.steps);
      const partial = decide(budget);
      expect([status, 'undecided']).toContain(partial.status);
      expect(partial.steps).toBeLessThanOrEqual(budget);
    }
  },
);

test('a write that the shrinker has made optional takes effect in its interval or not at all', () => {
  const shape = { operations: 7, clients: 3, values: 3, reads: 45, cas: 25, indefinite: 0, failed: 0, wrong: 20 };
  for (let seed = 0; seed < 300; seed++) {
    const history = randomHistory(seed, shape);
    const values = new ValueNumbers(null);
    const isOptional = ({ id, f, outcome }) => f !== 'read' && outcome === 'ok' && (seed + id) % 3 > 0;
    const steps = registerSteps(history, values, false).flatMap((step) =>
      isOptional(step.source) ? (relaxedStep(step, step.ret) ?? []) : step,
    );
    const relaxed = history.map((op) => (isOptional(op) ? { ...op, outcome: 'info' } : op));
    const expected = explainable(relaxed, registerSpec(null)) ? 'held' : 'violated';
    expect([seed, searchRegister(steps, values.size, 10_000).status]).toEqual([seed, expected]);
  }
});
