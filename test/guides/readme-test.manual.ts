/** The README's test file runs as it is printed, with the bundled election class and with its fix. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { temporaryFolders } from '../support/folders.ts';
import { codeIn } from './markdown.ts';

const folder = temporaryFolders('readme');
const compiled = (text) => transformSync(text, { loader: 'ts' }).code;

function runWith(elector) {
  const cwd = folder();
  const blocks = codeIn('README.md', readFileSync('README.md', 'utf8'));
  const blockWith = (part) => blocks.find(({ text }) => text.includes(part)).text;
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve('.'), join(cwd, 'node_modules/orrery'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(cwd, 'elector.js'), compiled(elector));
  writeFileSync(join(cwd, 'election.orrery.ts'), blockWith("name: 'election'"));
  const seeded = blockWith('assertHolds(')
    .replace('@jest/globals', 'node:test')
    .replace(".ts')", ".ts', { seed: '1' })");
  writeFileSync(join(cwd, 'election.test.js'), compiled(seeded));
  return spawnSync(process.execPath, ['--test'], { cwd, encoding: 'utf8' });
}

test('it fails for a candidate that trusts its term after an await, and passes with the fix', () => {
  const source = readFileSync('scenarios/async/elector.ts', 'utf8');
  const broken = runWith(source);
  expect([broken.status, broken.stdout]).toEqual([1, expect.stringContaining('“one leader per term” is violated')]);
  expect(runWith(source.replace('if (rechecksTerm && ', 'if (')).status).toBe(0);
});
