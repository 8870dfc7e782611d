/** The build lists the names of each subpath by itself, so it can lose one that the source exports. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { RELEASES } from './surface.ts';

const SCRIPT = `
  const names = {};
  for (const entry of JSON.parse(process.argv[1])) names[entry] = Object.keys(await import(entry));
  console.log(JSON.stringify(names));`;

test.each(RELEASES.slice(2))('the built design and model subpaths export every value of %s @slow', (release) => {
  const released = JSON.parse(readFileSync(`test/released/${release}/exports.json`, 'utf8'));
  const entries = Object.keys(released).filter((entry) => /^orrery\/(design|models)/.test(entry));
  const args = ['--input-type=module', '--eval', SCRIPT, JSON.stringify(entries)];
  const env = { ...process.env, NODE_OPTIONS: '' };
  const built = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env }));
  const missing = entries.flatMap((entry) =>
    (released[entry].values?.split(' ') ?? []).filter((name) => name !== '' && !built[entry].includes(name)),
  );
  expect(entries).toContain('orrery/design');
  expect(missing).toEqual([]);
});
