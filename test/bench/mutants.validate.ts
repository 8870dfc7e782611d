/** The scenario's checks find every mutant, and the correct design survives the same schedules. */
import { describe, expect, test } from '@jest/globals';
import { searchMutant, searchCorrectDesign } from '../../bench/mutants/search-mutant.ts';
import type { Mutant } from '../../bench/mutants/mutant.ts';
import { MUTANTS, WITHIN } from '../../bench/mutants/mutants.ts';
import { inShard } from '../support/shard.ts';

/**
 * Every eighth mutant is searched by default. `ORRERY_MUTANTS=all` searches all, which takes half an hour of CPU time.
 */
const SOUGHT = inShard(process.env['ORRERY_MUTANTS'] === 'all' ? MUTANTS : MUTANTS.filter((_, i) => i % 8 === 0));

const seedsOf = ({ seed = 'mutants/1' }: Mutant): readonly string[] => [seed];

/** The largest number of schedules that a mutant needed, by search settings. */
const taken = new Map<string, { readonly mutant: Mutant; readonly most: number }>();
const searched = (mutant: Mutant): string => {
  const { scenario, params, profile } = mutant;
  return JSON.stringify([scenario, profile, params ?? {}, seedsOf(mutant)]);
};

test.each(SOUGHT)(`$name is found within ${WITHIN} schedules`, async (mutant) => {
  const hunted = await searchMutant(mutant, seedsOf(mutant), 0);
  expect(hunted.filter(({ violated }) => violated === undefined)).toEqual([]);
  const most = Math.max(taken.get(searched(mutant))?.most ?? 0, ...hunted.map(({ schedules }) => schedules));
  taken.set(searched(mutant), { mutant, most });
});

describe('the same searches without the bug', () => {
  test.each([...new Set(SOUGHT.map(searched))])('%s', async (key) => {
    const { mutant, most } = taken.get(key) ?? { mutant: undefined, most: 0 };
    if (mutant === undefined) throw new Error('its mutants have not been searched for');
    const survived = await searchCorrectDesign(mutant, seedsOf(mutant), most);
    expect(survived.flatMap(({ violated = [] }) => violated)).toEqual([]);
  });
});
