import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { bundledList } from '../../cli/load/scenario-list.ts';
import textWidth from '../../scripts/text-width.mjs';
import { runOrrery } from '../support/command.ts';

test('the list that the build writes matches the scenarios', () => {
  const written = JSON.parse(readFileSync('dist/scenarios/list.json', 'utf8'));
  expect(written).toEqual(JSON.parse(JSON.stringify(bundledList())));
  expect(written.flat().length).toBeGreaterThan(100);
});

test('colour codes have no width', () => {
  expect(textWidth('\u001B[1mname\u001B[22m')).toBe(4);
});

test('orrery list does not load the engine', () => {
  const env = { ...process.env, NODE_DEBUG: 'esm' };
  const { stderr } = runOrrery(['list', '--bundled'], { env, maxBuffer: Infinity });
  const loaded = [...new Set(stderr.match(/file:\S+\.js\b/g))].map((url) => readFileSync(new URL(url), 'utf8'));
  const isLoaded = (name) => loaded.some((code) => code.includes(name));
  expect(['function listScenarios', 'FsyncOp'].map(isLoaded)).toEqual([true, false]);
});
