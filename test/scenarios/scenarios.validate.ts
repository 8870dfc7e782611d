/** Every bundled scenario on the recorded path from beginning to end, and under other seeds. */
import { describe, expect, test } from '@jest/globals';
import { scenarioFile } from '../../cli/host/package-paths.ts';
import { nemesisOf, readParams, run } from '../../sim/index.ts';
import { scenarios as all } from '../../scenarios/index.ts';
import { inShard } from '../support/shard.ts';
import { digestsIn } from './run-files.ts';

/** Shared out by files, since a path runs all designs of its file. */
const files = inShard([...new Set(all.map(({ name }) => scenarioFile(name)))]);
const scenarios = all.filter(({ name }) => files.includes(scenarioFile(name)));
const table = scenarios.map((scenario) => ({ name: scenario.name, scenario }));

describe.each(table)('$name', ({ scenario }) => {
  test('has the same digest when all of it is recorded, or a part', () => {
    const { seed } = scenario;
    const { digest } = run(scenario, { seed });
    for (const record of [true, { from: 3_950_000, to: 4_450_000 }])
      expect(run(scenario, { seed, record }).digest).toBe(digest);
  });

  test('answers as it expects under four other seeds', () => {
    const unmet = Array.from({ length: 4 }, (_, i) => `seed-${i + 1}`)
      .map((seed) => ({ seed, ...run(scenario, { seed }).expectation }))
      .filter(({ met }) => !met);
    expect(unmet).toEqual([]);
  });
});

test('every scenario has the same digest by its path, by its name and among all', () => {
  const amongAll = Object.fromEntries(
    scenarios.map((scenario) => [scenario.name, run(scenario, { seed: scenario.seed }).digest]),
  );
  expect(digestsIn(files)).toEqual(amongAll);
  // The command loads each with the models that it uses.
  expect(digestsIn(scenarios.map(({ name }) => name))).toEqual(amongAll);
});

/** The designs that are meant to hold, under what they claim to withstand. */
const SOUND = scenarios.filter((scenario) => scenario.expect(readParams(scenario.params)).kind === 'holds');

test('a naive design may lose what it likes, but never throws', () => {
  for (const scenario of scenarios.filter((one) => !SOUND.includes(one))) {
    const { draw, profiles } = nemesisOf(scenario);
    for (const profile of profiles) {
      for (let k = 0; k < 2; k++)
        expect(() => run(scenario, { seed: `s${k}`, faults: draw(profile, 's', k) })).not.toThrow();
    }
  }
});
