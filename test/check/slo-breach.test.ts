/** The violation of an SLO is dated in the period that breaks it. */
import { expect, test } from '@jest/globals';
import { SloBreach } from '../../sim/check/core/slo-breach.ts';

/** Returns the first reported miss of 10,000 items, one for each unit of time. */
function firstMiss(share, isMissed, faults = []) {
  const breach = new SloBreach(10_000);
  for (let at = 0; at < 10_000; at++) breach.add(at, isMissed(at) ? at : undefined);
  return breach.onset({ share, faults: faults.map((at) => ({ at })) }).misses[0]?.item;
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

const coldStart = (at) => at < 300;

test.each([
  ['a cold start is within the budget', (at) => coldStart(at) || between(at, 800, 1200), [800], 800],
  ['the fault is permanent', (at) => coldStart(at) || at >= 500, [500], 500],
  ['two faults are needed', (at) => coldStart(at) || between(at, 800, 1200), [0, 800], 800],
  ['a later fault changes nothing', (at) => coldStart(at) || between(at, 800, 1200), [800, 900], 800],
  ['the cold start alone breaks the budget', (at) => at < 600 || between(at, 800, 1200), [800], 0],
  ['the fault is in the middle of a cold start', (at) => at < 600, [300], 0],
  ['the misses are as frequent without the fault', (at) => at % 10 === 3, [800], 3],
  ['the fault only adds to a steady excess', (at) => at % 10 === 3 || between(at, 800, 900), [800], 3],
])('with a budget of 5 %%, %s', (_, isMissed, faults, expected) => {
  expect(firstMiss(0.05, isMissed, faults)).toBe(expected);
});
