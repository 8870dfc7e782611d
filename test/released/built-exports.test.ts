/** The build lists the names of each subpath by itself, so it can lose one that the source exports. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ENTRY_POINTS } from '../../cli/load/entry-points.ts';

const SCRIPT = `
  const names = {};
  for (const entry of JSON.parse(process.argv[1])) names[entry] = Object.keys(await import(entry));
  console.log(JSON.stringify(names));`;

test('the built subpaths export the values of their sources @slow', async () => {
  const entries = [...new Set(ENTRY_POINTS.map(({ name }) => name))];
  const args = ['--input-type=module', '--eval', SCRIPT, JSON.stringify(entries)];
  const env = { ...process.env, NODE_OPTIONS: '' };
  const built = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env }));
  expect(entries).toEqual(expect.arrayContaining(['orrery/design', 'orrery/models/raft']));
  for (const entry of entries)
    expect({ [entry]: new Set(built[entry]) }).toEqual({ [entry]: new Set(Object.keys(await import(entry))) });
});
