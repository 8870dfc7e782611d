/** The runs that a report needs, and its links to other reports. */
import { basename } from 'node:path';
import { expect, test } from '@jest/globals';
import { keptRecording, recordAgain, recordedReplay, recordedRun } from '../../harness/pages/recordings.ts';
import { plannedReports, relatedReports } from '../../harness/pages/related-reports.ts';
import { repeatForPage, runForPage, writeRunReport, writeSuite } from '../../harness/pages/write-reports.ts';
import { reproOf, run } from '../../sim/index.ts';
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
