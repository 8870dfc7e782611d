/** `orrery search` without a budget: its groups, its early stop, its count of runs, and Ctrl-C. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import { explore, profileNamed } from '../../sim/index.ts';
import { totalOf } from '../../sim/search/trials/run-counter.ts';
import { checksOf, searchIn, searchResults } from '../support/search-command.ts';
import { startOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const folder = temporaryFolders('search');
const FRAGILE = { 'fragile.orrery.ts': readFileSync('test/fixtures/protocols/fragile.ts', 'utf8') };
const fragile = (line, files = {}) => searchIn(folder({ ...FRAGILE, ...files }), line, { RUN_LOG: 'runs' });
const accepting = (...entries) => ({
  'orrery.known.yaml': JSON.stringify(entries.map((entry) => ({ scenario: 'fragile', reason: 'known', ...entry }))),
});
const CHECKS = ['rows are kept', 'the index is kept', 'web works'];

let searched;
const plain = () => (searched ??= fragile('--jobs 1'));

describe('a failed search without a budget @slow', () => {
  test('presents lost data before an outage, each with one shrunk example and one page', () => {
    const { status, groups, pages, stdout } = plain();
    expect(status).toBe(1);
    expect(groups.map(checksOf)).toEqual([CHECKS.slice(0, 2), ['web works']]);
    expect(groups.map(({ example }) => example.regression.faults.length)).toEqual([1, 1]);
    expect(groups[0].findings.flatMap(({ patterns }) => patterns)).toContain('pause on db');
    expect([pages.length, stdout.match(/^✗/gm).length]).toEqual([2, 2]);
  });

  test('stops early, and names the checks that have held and the flag that runs everything', () => {
    const { file, stdout } = plain();
    expect(file.stoppedEarly).toBe(true);
    expect(file.schedules).toBeLessThan(150);
    expect(file.coverage.verdicts['time advances'].violated).toBe(0);
    expect(stdout).toMatch(/held.*time advances[^]*--schedules 1000/);
  });

  test('has the same result with any number of workers', () => {
    const { file, stdout } = fragile('--jobs 3');
    expect({ file, stdout }).toEqual({ file: plain().file, stdout: plain().stdout });
  });

  test('continues with --resume to the result of an explicit budget, which is used in full @long', () => {
    const { file } = fragile('--schedules 200');
    expect([file.schedules, file.stoppedEarly]).toEqual([200, undefined]);
    expect(searchIn(fragile('').cwd, '--resume --schedules 200').file).toEqual(file);
  });

  test('is not hidden by an accepted trigger of the same check', () => {
    const known = accepting({ check: CHECKS[0], faults: ['crash on db'] }, { check: CHECKS[1] }, { check: CHECKS[2] });
    expect(fragile('', known).groups).toMatchObject([{ example: { patterns: ['pause on db'] } }]);
  });

  test('of double-charge is one failure with a table of triggers @long', () => {
    const { groups, lines, stdout } = searchIn(folder(), 'double-charge --verbose');
    expect(groups).toHaveLength(1);
    expect(stdout.match(/orrery replay/g).length).toBeGreaterThan(4);
    expect(lines).toBeLessThanOrEqual(150);
  });
});

oneIn(2, [
  ['no failure', '-p fixed=true', {}],
  ['only accepted failures', '', accepting(...CHECKS.map((check) => ({ check })))],
])('a search with %s does not stop early @slow', (_, line, files) => {
  const { status, file } = fragile(line, files);
  expect([status, file.schedules, file.stoppedEarly]).toEqual([0, 1000, undefined]);
});

test.each([
  ['', {}],
  ['--schedules 8 --no-shrink', {}],
  ['--schedules 8 --futures 2 --check-determinism', {}],
  ['--schedules 20', accepting({ check: CHECKS[0], faults: ['crash on db'] })],
])('a search with "%s" and %j counts every simulation @slow', (line, files) => {
  const { cwd, file, page } = line === '' ? plain() : fragile(`${line} --jobs 1`, files);
  const simulated = readFileSync(join(cwd, 'runs')).length;
  expect([file.schedules + file.extraRuns, totalOf(file.runsByPurpose).runs]).toEqual([simulated, simulated]);
  expect(file.runsByPurpose.schedule).toEqual({ runs: file.schedules, events: file.events });
  expect(file.runsByPurpose.unrecorded).toBeUndefined();
  expect(readFileSync(page.replace(/html$/, 'md'), 'utf8')).toContain(`| total | ${simulated} |`);
});

oneIn(2, [
  ['--schedules 12', { count: 12 }],
  ['', { count: 1000, stopEarly: true }],
])('the command with "%s" and explore with %j have the same findings and counts @slow', (line, options) => {
  const { file } = searchIn(folder(), `double-charge --profile mixed --jobs 2 ${line}`);
  const scenario = bundledScenarios.find(({ name }) => name === 'double-charge');
  const events = explore(scenario, { seed: '1', profile: profileNamed('mixed'), ...options });
  let step = events.next();
  while (!step.done) step = events.next();
  // Only the command writes reports.
  const { report, ...runsByPurpose } = file.runsByPurpose;
  const { findings, ...summary } = JSON.parse(JSON.stringify(step.value));
  expect({ ...file, runsByPurpose, extraRuns: file.extraRuns - report.runs }).toMatchObject(summary);
  expect(runsByPurpose).toEqual(summary.runsByPurpose);
  expect(findings.length).toBeGreaterThan(1);
  expect(file.findings).toMatchObject(findings);
});

test('the example of a long run gets a quick page, unless --pages says otherwise @slow @long', () => {
  const sizeWith = (flag) => {
    const { cwd, pages } = searchIn(folder(), `gray-failure-round-robin --bail --no-shrink --jobs 1 ${flag}`);
    return statSync(join(cwd, 'orrery-report', pages[0])).size;
  };
  const usual = sizeWith('');
  expect(usual).toBe(sizeWith('--pages quick'));
  expect(usual).not.toBe(sizeWith('--pages recorded'));
});

// Loading the project's scenario starts esbuild's child process, which receives the signal too.
test.each([
  ['the search', '--schedules 100000', /orrery replay/],
  ['the reports', '--schedules 1 --verbose', /1 schedule .* \d:\d\d\n/],
])(
  'Ctrl-C to the process group during %s keeps the findings and their reports @slow',
  async (_, flags, moment) => {
    const cwd = folder(FRAGILE);
    const args = `search double-charge --seed 1 ${flags}`.split(' ');
    const child = startOrrery(args, { cwd, detached: true });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (text) => void (stdout += text));
    child.stderr.on('data', (text) => {
      if (!moment.test(stderr) && moment.test(stderr + text)) process.kill(-child.pid, 'SIGINT');
      stderr += text;
    });
    expect(await new Promise((done) => child.on('close', done))).toBe(130);
    const { pages, page } = searchResults(cwd);
    expect([pages.length, existsSync(page)]).toEqual([1, true]);
    expect(stdout).toContain(pages[0]);
  },
  120_000,
);
