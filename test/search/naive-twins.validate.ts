/**
 * Each naive design is broken by the profiles and limits that its correct twin claims to withstand. Otherwise the twin's survival would not show
 * that its fix does anything. `ORRERY_TWINS=all npm run validate -- naive-twins` searches every pair; the default is a sample.
 */
import { afterAll, expect, test } from '@jest/globals';
import { nemesisOf, readParams, searchSchedules, type NemesisProfile, type Scenario } from '../../sim/index.ts';
import { RandomStream } from '../../sim/random/stream.ts';
import { scenarioGroups } from '../../scenarios/index.ts';
import { inShard } from '../support/shard.ts';
import { checkTitle } from './named-check.ts';

const SEED = 'twins';
/** The default of `orrery search`. */
const MAX_SCHEDULES = 1_000;
/** The sampled fraction of the pairs that claim the profile `mixed`. */
const SAMPLED = 0.1;

interface Pair {
  readonly name: string;
  /** The naive design with the `nemesis` field of its twin. A design without a twin keeps its own. */
  readonly scenario: Scenario;
  readonly checks: readonly string[];
}

const expectationOf = (scenario: Scenario) => scenario.expect(readParams(scenario.params));

const pairs = scenarioGroups.flatMap((designs): Pair[] => {
  const twin = designs.findLast((design) => expectationOf(design).kind === 'holds');
  return designs.flatMap((naive) => {
    const expected = expectationOf(naive);
    if (expected.kind !== 'violates') return [];
    return [{ name: naive.name, scenario: { ...naive, nemesis: (twin ?? naive).nemesis }, checks: expected.checks }];
  });
});

/** naive-designs.validate.ts breaks each design with `mixed`, so a pair that does not claim that profile is always in the sample. */
const isInSample = ({ name, scenario }: Pair): boolean =>
  !scenario.nemesis.profiles.includes('mixed') || new RandomStream(SEED, name).chance(SAMPLED);

/** Takes the profiles in turn, as `orrery search` does, and stops as soon as each of the checks has been violated. */
function search({ scenario, checks }: Pair): { readonly schedules: number; readonly unbroken: readonly string[] } {
  const { profiles } = nemesisOf(scenario);
  const unbroken = new Set(checks.map((name) => checkTitle(scenario, name)));
  let schedules = 0;
  for (; schedules < MAX_SCHEDULES && unbroken.size > 0; schedules++) {
    const profile = profiles[schedules % profiles.length] as NemesisProfile;
    for (const { violated } of searchSchedules(scenario, {
      seed: SEED,
      profile,
      strategy: 'random',
      from: schedules,
      count: 1,
    }))
      for (const check of violated) unbroken.delete(check);
  }
  return { schedules, unbroken: [...unbroken] };
}

const table: string[] = [];
afterAll(() => console.log(['naive design | schedules until it is broken', ...table].join('\n')));

test.each(inShard(process.env['ORRERY_TWINS'] === 'all' ? pairs : pairs.filter(isInSample)))(
  '$name is broken by the profiles that its twin claims',
  (pair) => {
    const { schedules, unbroken } = search(pair);
    table.push(`${pair.name} | ${schedules}`);
    expect(unbroken).toEqual([]);
  },
  600_000,
);
