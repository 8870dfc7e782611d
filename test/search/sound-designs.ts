/**
 * Every correct bundled design holds under random schedules of each profile that it claims to withstand, and in storms.
 * This runs four of each. `npm run bench:survival` runs any number, and writes the results to bench/survival.json.
 */
import { afterAll, describe, expect, test } from '@jest/globals';
import { nemesisOf, readParams, searchSchedules } from '../../sim/index.ts';
import { hasStormChecks } from '../../sim/run/fault-window.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { SEED } from '../../bench/survival/ledger.ts';
import { inShard } from '../support/shard.ts';

const SCHEDULES = Number(process.env.ORRERY_SCHEDULES ?? 4);
if (!Number.isSafeInteger(SCHEDULES) || SCHEDULES < 1)
  throw new Error('ORRERY_SCHEDULES: expected an integer of at least 1');

const sound = bundledScenarios.filter((scenario) => scenario.expect(readParams(scenario.params)).kind === 'holds');

/** Declares the tests for every second design. The suite is slow, so it is split into two files for two cores. */
export function describeSoundDesigns(half: 0 | 1): void {
  const table: string[] = [];
  afterAll(() => console.log(['design | profile | schedules | held | virtual hours | events', ...table].join('\n')));
  const mine = inShard(sound).filter((_, i) => i % 2 === half);
  describe.each(mine.map((scenario) => ({ name: scenario.name, scenario })))('$name', ({ name, scenario }) => {
    test.each(nemesisOf(scenario).profiles.map((profile) => ({ profile: profile.name, drawn: profile })))(
      `holds under ${SCHEDULES} schedules of $profile`,
      ({ profile, drawn }) => {
        const failures: unknown[] = [];
        let held = 0;
        let hours = 0;
        let events = 0;
        for (const outcome of searchSchedules(scenario, {
          seed: SEED,
          profile: drawn,
          strategy: 'random',
          count: SCHEDULES,
        })) {
          hours += outcome.virtualTime / 3.6e9;
          events += outcome.events;
          // A permanent fault can leave a check nothing to evaluate, such as a key with one replica.
          const isUnobservable =
            outcome.status === 'unjudged' &&
            outcome.schedule.some(({ stays }) => stays) &&
            outcome.coverage.reasons.every(({ code }) => code === 'fault-never-heals');
          if (outcome.status === 'held') held++;
          else if (!isUnobservable)
            failures.push({
              index: outcome.index,
              status: outcome.status,
              violated: outcome.violated,
              error: outcome.error,
            });
        }
        table.push([name, profile, SCHEDULES, held, hours.toFixed(1), events].join(' | '));
        expect(failures).toEqual([]);
        expect(held).toBeGreaterThanOrEqual(SCHEDULES / 2);
      },
    );

    const nemesis = nemesisOf(scenario);
    if (!hasStormChecks(nemesis.requirements())) return;
    test(`holds in ${SCHEDULES} storms`, () => {
      const search = new MixedSearch(scenario, { seed: SEED, profiles: nemesis.profiles, strategy: 'storm' });
      const outcomes = Array.from({ length: SCHEDULES }, (_, index) => search.outcome(index));
      // A storm that starts before the first response leaves the recovery check without a baseline.
      const failures = outcomes.filter(({ status }) => status !== 'held' && status !== 'unjudged');
      expect(failures.map(({ index, violated, undecided, error }) => ({ index, violated, undecided, error }))).toEqual(
        [],
      );
    });
  });
}
