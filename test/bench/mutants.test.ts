/** Each mutant applies to its source file. mutants.validate.ts shows that a search finds them. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { mutated, type Mutant } from '../../bench/mutants/mutant.ts';
import { MUTANTS } from '../../bench/mutants/mutants.ts';
import { nemesisOf, readParams } from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';

const sourceOf = ({ file }: Mutant): string => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const toy: Mutant = { ...(MUTANTS[0] as Mutant), find: 'b', replace: 'B' };

describe.each(MUTANTS)('$name', (mutant) => {
  test('applies to its file once, and still compiles', () => {
    const text = mutated(sourceOf(mutant), mutant);
    expect(() => transformSync(text, { loader: 'ts' })).not.toThrow();
  });

  test('is in a correct design that claims to tolerate the profile', () => {
    const scenario = bundledScenarios.find(({ name }) => name === mutant.scenario);
    if (scenario === undefined) throw new Error(`there is no scenario ${mutant.scenario}`);
    expect(scenario.expect(readParams(scenario.params, mutant.params)).kind).toBe('holds');
    expect(nemesisOf(scenario, readParams(scenario.params, mutant.params)).profiles.map(({ name }) => name)).toContain(
      mutant.profile,
    );
  });
});

test('names are unique', () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
});

test('a text that does not occur exactly once is rejected', () => {
  expect(mutated('abc', toy)).toBe('aBc');
  for (const [source, times] of [
    ['ac', 0],
    ['abcb', 2],
  ] as const)
    expect(() => mutated(source, toy)).toThrow(new RegExp(`exactly once, not ${times} times`));
  expect(() => mutated('abc', { ...toy, replace: 'b' })).toThrow(/something else/);
});
