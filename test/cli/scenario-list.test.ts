import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { bundledList } from '../../cli/load/scenario-list.ts';
import textWidth from '../../scripts/text-width.mjs';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const cache = temporaryFolder('cache');

test('the list that the build writes matches the scenarios', () => {
  const written = JSON.parse(readFileSync('dist/scenarios/list.json', 'utf8'));
  expect(written).toEqual(JSON.parse(JSON.stringify(bundledList())));
  expect(written.flat().length).toBeGreaterThan(100);
});

test('colour codes have no width', () => {
  expect(textWidth('\u001B[1mname\u001B[22m')).toBe(4);
});

test('orrery list does not load the engine', () => {
  // The code cache has the source of every module that a command has loaded.
  runOrrery(['list', '--bundled'], { env: { ...process.env, NODE_V8_COVERAGE: '', XDG_CACHE_HOME: cache } });
  const loaded = readdirSync(`${cache}/orrery/code`).map((name) => readFileSync(`${cache}/orrery/code/${name}`));
  const isLoaded = (name) => loaded.some((code) => code.includes(name));
  expect(['function listScenarios', 'FsyncOp'].map(isLoaded)).toEqual([true, false]);
});
