/** The build lists the names of each subpath by itself, so it can lose one that the source exports. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { releasedEntries } from './surface.ts';

const SCRIPT = `
  const names = {};
  for (const entry of JSON.parse(process.argv[1])) names[entry] = Object.keys(await import(entry));
  console.log(JSON.stringify(names));`;

test('the built design and model subpaths export every released value @slow', () => {
  const released = releasedEntries('exports.json', '0.4.0').filter(([entry]) => /^orrery\/(design|models)/.test(entry));
  const entries = released.map(([entry]) => entry);
  const args = ['--input-type=module', '--eval', SCRIPT, JSON.stringify(entries)];
  const env = { ...process.env, NODE_OPTIONS: '' };
  const built = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env }));
  const missing = released.flatMap(([entry, { values = '' }]) =>
    values.split(' ').filter((name) => name !== '' && !built[entry].includes(name)),
  );
  expect(entries).toContain('orrery/design');
  expect(missing).toEqual([]);
});
