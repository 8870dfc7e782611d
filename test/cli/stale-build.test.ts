import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { changedSources } from '../../cli/host/stale-build.ts';
import { createHash } from 'node:crypto';
import { makeFolder } from '../support/folders.ts';

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);
const LATER = new Date(Date.now() + 60_000);

let root = '';
const write = (file: string, text: string): void => {
  writeFileSync(join(root, file), text);
  utimesSync(join(root, file), LATER, LATER);
};

beforeEach(() => {
  root = makeFolder('checkout');
  for (const folder of ['sim', 'bench', 'scripts', 'dist']) mkdirSync(join(root, folder));
  writeFileSync(join(root, 'scripts/build.mjs'), '');
  const built = Object.fromEntries(['bench/a.ts', 'sim/a.ts', 'sim/world.ts'].map((file) => [file, digestOf(file)]));
  for (const file of Object.keys(built)) writeFileSync(join(root, file), file);
  writeFileSync(join(root, 'dist/build.json'), JSON.stringify(built));
});
afterEach(() => rmSync(root, { recursive: true }));

test('a freshly built checkout has no changes', () => {
  expect(changedSources(root)).toEqual([]);
});

test('sources that were edited or deleted after the build are listed, but benchmarks are not', () => {
  write('sim/a.ts', 'edited');
  write('bench/a.ts', 'edited');
  rmSync(join(root, 'sim/world.ts'));
  expect(changedSources(root)).toEqual(['sim/a.ts', 'sim/world.ts']);
});

test('a source that was rewritten with the same content is unchanged', () => {
  write('sim/a.ts', 'sim/a.ts');
  expect(changedSources(root)).toEqual([]);
});

test('an installed package is never stale', () => {
  write('sim/a.ts', 'edited');
  rmSync(join(root, 'scripts'), { recursive: true });
  expect(changedSources(root)).toEqual([]);
});
