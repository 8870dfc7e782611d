/** A stored file can select code to run. Every command names that code before it loads it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { main } from '../../cli/main.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { reproOf, run, type Scenario } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('stored-code');

function write(name: string, content: unknown): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

const SCRIPT = 'globalThis.storedCodeLog.push("the script ran");';
let log: string[] = [];
beforeEach(() => {
  log = [];
  Object.assign(globalThis, { storedCodeLog: log });
});

const orrery = (...args: string[]) => main(args, { out: () => {}, err: (line) => void log.push(line), colour: false });
const linesBeforeScript = (): string[] => log.slice(0, Math.max(0, log.indexOf('the script ran')));

const scenario = bundledScenarios.find(({ name }) => name === 'two-tabs') as Scenario;
const repro = reproOf(run(scenario, { seed: '1' }));
const script = write('script.mjs', SCRIPT);

test.each([
  ['replay', 'a.repro.json', []],
  ['replay', 'a.html', []],
  ['export', 'a.repro.json', ['--format', 'csv']],
])('%s %s names the script before it runs', async (command, name, options) => {
  const json = JSON.stringify({ ...repro, file: '../elsewhere/script.mjs', given: script });
  const file = write(name, name.endsWith('.html') ? `<script id="orrery-repro">${json}</script>` : json);
  expect(await orrery(command, file, ...options)).toBe(2);
  expect(linesBeforeScript()).toEqual([expect.stringContaining('script.mjs')]);
});

test('merge names the script before it runs @slow', async () => {
  const stored = join(folder, 'a.search.json');
  const args = ['search', 'two-tabs', '--schedules', '1', '--jobs', '1', '--no-minimise', '--pages', 'quick', '--json'];
  const { stdout } = runOrrery(args, { cwd: folder });
  writeFileSync(stored, JSON.stringify({ ...JSON.parse(String(stdout)), file: 'script.mjs' }));
  await orrery('merge', stored, '--out', join(folder, 'merged.search.json'));
  expect(linesBeforeScript()).toEqual([expect.stringContaining('script.mjs')]);
});

test('the custom components of a design are named too', async () => {
  write('part.mjs', `${SCRIPT} export default {};`);
  write('design.yaml', 'question: Why?\nuses: { own: ./part.mjs }\ncomponents: { web: { type: server } }');
  await orrery('replay', write('b.repro.json', { ...repro, file: 'design.yaml' }));
  expect(linesBeforeScript()).toEqual([expect.stringContaining('design.yaml'), expect.stringContaining('part.mjs')]);
});

test('a path given as the scenario name is rejected, not run', async () => {
  expect(await orrery('replay', write('c.repro.json', { ...repro, scenario: script }))).toBe(2);
  expect(log).not.toContain('the script ran');
});

test('control characters in a file name are escaped', async () => {
  const name = 'a\u001b[2K\nb.mjs';
  write(name, SCRIPT);
  await orrery('replay', write('d.repro.json', { ...repro, file: name }));
  expect(linesBeforeScript()).toEqual([expect.stringContaining(String.raw`a\u{1b}[2K\nb.mjs`)]);
});
