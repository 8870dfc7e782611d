/** The violation of an SLO is dated in the period that breaks it. */
import { expect, test } from '@jest/globals';
import { SloBreach } from '../../sim/check/core/slo-breach.ts';

/** Returns the first reported miss of 10,000 items, one for each unit of time. */
function firstMiss(budget, isMissed) {
  const breach = new SloBreach(10_000);
  for (let at = 0; at < 10_000; at++) breach.add(at, isMissed(at) ? at : undefined);
  return breach.firstMisses(budget)[0];
}

const between = (at, from, to) => at >= from && at < to;

test.each([
  ['stray misses precede an outage', 0.01, (at) => at % 400 === 7 || between(at, 5000, 6000), 5000],
  ['a stray miss shares a bin with the start of the outage', 0.01, (at) => at === 5001 || at >= 5035, 5035],
  ['the first of two outages spends the budget', 0.01, (at) => between(at, 2000, 2200) || at >= 7000, 2000],
  ['only the second of two outages does', 0.01, (at) => between(at, 2000, 2050) || at >= 7000, 7000],
  ['neither does alone', 0.01, (at) => between(at, 2000, 2050) || between(at, 7000, 7080), 7000],
  ['misses are spread evenly', 0.01, (at) => at % 10 === 3, 3],
  ['there is no budget', 0, (at) => at === 120 || at >= 5000, 120],
  ['nothing is missed', 0.01, () => false, undefined],
])('%s', (_, budget, isMissed, expected) => {
  expect(firstMiss(budget, isMissed)).toBe(expected);
});
