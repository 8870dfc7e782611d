/**
 * Every bundled scenario has its expected outcome, and is deterministic with and without recording.
 *
 * golden-digests.json holds the digest of each scenario with its default seed.
 * `ORRERY_UPDATE_GOLDEN=1 npm test -- test/scenarios/scenarios` regenerates it. A changed digest means that the
 * simulation has changed, which belongs in the changelog.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from '@jest/globals';
import { currentScenarioName, withBundledNames } from '../../sim/migration/index.ts';
import { run, type RunResult, type Scenario } from '../../sim/index.ts';
import { vacuityOf } from '../../sim/run/vacuity.ts';
import { violationName } from '../../sim/search/known/known-finding.ts';
import { violationKind } from '../../sim/search/trials/violation-kind.ts';
import { scenarioGroups, bundledScenarios } from '../../scenarios/index.ts';
import { vacuityGaps } from '../../sim/base/diagnostics/vacuity.ts';
import { checkNames, fieldPaths, metricNames, missing, released, RELEASES } from '../released/surface.ts';

const FILE = new URL('golden-digests.json', import.meta.url);
const golden = JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, string>;
const runs = new Map<string, RunResult>();

// The thread keeps this module while it runs other files.
afterAll(() => runs.clear());

const atItsSeed = (scenario: Scenario): RunResult => {
  const known = runs.get(scenario.name) ?? run(scenario, { seed: scenario.seed });
  runs.set(scenario.name, known);
  return known;
};

const table = bundledScenarios.map((scenario) => ({ name: scenario.name, scenario }));

describe.each(table)('$name', ({ name, scenario }) => {
  test('has the expected outcome', () => {
    const { expectation, verdicts } = atItsSeed(scenario);
    expect({ ...expectation, said: verdicts.map(({ check, status }) => `${check}: ${status}`) }).toMatchObject({
      met: true,
    });
  });

  test('has a `sometimes` check, and every fault has an effect', () => {
    const { verdicts, faults, schedule } = atItsSeed(scenario);
    expect(verdicts.some(({ kind }) => kind === 'sometimes')).toBe(true);
    // A fix for clock skew may stop reading the clock. The fault must then affect the broken variant.
    const broken = atItsSeed(scenarioGroups.find((group) => group.includes(scenario))[0]).faults;
    const isFixed = (i) => schedule[i].kind === 'clock-offset' && broken[i].effects > 0;
    expect(faults.filter(({ effects }, i) => effects === 0 && !isFixed(i))).toEqual([]);
  });

  test('evaluates everything that it claims', () => {
    expect(atItsSeed(scenario).diagnostics).toEqual([]);
    expect(atItsSeed(scenario).actorWarnings).toBeUndefined();
    expect(vacuityGaps(vacuityOf(atItsSeed(scenario)), [], 'this run')).toEqual([]);
  });

  test('has the golden digest', () => {
    const { digest } = atItsSeed(scenario);
    if (process.env['ORRERY_UPDATE_GOLDEN'] === undefined) expect({ [name]: digest }).toEqual({ [name]: golden[name] });
  });
});

// scenarios.validate.ts covers all scenarios.
test.each(table.filter(({ name }) => /canary|lease|raft|retry|race/.test(name)))(
  '$name has the same digest when part of it is recorded @slow',
  ({ scenario }) => {
    const { digest } = atItsSeed(scenario);
    expect(run(scenario, { seed: scenario.seed, record: { from: 3_950_000, to: 4_450_000 } }).digest).toBe(digest);
  },
);

test('the same seed gives the same run, and a different seed a different one @slow', () => {
  for (const { scenario } of table.filter(({ name }) => /canary|lease/.test(name))) {
    expect(run(scenario, { seed: scenario.seed }).digest).toBe(atItsSeed(scenario).digest);
    expect(run(scenario, { seed: 'another' }).digest).not.toBe(atItsSeed(scenario).digest);
  }
});

test('the golden digests cover exactly the bundled scenarios', () => {
  const digests = Object.fromEntries(bundledScenarios.map((scenario) => [scenario.name, atItsSeed(scenario).digest]));
  if (process.env['ORRERY_UPDATE_GOLDEN'] !== undefined)
    writeFileSync(FILE, `${JSON.stringify(digests, undefined, 2)}\n`);
  else expect(Object.keys(golden)).toEqual(Object.keys(digests));
});

test('the registry is sorted by name and has no duplicates', () => {
  const names = bundledScenarios.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)].sort());
});

test('variants start with a broken design and end with a correct one, with the same seed and faults', () => {
  for (const designs of scenarioGroups.filter(({ length }) => length > 1)) {
    const [naive, sound] = [designs[0], designs.at(-1)].map((design) => atItsSeed(design as Scenario)) as [
      RunResult,
      RunResult,
    ];
    expect([naive.status, sound.status]).toEqual(['violated', 'held']);
    expect(designs.map(({ seed }) => seed)).toEqual(designs.map(() => naive.seed));
    expect(sound.schedule).toEqual(naive.schedule);
  }
});

// test/search/naive-twins.validate.ts shows that these profiles break the broken designs.
test('the variants of a design claim the same fault profiles', () => {
  const claims = (designs: readonly Scenario[]): Set<string> =>
    new Set(designs.map(({ nemesis }) => nemesis.profiles.join()));
  expect(scenarioGroups.filter((designs) => claims(designs).size > 1).map(([first]) => first?.name)).toEqual([]);
});

test('the checks catch the self-test store that drops writes', () => {
  const canary = atItsSeed(bundledScenarios.find(({ name }) => name === 'canary') as Scenario);
  expect(canary.status).toBe('violated');
  expect(canary.verdicts.filter(({ status }) => status === 'violated').map(({ check }) => check)).toEqual([
    'no acknowledged write is lost',
    'linearizable register',
  ]);
});

describe.each(RELEASES)('release %s', (release) => {
  const checks = released<Record<string, { checks: string[] }>>('scenarios.json', release);

  // A release may add no name, and `test.each` rejects an empty table.
  for (const name of Object.keys(checks))
    test(`${name} has the checks that stored files name`, () => {
      const scenario = bundledScenarios.find((one) => one.name === currentScenarioName(name)) as Scenario;
      expect(missing(withBundledNames(checks[name]?.checks ?? []), checkNames(atItsSeed(scenario)))).toEqual([]);
    });
});

test('results keep every metric name and every field of each release', () => {
  const results = bundledScenarios.map(atItsSeed);
  const promised = (list) => RELEASES.flatMap((release) => released('scenario-results.json', release)[list]);
  expect(missing(promised('metrics'), results.flatMap(metricNames))).toEqual([]);
  const current = results.flatMap((result) => [...fieldPaths(result)]);
  // Release 0.10.0 replaced `warnings` with `diagnostics`.
  expect(missing(promised('fields'), current)).toEqual(['warnings']);
});

test.each(Object.entries(released('violations.json', '0.5.0')))('%s keeps its known findings', (name, stored) => {
  const violations = withBundledNames(stored);
  const result = atItsSeed(bundledScenarios.find((one) => one.name === currentScenarioName(name)));
  const current = Object.keys(violations).map((check) => [check, violationName(violationKind(result, check))]);
  expect(Object.fromEntries(current)).toEqual(violations);
});
