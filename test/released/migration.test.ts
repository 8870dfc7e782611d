/** The migration translates what earlier releases have stored, and nothing else accepts their names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { resolveScenarios } from '../../cli/load/load-scenario.ts';
import { scenarioFrom } from '../../cli/load/scenario-source.ts';
import { designSchema } from '../../design/index.ts';
import { findTerm, term } from '../../design/core/terms.ts';
import { parseKnownFile, readKnownFindings } from '../../harness/load/known-file.ts';
import { readSavedRepros } from '../../harness/search/saved-repros.ts';
import { parseSearchFile } from '../../harness/search/search-file.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { parseRepro, run } from '../../sim/index.ts';
import { CHECK_IDS } from '../../sim/migration/check-ids.ts';
import { migrateRepro, migrateSearchFile } from '../../sim/migration/index.ts';
import { SCENARIO_NAMES } from '../../sim/migration/scenario-names.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { toyScenario } from '../support/toy-scenario.ts';

const folderWith = temporaryFolders('migration');
const read = (path) => JSON.parse(readFileSync(`test/released/${path}`, 'utf8'));

const OLD = read('0.2.0/stored/unseen-outage.repro.json');
const [OLD_CHECK] = OLD.violated;
const CURRENT = { scenario: 'monitoring-same-zone', violated: ['an alert fires within 2 s of an outage'] };
const OLD_FIELDS = {
  streams: 1,
  behaviour: 8,
  legacyPrograms: true,
  legacyTiming: true,
  legacyBehaviour: true,
  legacyRoutes: true,
  legacyDesigns: true,
};

test('each old name leads to a current one, and is not in use', () => {
  const names = bundledScenarios.map(({ name }) => name);
  expect([...SCENARIO_NAMES].filter(([old, current]) => names.includes(old) || !names.includes(current))).toEqual([]);
  expect([...CHECK_IDS.values()].filter((current) => CHECK_IDS.has(current))).toEqual([]);
});

describe('a repro', () => {
  test('loses its old fields, and keeps its release and everything else', () => {
    const { streams: _, ...kept } = { ...OLD, file: 'own.ts' };
    expect(parseRepro({ ...kept, ...OLD_FIELDS })).toEqual(kept);
  });

  test('with another unknown field is still rejected', () => {
    expect(() => parseRepro({ ...OLD, legacyClocks: true })).toThrow(/legacyClocks/);
  });

  test('of a bundled scenario gets the current names, but keeps a seed that equals an old name', () => {
    const finding = { check: OLD_CHECK, params: [] };
    expect(parseRepro({ ...OLD, seed: OLD.scenario, finding })).toMatchObject({
      ...CURRENT,
      seed: OLD.scenario,
      finding: { check: CURRENT.violated[0] },
    });
  });

  test('of this release keeps its names', () => {
    expect(parseRepro({ ...OLD, engine: '0.10.0' })).toMatchObject({ scenario: OLD.scenario, violated: OLD.violated });
  });

  test('of a scenario object keeps names that a bundled scenario once had', () => {
    const from = folderWith({ 'a.repro.json': JSON.stringify({ ...OLD, params: {}, schedule: [] }) });
    const own = { scenario: { ...toyScenario, name: OLD.scenario }, folder: from };
    const [{ repro }] = readSavedRepros({ from: [from], out: from }, own, {}, () => undefined);
    expect(repro).toMatchObject({ scenario: OLD.scenario, violated: OLD.violated });
  });

  test('finds the bundled scenario whose file in a checkout has been renamed', async () => {
    const stored = { scenario: 'worked-twice-extended', file: 'scenarios/worked-twice.ts' };
    const { scenario } = await scenarioFrom(stored, 'a.repro.json', undefined, { err() {} });
    expect(scenario.name).toBe('visibility-timeout-heartbeat');
    const own = scenarioFrom({ ...stored, file: 'designs/mine.ts' }, 'a.repro.json', undefined, { err() {} });
    await expect(own).rejects.toMatchObject({ name: 'ConfigError' });
  });
});

test('a search file of a bundled scenario gets the current names, also in its repros', () => {
  const stored = read('0.4.0/stored/canary.search.json');
  const [finding] = stored.findings;
  const renamed = {
    ...stored,
    scenario: OLD.scenario,
    findings: [{ ...finding, property: OLD_CHECK, repro: { ...OLD, ...OLD_FIELDS } }],
    coverage: { ...stored.coverage, sometimes: { [OLD_CHECK]: Object.values(stored.coverage.sometimes)[0] } },
  };
  const file = parseSearchFile(renamed, 'a.json');
  expect(file).toMatchObject({ scenario: CURRENT.scenario, findings: [{ property: CURRENT.violated[0] }] });
  expect(file.findings[0].repro).toEqual(parseRepro(OLD));
  expect(Object.keys(file.coverage.sometimes)).toEqual(CURRENT.violated);
  expect(parseSearchFile({ ...renamed, file: 'own.ts' }, 'a.json').scenario).toBe(OLD.scenario);
});

test('the migration accepts any JSON, and changes nothing the second time', async () => {
  const stored = fc.oneof(
    fc.jsonValue(),
    fc.dictionary(fc.string(), fc.jsonValue()).map((fields) => ({ ...OLD, version: '0.2.0', ...fields })),
  );
  for (const migrate of [migrateRepro, migrateSearchFile])
    await fc.assert(fc.property(stored, (value) => void expect(migrate(migrate(value))).toEqual(migrate(value))));
});

describe('a known finding with old names', () => {
  const KNOWN = { 'orrery.known.yaml': `- { scenario: ${OLD.scenario}, check: ${OLD_CHECK}, reason: Known. }\n` };

  test('accepts the failure of the bundled scenario @slow', () => {
    const cwd = folderWith({ ...KNOWN, 'a.repro.json': JSON.stringify(OLD) });
    const args = `search ${CURRENT.scenario} --from a.repro.json --schedules 1 --seed 1 --json`;
    const { known, report } = JSON.parse(runOrrery(args.split(' '), { cwd }).stdout);
    expect([report.status, known.entries[0].count]).toEqual(['passed', 1]);
  });

  test('keeps them for a scenario in a file', () => {
    const own = { file: join(folderWith(KNOWN), 'own.ts'), scenario: { name: OLD.scenario } };
    expect(readKnownFindings(own, []).entries).toMatchObject([{ check: OLD_CHECK }]);
  });
});

describe('an old spelling in a design', () => {
  const instances = term('instances', { key: 'copies' });
  const singleFlight = term('single flight', { key: 'on miss' });

  test('finds the term that has been renamed, and no other one with that name', () => {
    expect(findTerm([singleFlight, instances], 'Copies')).toBe(instances);
    expect(findTerm([singleFlight, instances], 'onMiss')).toBe(singleFlight);
    expect(findTerm([term('instances')], 'copies')).toBeUndefined();
  });

  test('is not in the schema', () => {
    expect(JSON.stringify(designSchema())).not.toMatch(/\(\?:[^)"]*\b(copies|promises|on miss)\b/);
  });
});

test.each([
  ['hidden-duplicates', 'jobs', 'product-limit', 'jobs'],
  ['async-api', 'tab: an uncaught error', 'page-error', 'tab'],
  ['async-api', 'tab: show', 'async-api', 'tab: show'],
])('an entry that accepts the warning %s about %s accepts %s', (warning, given, code, subject) => {
  const text = JSON.stringify([{ scenario: 'shop', warning, subject: given, reason: 'It is known.' }]);
  expect(parseKnownFile(text, 'orrery.known.yaml').warnings).toMatchObject([{ code, subject }]);
});

describe('outside stored files,', () => {
  test.each(Object.entries(OLD_FIELDS))('the option %s of run is unknown', (option, value) => {
    expect(() => run(toyScenario, { [option]: value })).toThrow(expect.objectContaining({ name: 'ConfigError' }));
  });

  test('the old name of a scenario is unknown', async () => {
    await expect(resolveScenarios([OLD.scenario])).rejects.toMatchObject({ code: 2 });
  });
});
