/** The faults and the bad timing that a failure needs, whose condition is a plain function of the trial. */
import { describe, expect, test } from '@jest/globals';
import { clockDrift, clockOffset, pause } from '../../sim/index.ts';
import { clockFreeze, ms, s } from '../../sim/index.ts';
import { leastTiming, timingNeeds } from '../../sim/search/shrinking/least-timing.ts';
import { isSafetyFailure, necessityOf } from '../../sim/search/shrinking/necessity.ts';
import { removeUnnecessaryFaults } from '../../sim/search/shrinking/unnecessary-faults.ts';
import { always, down, endOf, needs, nodesOf, property, runsWhere, trialOf } from './stub-runs.ts';

describe('the necessity table', () => {
  const two = [down(1), down(2)];
  const tableOf = (fails, trial = trialOf(two), stop) =>
    necessityOf(runsWhere(fails), trial, { property, ignoresHealing: true }, stop).map(({ without, withoutAll }) =>
      [without, withoutAll ?? []].flat().join('/'),
    );
  const undecidedIfLimited = ({ limited }) => (limited ? 'undecided' : 'held');

  test.each([
    ['one necessary fault', [needs('1')], ['passes', 'still fails']],
    ['two sufficient faults', [({ faults }) => faults.length > 0], Array(2).fill('still fails/passes')],
    ['a single unnecessary fault', [always, trialOf([down(1)])], ['still fails']],
    ['too few operations', [undecidedIfLimited, trialOf(two, { limited: {} })], ['passes', 'passes']],
    ['an undecided check', [() => 'undecided'], ['undecided', 'undecided']],
    ['a stopped search', [always, trialOf(two), always], ['not tested', 'not tested']],
  ])('of %s', (_, args, expected) => {
    expect(tableOf(...args)).toEqual(expected);
  });

  test('ignores the time of healing only for the check of a safety property', () => {
    const verdicts = ['always', 'eventually'].map((kind) => ({ check: kind, id: kind, kind }));
    expect(['always', 'eventually'].map((name) => isSafetyFailure({ verdicts }, name))).toEqual([true, false]);
  });

  test('keeps a fault if the run without it does not repeat', () => {
    const runs = Object.assign(runsWhere(needs('2')), { repeats: () => false });
    const { minimised } = removeUnnecessaryFaults(runs, { trial: trialOf(two), steps: {} }, { property }, () => false);
    expect(nodesOf(minimised.trial)).toBe('12');
  });

  test('removes the unnecessary faults, counts those steps, and keeps the reason why shrinking has ended', () => {
    const given = { trial: trialOf([...two, down(3)]), steps: { time: 1 }, ended: 'budget' };
    const remove = (stop) => removeUnnecessaryFaults(runsWhere(needs('2')), given, { property }, stop).minimised;
    const { trial, steps, ended } = remove(() => false);
    expect([nodesOf(trial), steps, ended]).toEqual(['2', { time: 1, faults: 2 }, 'budget']);
    expect(nodesOf(remove(always).trial)).toBe('123');
  });
});

describe('the least bad timing', () => {
  const paused = (length) => trialOf([pause({ node: 'n1', at: s(1), ...(length && { for: length }) })]);
  const longerThan = (least) => runsWhere(({ faults }) => endOf(faults[0]) - s(1) >= least);

  test.each([
    [s(5), ms(730)],
    [undefined, s(3)],
    [s(5), s(5)],
  ])('of a pause of %s µs is within 2 %% of %i µs', (length, least) => {
    const runs = longerThan(least);
    const { failsAt, passesAt, trial } = leastTiming(runs, paused(length), 'pause', { property });
    expect([passesAt < least, failsAt >= least, failsAt <= 1.02 * passesAt]).toEqual([true, true, true]);
    expect([trial.faults[0].for, runs.count <= 13]).toEqual([failsAt, true]);
  });

  test.each([
    ['any pause is enough', s(5), 0],
    ['only an endless one is', undefined, Infinity],
    ['the given one is mild', 1, 1],
  ])('is not reported if %s', (_, length, least) => {
    expect(timingNeeds(longerThan(least), paused(length), { property })).toEqual([]);
  });

  test.each([
    ['drift', clockDrift({ node: 'n1', ppm: 200_000, at: s(1), for: s(5) }), ({ ppm }) => ppm >= 50_000],
    ['skew', clockOffset({ node: 'n1', by: s(4), at: s(1), for: s(5) }), ({ by }) => by >= s(1)],
  ])('is listed only as %s', (kind, fault, fails) => {
    const runs = runsWhere(({ faults }) => fails(faults[0]));
    expect(timingNeeds(runs, trialOf([fault]), { property }).map((need) => need.kind)).toEqual([kind]);
  });
});

