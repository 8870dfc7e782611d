/** The runs that a report needs, and its links to other reports. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { inPackage } from '../../harness/host/package-paths.ts';
import { keptRecording, recordAgain, recordedReplay, recordedRun } from '../../harness/pages/recordings.ts';
import { plannedReports, relatedReports } from '../../harness/pages/related-reports.ts';
import { repeatForPage, runForPage, writeRunReport, writeSuite } from '../../harness/pages/write-reports.ts';
import { formatOf, missingReport, withPage } from '../../harness/search/finding-report.ts';
import { ConfigError, defineActor, reproOf, run } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { toyScenario as scenario } from '../support/toy-scenario.ts';

const newFolder = temporaryFolders('pages');
const HOLDS = { params: { gap: '25ms', faulty: false } };
const FAILS = { params: { gap: '1s', limit: 2 } };

test.each([
  ['recorded', 'script', HOLDS, true],
  ['quick', 'script', HOLDS, false],
  ['quick', 'script', FAILS, true],
  ['quick', undefined, HOLDS, true],
])('a %s report with the engine %s records its run only if it must: %#', (kind, pageScript, options, isRecorded) => {
  const plain = run(scenario, options);
  const one = { scenario, pageScript };
  for (const result of [runForPage(one, options, kind), repeatForPage(one, plain, kind)])
    expect([result.digest, result.trace !== undefined, result.traffic !== undefined]).toEqual([
      plain.digest,
      isRecorded,
      true,
    ]);
});

function write(result, place, one = { scenario }) {
  const files = {};
  const keep = (path, text) => void (files[basename(path)] = [text].flat().join(''));
  writeRunReport(newFolder(), one, { result, replayCommand: 'replay' }, { name: 'r', write: keep, ...place });
  return files;
}

test('no report is written for a run that does not repeat, or that a browser could not repeat', () => {
  const result = run(scenario, FAILS);
  expect(() => write(result, { recorded: run(scenario, HOLDS) })).toThrow(/not deterministic/);
  expect(() => write(result, { kind: 'seed' })).toThrow(/--pages/);
});

test.each([
  ['its own runs', () => undefined, 'still fails'],
  ['the search', (property, row) => ({ property, necessity: [{ ...row, without: 'passes' }] }), 'passes'],
  [
    'its own runs, for another check',
    (_, row) => ({ property: 'x', necessity: [{ ...row, without: 'passes' }] }),
    'still fails',
  ],
  [
    'nowhere, without shrinking',
    (property, row) => ({ property, necessity: [{ ...row, without: 'not tested' }] }),
    undefined,
  ],
])('a report has the necessity of a fault from %s @slow', (_, foundOf, expected) => {
  const result = run(scenario, FAILS);
  const { check } = result.verdicts.find(({ status }) => status === 'violated');
  const files = write(result, { found: foundOf(check, { id: 'F1', text: 'crash', fault: result.schedule[0] }) });
  expect(Object.keys(files)).toEqual(['r.html', 'r.md', 'r.json']);
  expect(/"without":"([^"]+)"/.exec(files['r.json'])?.[1]).toBe(expected);
});

test('a report keeps the analysis of its run, which the repetition lacks', () => {
  const result = run(scenario, FAILS);
  const step = { number: 1, at: 0, kind: 'note', row: 0, text: 'an analysed step' };
  const markdownOf = (given) => write(given, { kind: 'quick' }, { scenario, pageScript: 'script' })['r.md'];
  expect([result, { ...result, steps: [step] }].map((one) => markdownOf(one).includes(step.text))).toEqual([
    false,
    true,
  ]);
});

test('the last few recordings of failures are kept, and repeated otherwise', () => {
  const results = [...'abcdefg'].map((seed) => recordedRun(scenario, { ...FAILS, seed }));
  expect(results.map((result) => keptRecording(result) === result)).toEqual([false, ...Array(6).fill(true)]);
  expect(keptRecording(recordedRun(scenario, HOLDS))).toBeUndefined();
  expect(recordAgain(results[6], scenario) === results[6]).toBe(true);
  const again = recordAgain(results[0], scenario);
  expect([again.digest, keptRecording(results[0]) === again]).toEqual([results[0].digest, true]);
});

test('a recorded replay stands for a plain one only if it has the repro’s digest', () => {
  const repro = reproOf(run(scenario, FAILS));
  const repros = [repro, { ...repro, digest: 'other' }, { ...repro, order: {} }];
  expect(repros.map((one) => recordedReplay(scenario, one)?.digest)).toEqual([repro.digest, undefined, undefined]);
});

test('a related scenario is a link if its report exists or is planned, and otherwise a command', () => {
  const fixedBy = ['planned', 'written', 'sibling', 'bundled'];
  const one = { scenario: { ...scenario, fixedBy }, file: 'mine.ts', namesInFile: ['toy', 'sibling'] };
  const all = [one, { scenario: { name: 'planned', seed: 'own' } }];
  expect([...plannedReports(all, '7').values()]).toEqual(['planned-7.html']);
  expect(relatedReports(one, '1', newFolder({ 'written-1.html': '' }), plannedReports(all, undefined))).toEqual({
    planned: { url: 'planned-own.html' },
    written: { url: 'written-1.html' },
    sibling: { command: expect.stringMatching(/^orrery run .?mine\.ts#sibling/) },
    bundled: { command: 'orrery run bundled --reporter html' },
  });
});

test('the index of a suite lists the other reports in its folder', () => {
  const pages = [];
  writeSuite(newFolder({ 'old.html': '', 'old.md': '', 'index.html': '' }), [], (_, page) => pages.push(page));
  expect(pages.map((page) => ['old.html', 'old.md'].map((name) => page.includes(name)))).toEqual([[true, false]]);
});

test('a report carries the scenario’s script only if it has one @slow', () => {
  const result = run(scenario, HOLDS);
  const [without, included] = [undefined, 'script'].map((pageScript) => write(result, {}, { scenario, pageScript }));
  expect(included['r.html'].length).toBeGreaterThan(without['r.html'].length + 10_000);
});

test('a recorded replay with another digest stands for a plain one if a file has changed', () => {
  const using = { ...scenario, build: (context) => (context.world.uses.set('node', '22'), scenario.build(context)) };
  const repro = { ...reproOf(run(using, FAILS)), digest: 'other' };
  const isKept = (node) => recordedReplay(using, { ...repro, uses: { node } }) !== undefined;
  expect(['20', '22'].map(isKept)).toEqual([true, false]);
});

test('a repetition with another digest is returned, but not kept as the recording', () => {
  const result = { ...run(scenario, FAILS), digest: 'other' };
  expect([recordAgain(result, scenario).digest === 'other', keptRecording(result)]).toEqual([false, undefined]);
});

test('a scenario that could not run gets a page only if another report links to it', () => {
  const entries = ['linked', 'alone'].map((name) => ({ scenario: name, seed: '1', error: `${name} broke` }));
  const pages = {};
  const keep = (path, page) => void (pages[basename(path)] = page);
  writeSuite(newFolder({ 'linked-1.html': '' }), entries, keep, new Map([['linked', 'linked-1.html']]));
  expect(pages['index.html']).not.toContain('linked-1.html');
  expect(Object.keys(pages)).toEqual(['index.html', 'linked-1.html']);
  expect(['linked broke', 'alone broke'].map((text) => pages['linked-1.html'].includes(text))).toEqual([true, false]);
});

test('the format of a scenario follows from its file', () => {
  const folder = newFolder({ 'compose.yaml': '', 'a.yml': 'components: {}' });
  const formats = ['compose.yaml', 'a.yml', 'a.ts'].map((name) => formatOf({ file: join(folder, name) }));
  expect(formats).toEqual([{ isCompose: true }, { isDesign: true }, { isDesign: false }]);
});

describe('the report of a finding', () => {
  const property = 'the total stays below the limit';
  const findingOf = (result) => ({ property, schedule: result.schedule, necessity: [], repro: reproOf(result) });
  const reported = (finding, one, fields) =>
    withPage(
      { finding, base: 'f', replayCommand: 'replay', ...fields },
      { folder: newFolder(), index: 'index.html', one, kind: undefined },
    );

  test('has its steps, the time of its violation, its runs and the command that retests it', () => {
    const finding = findingOf(run(scenario, FAILS));
    const entry = reported(finding, { scenario }, { retestCommand: 'orrery search --from f' });
    expect(entry).toMatchObject({ page: 'f.html', finding: { at: expect.any(Number) } });
    expect([entry.steps.length > 0, entry.runsByPurpose.report.runs > 1]).toEqual([true, true]);
    expect(JSON.stringify(entry.evidence)).not.toContain('busy machine');
    expect(readFileSync(entry.pagePath.replace(/html$/, 'md'), 'utf8')).toContain('orrery search --from f');
    expect(readFileSync(entry.pagePath.replace(/html$/, 'json'), 'utf8')).toContain('"met":false');
  });

  test('of programs reuses their recording, and counts the same runs with and without it', () => {
    const one = { scenario, bundle: pathToFileURL(inPackage('dist/programs/index.js')).href };
    const options = { ...FAILS, seed: 'programs' };
    const finding = findingOf(run(scenario, options));
    const countOf = (loaded) => reported(finding, loaded).runsByPurpose.report.runs;
    const first = countOf(one);
    recordedRun(scenario, options);
    expect([countOf(one), first < countOf({ scenario })]).toEqual([first, true]);
  });

  test('is left out without a repro', () => {
    expect(reported({ property }, { scenario })).toStrictEqual({ finding: { property }, replayCommand: 'replay' });
  });

  test('is missing if two runs differ, which makes the finding unreliable', () => {
    let boots = 0;
    const actor = defineActor({ role: 'counter', init: () => ({ boot: boots++ }) });
    const leaking = { ...scenario, build: (context) => (context.world.node('x', { actor }), scenario.build(context)) };
    const { page, hasDiverged, evidence } = reported(findingOf(run(leaking, FAILS)), { scenario: leaking });
    expect([page, hasDiverged, evidence]).toEqual([undefined, true, [['report', expect.stringMatching(/digests/)]]]);
  });

  test('that fails for another reason leaves the finding as it is, unless the command is at fault', () => {
    const missing = (error) => missingReport(error, reproOf(run(scenario, FAILS)), scenario);
    const evidence = [['report', expect.stringMatching(/boom/)]];
    expect(missing(new Error('boom'))).toEqual({ hasDiverged: false, evidence });
    expect(() => missing(new ConfigError('output', 'x', 'a writable path'))).toThrow(ConfigError);
  });
});

test.each([
  ['a quick report, which finds it in the browser', FAILS, { kind: 'quick' }],
  ['a run that has held', { params: { gap: '25ms' } }, {}],
  ['a run without faults', { params: { ...FAILS.params, faulty: false } }, {}],
])('the necessity of faults is left out of %s', (_, options, place) => {
  const files = write(run(scenario, options), { name: undefined, ...place }, { scenario, pageScript: 'script' });
  expect(files['toy-toy.json']).not.toContain('"necessity"');
});
