/** Runs every bundled scenario fully recorded, and with other seeds. */
import { describe, expect, test } from '@jest/globals';
import { scenarioFile } from '../../harness/host/package-paths.ts';
import { nemesisOf, readParams, run } from '../../sim/index.ts';
import { bundledScenarios as all } from '../../scenarios/index.ts';
import { inShard } from '../support/shard.ts';
import { digestsIn } from './run-files.ts';

/** Sharded by file, because a path runs all variants in its file. */
const files = inShard([...new Set(all.map(({ name }) => scenarioFile(name)))]);
const scenarios = all.filter(({ name }) => files.includes(scenarioFile(name)));
const table = scenarios.map((scenario) => ({ name: scenario.name, scenario }));

describe.each(table)('$name', ({ scenario }) => {
  test('has the same digest when it is recorded fully or in part', () => {
    const { seed } = scenario;
    const { digest } = run(scenario, { seed });
    for (const record of [true, { from: 3_950_000, to: 4_450_000 }])
      expect(run(scenario, { seed, record }).digest).toBe(digest);
  });

  test('has the expected outcome with four other seeds', () => {
    const unmet = Array.from({ length: 4 }, (_, i) => `seed-${i + 1}`)
      .map((seed) => ({ seed, ...run(scenario, { seed }).expectation }))
      .filter(({ met }) => !met);
    expect(unmet).toEqual([]);
  });
});

test('every scenario has the same digest whether it is run by path, by name or from the registry', () => {
  const amongAll = Object.fromEntries(
    scenarios.map((scenario) => [scenario.name, run(scenario, { seed: scenario.seed }).digest]),
  );
  expect(digestsIn(files)).toEqual(amongAll);
  // By name, the command loads only the models that the scenario uses.
  expect(digestsIn(scenarios.map(({ name }) => name))).toEqual(amongAll);
});

/** The correct designs, which are expected to pass under the faults that they claim to tolerate. */
const SOUND = scenarios.filter((scenario) => scenario.expect(readParams(scenario.params)).kind === 'holds');

test('a broken design may violate checks under random faults, but never throws', () => {
  for (const scenario of scenarios.filter((one) => !SOUND.includes(one))) {
    const { draw, profiles } = nemesisOf(scenario);
    for (const profile of profiles) {
      for (let k = 0; k < 2; k++)
        expect(() => run(scenario, { seed: `s${k}`, faults: draw(profile, 's', k) })).not.toThrow();
    }
  }
});