test('a wall clock that freezes needs only skew, and any other frozen clock drift', () => {
  const needsOf = (clock) => {
    const runs = runsWhere(({ faults }) => faults[0]?.for >= s(1));
    const trial = trialOf([clockFreeze({ node: 'n1', clock, at: s(1), for: s(4) })]);
    return timingNeeds(runs, trial, { property }).map(({ kind }) => kind);
  };
  expect(['wall', 'monotonic', 'both'].map(needsOf)).toEqual([['skew'], ['drift'], ['skew', 'drift']]);
});

test.each([
  ['its own kind of violation', 'a', [{ without: 'other failure', hasSameCheck: true }]],
  ['any kind', undefined, [{ without: 'still fails' }]],
])('the necessity table for %s distinguishes another violation of the same check', (_, way, expected) => {
  const runs = runsWhere(always, 'eventually', { details: () => ({ witness: { subject: 'b' } }) });
  const rows = necessityOf(runs, trialOf([down(1)]), { property, way: way && `: ${way}` });
  expect(rows.map(({ without, hasSameCheck }) => ({ without, hasSameCheck }))).toEqual(expected);
});

test('an unnecessary fault goes with all operations, if the remaining ones decide nothing without it', () => {
  const fails = (trial) => needs('2')(trial) && (trial.limited === undefined || needs('1')(trial) || 'undecided');
  const given = { trial: trialOf([down(1), down(2)], { limited: {} }), steps: {} };
  const { minimised, table } = removeUnnecessaryFaults(runsWhere(fails), given, { property }, () => false);
  expect([nodesOf(minimised.trial), minimised.trial.limited, table.length]).toEqual(['2', undefined, 1]);
});

test.each([
  [{}, s(9)],
  [{ ignoresHealing: true }, undefined],
])('the necessity table with %j requires liveness from %s µs', (options, owedFrom) => {
  const runs = runsWhere(() => 'undecided');
  necessityOf(runs, trialOf([down(1), down(2, s(8))]), { property, ...options });
  expect(runs.tried.map((trial) => trial.owedFrom)).toEqual([owedFrom, owedFrom]);
});

test('a fault that only delayed the start of liveness goes, and that start stays', () => {
  const fails = (trial) => needs('1')(trial) && (needs('2')(trial) || trial.owedFrom === s(9));
  const given = { trial: trialOf([down(1), down(2, s(8))]), steps: {} };
  const { trial } = removeUnnecessaryFaults(runsWhere(fails), given, { property }, () => false).minimised;
  expect([nodesOf(trial), trial.owedFrom]).toEqual(['1', s(9)]);
});

test('the necessity table evaluates liveness unless it checks only safety', () => {
  const outcomeOf = (options) =>
    necessityOf(runsWhere(always, 'eventually'), trialOf([down(1)]), { property, ...options })[0].without;
  expect([{}, { safetyOnly: true }].map(outcomeOf)).toEqual(['still fails', 'passes']);
});

test('an unnecessary fault goes without bringing the removed operations back', () => {
  const given = { trial: trialOf([down(1), down(2)], { limited: {} }), steps: {} };
  const { trial } = removeUnnecessaryFaults(runsWhere(needs('2')), given, { property }, () => false).minimised;
  expect(trial).toEqual({ ...given.trial, faults: given.trial.faults.slice(1) });
});
