/** Every planted bug is found by the scenario's own checks, and the sound design survives the very schedules that found it. */
import { describe, expect, test } from '@jest/globals';
import { huntMutant, huntSound } from '../../bench/mutants/hunt-mutant.ts';
import type { Mutant } from '../../bench/mutants/mutant.ts';
import { MUTANTS, WITHIN } from '../../bench/mutants/mutants.ts';
import { inShard } from '../support/shard.ts';

/** Of the planted bugs, every eighth: searches for all of them take half an hour of processor time. `ORRERY_MUTANTS=all` for those. */
const SOUGHT = inShard(process.env['ORRERY_MUTANTS'] === 'all' ? MUTANTS : MUTANTS.filter((_, i) => i % 8 === 0));

const seedsOf = ({ seed = 'mutants/1' }: Mutant): readonly string[] => [seed];

/** By what is searched: the most schedules that any of its mutants took. */
const taken = new Map<string, { readonly mutant: Mutant; readonly most: number }>();
const searched = (mutant: Mutant): string => {
  const { scenario, params, profile } = mutant;
  return JSON.stringify([scenario, profile, params ?? {}, seedsOf(mutant)]);
};

test.each(SOUGHT)(`$name is found within ${WITHIN} schedules`, async (mutant) => {
  const hunted = await huntMutant(mutant, seedsOf(mutant), 0);
  expect(hunted.filter(({ violated }) => violated === undefined)).toEqual([]);
  const most = Math.max(taken.get(searched(mutant))?.most ?? 0, ...hunted.map(({ schedules }) => schedules));
  taken.set(searched(mutant), { mutant, most });
});

describe('the same searches without the bug', () => {
  test.each([...new Set(SOUGHT.map(searched))])('%s', async (key) => {
    const { mutant, most } = taken.get(key) ?? { mutant: undefined, most: 0 };
    if (mutant === undefined) throw new Error('its mutants have not been searched for');
    const survived = await huntSound(mutant, seedsOf(mutant), most);
    expect(survived.flatMap(({ violated = [] }) => violated)).toEqual([]);
  });
});
