/** A measurement of tolerances aims at the steps of a run, and suggests only bounds that an ordinary search has confirmed. */
import { describe, expect, test } from '@jest/globals';
import { profileNamed } from '../../sim/faults/nemesis/profiles.ts';
import { inOwnTurn } from '../../sim/index.ts';
import { aimTiming } from '../../sim/search/results/aimed-timing.ts';
import { suggestedBounds } from '../../sim/search/results/suggested-bounds.ts';
import { subjectOf } from '../../sim/search/results/tally.ts';
import { bisectFailure } from '../../sim/search/results/timing-failure.ts';
import { SearchSpace } from '../../sim/search/strategies/search.ts';
import { withTiming } from '../../sim/search/strategies/stressed-timing.ts';
import { ToleranceSearch } from '../../sim/search/tolerances.ts';
import lease from '../fixtures/protocols/busy-lease.ts';

const CHECK = 'no write after the successor';
const profile = profileNamed('mixed');
const limited = (limits) => ({ ...lease, nemesis: { ...lease.nemesis, limits: () => limits } });
const spaceOf = (scenario) => new SearchSpace(scenario, { seed: '1', profile });
const subjectFor = (scenario) => subjectOf(scenario, '1', {}, [profile], 'alternate');

describe('an aimed fault', () => {
  const aimed = (kind, amount, limits = {}) =>
    inOwnTurn(() => {
      const scenario = limited(limits);
      const stress = { kind, amount };
      const outcome = { index: 1, seed: '1', schedule: [] };
      const request = { outcome, tries: 40, reach: subjectFor(scenario).reach, ignoredChecks: [] };
      return aimTiming(spaceOf(withTiming(scenario, stress)), stress, request, {}).failed?.outcome.schedule;
    });

  test.each([
    ['pause', {}, 'pause'],
    ['delay', {}, 'link-delay'],
    ['delay', { families: ['clog'] }, 'clog'],
  ])('finds the worst %s under the limits %j, and nothing below the tolerance @slow', async (kind, limits, fault) => {
    expect(await aimed(kind, 125_000, limits)).toMatchObject([{ kind: fault }]);
    expect(await aimed(kind, 105_000, limits)).toBeUndefined();
  });

  test.each([
    { spare: ['h1', 'h2'] },
    { roles: { host: ['crash'] } },
    { kinds: ['crash'] },
    { maxFaults: 0 },
    { maxConcurrentDown: 0 },
    { quietAfter: '3500ms' },
  ])('stays within the limits %j @slow', async (limits) => {
    expect(await aimed('pause', 125_000, limits)).toBeUndefined();
  });
});

describe('suggested bounds', () => {
  const measured = (kind, check, isWithinAssumptions = false) => ({
    kind,
    failed: { amount: 100_000, check, index: 0, isWithinAssumptions },
    noFailure: { amount: 99_000, schedules: 1, reached: 1 },
  });

  test.each([
    ['keep a distance from the failure', [measured('pause', 'a')], {}, { pause: 90_000 }],
    ['share one check', [measured('pause', 'a'), measured('delay', 'a')], {}, { pause: 45_000, delay: 45_000 }],
    ['do not share two', [measured('pause', 'a'), measured('delay', 'b')], {}, { pause: 90_000, delay: 90_000 }],
    ['leave a declared part', [measured('pause', 'a'), measured('delay', 'a')], { pause: 75_000 }, { delay: 22_000 }],
    ['are absent without a margin', [measured('pause', 'a'), measured('delay', 'a')], { pause: 99_999 }, {}],
    ['replace a refuted assumption', [measured('pause', 'a', true)], { pause: 200_000 }, { pause: 90_000 }],
  ])('%s', (_, kinds, declared, expected) => {
    expect(suggestedBounds(kinds, declared, [])).toEqual(expected);
  });
});

describe('the confirming search @slow', () => {
  const scenario = limited({ families: ['pause'] });
  const pauseOf = (length) => [{ id: 'F1', kind: 'pause', node: 'h1', at: 1_891_400, for: length }];

  /** Measures pauses. The first confirming searches fail with `schedules`, and an aimed fault below `shortestAimed` finds nothing. */
  const measure = (schedules, shortestAimed = 0) =>
    inOwnTurn(() => {
      const options = { subject: subjectFor(scenario), schedules: 12, minimiseRuns: 10, readsWallClock: false };
      const search = new ToleranceSearch(spaceOf(scenario), options);
      const assumed = [];
      function answerTo(step) {
        const { kind, timing, from, count } = step;
        const space = spaceOf(withTiming(scenario, timing));
        if (kind === 'bisect') return bisectFailure(space, timing.kind, step, { errorText: String });
        if (kind === 'aim')
          return timing.amount < shortestAimed ? { runs: {} } : aimTiming(space, timing, { ...step, tries: 30 }, {});
        const schedule = timing.assumed && schedules[assumed.push(timing.assumed.pause) - 1];
        if (schedule) return [{ ...space.outcome(from), seed: '1', schedule, status: 'violated', violated: [CHECK] }];
        return Array.from({ length: count }, (_, i) => space.outcome(from + i));
      }
      const steps = search.steps();
      for (let next = steps.next(); !next.done;) next = steps.next(answerTo(next.value));
      return { assumed, ...search.summary.tolerances.kinds.find(({ kind }) => kind === 'pause') };
    });

  test('has the suggested bound, which is halved after a failure', async () => {
    const { assumed, suggested } = await measure([pauseOf(50_000)]);
    expect([assumed.length, suggested]).toEqual([2, assumed[1]]);
    expect(suggested).toBeLessThan(0.55 * assumed[0]);
  });

  test.each([
    ['keeps failing', Array(5).fill(pauseOf(2_000))],
    ['fails without that kind', [[]]],
  ])('leaves no suggestion if it %s @long', async (_, schedules) => {
    const { assumed, failed, suggested } = await measure(schedules);
    expect([assumed.length, failed.check, suggested]).toEqual([schedules.length, CHECK, undefined]);
  });

  test('continues the measurement from a milder failure @long', async () => {
    const { assumed, failed, suggested } = await measure([pauseOf(125_000)], 1_000_000);
    expect(assumed[0]).toBeGreaterThan(125_000);
    expect(failed.amount).toBeLessThanOrEqual(125_000);
    expect(suggested).toBeLessThan(failed.amount);
  });
});
