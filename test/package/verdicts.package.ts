/** One table of scenarios gets the same verdicts from the command, `run`, fast-check and both forms of `assertHolds`. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryFolder } from '../support/folders.ts';
import { attempt, command, pack } from './commands.ts';
import { oneIn } from '../support/one-in.ts';

const scratch = temporaryFolder('verdicts');
const PACKAGES = ['@babel/plugin-transform-modules-commonjs@7', 'fast-check@4', 'jest@30', 'vitest@5'];
const bin = (name) => join(scratch, 'node_modules/.bin', name);

function project(name, files = {}) {
  const folder = join(scratch, name);
  cpSync('test/fixtures/verdict-table', folder, { recursive: true });
  for (const [file, text] of Object.entries({ 'package.json': { type: 'module' }, ...files }))
    writeFileSync(join(folder, file), typeof text === 'string' ? text : JSON.stringify(text));
  return folder;
}

let verdicts;
beforeAll(() => {
  writeFileSync(join(scratch, 'package.json'), '{}');
  command(scratch, 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', pack(scratch), ...PACKAGES);
  const print = "import { verdicts } from './table.js'; console.log(JSON.stringify(verdicts));";
  verdicts = JSON.parse(command(project('list', { 'list.js': print }), process.execPath, 'list.js'));
});

const mapValues = (record, map) => Object.fromEntries(Object.entries(record).map(([key, one]) => [key, map(one, key)]));

test('the command gives the verdicts of the table', () => {
  const folder = project('command');
  const observed = mapValues(verdicts, (_, name) => {
    const flags = ['--seed=1', '--schedules=2', '--jobs=1', '--bail'];
    const { status } = attempt(folder, bin('orrery'), 'search', `table.js#${name}`, ...flags);
    return { 0: 'passed', 1: 'failed', 2: 'error', 5: 'error' }[status];
  });
  expect([observed, existsSync(join(folder, 'lease.js'))]).toEqual([verdicts, true]);
});

const TESTS = readFileSync('test/fixtures/verdict-table/entry-points.js', 'utf8');
const BABEL = { 'babel.config.json': { plugins: ['@babel/plugin-transform-modules-commonjs'] } };

oneIn(2, [
  // The preset makes the order of the imports irrelevant.
  [
    'Jest',
    "import './lease.js';",
    { ...BABEL, 'package.json': { jest: { preset: 'orrery' } } },
    [bin('jest'), '--testTimeout=300000'],
  ],
  ['node --test', "import { test } from 'node:test';", {}, [process.execPath, '--test']],
  ['Vitest', "import { test } from 'vitest';", {}, [bin('vitest'), 'run', '--testTimeout=0']],
])('%s gives the verdicts of the table, from every entry point', (name, header, files, words) => {
  const folder = project(name.replaceAll(/\W/g, ''), { 'table.test.js': `${header}\n${TESTS}`, ...files });
  const { status, stdout, stderr } = attempt(folder, ...words);
  expect(status === 0 || stdout + stderr).toBe(true);
  expect(JSON.parse(readFileSync(join(folder, 'observed.json'), 'utf8'))).toEqual(
    mapValues(verdicts, (verdict) => ({ run: verdict, property: verdict, object: verdict, file: verdict })),
  );
  expect(existsSync(join(folder, 'lease.js'))).toBe(true);
});

test('a node can sleep in the vmThreads pool of Vitest, whose realm may lack Symbol.dispose', () => {
  const text = `import { test } from 'vitest'; import { assertHolds } from 'orrery/test'; import scenarios from './table.js';
    test('sleeps', () => assertHolds(scenarios.find(({ name }) => name === 'isolated'), { schedules: 2 }));`;
  const folder = project('vm-pool', { 'sleeps.test.js': text });
  expect(command(folder, bin('vitest'), 'run', '--pool=vmThreads', '--testTimeout=0')).toContain('1 passed');
});
