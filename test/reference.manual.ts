/** The generated reference matches the source. `npm run docs` rewrites it. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { generatedPages } from '../scripts/docs/pages.ts';
import { isGenerated, PAGES } from './support/manual-pages.ts';

const pages = await generatedPages();
const obsolete = () => PAGES.filter((path) => existsSync(path) && isGenerated(path) && !(path in pages));

if (process.env.ORRERY_UPDATE === '1') {
  for (const path of obsolete()) rmSync(path);
  for (const [path, text] of Object.entries(pages)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

test.each(Object.keys(pages))('%s is up to date', (path) => {
  expect(readFileSync(path, 'utf8')).toBe(pages[path]);
});

test('no generated page is obsolete', () => {
  expect(obsolete()).toEqual([]);
});

test('an entry lists inherited options with their defaults, and no deprecated ones', () => {
  const [entry] = /### loss\n[\s\S]*?(?=\n##)/.exec(pages['docs/reference/faults.md']);
  expect(entry).toMatch(/^\| `probability` \| `number` \| Required \|/m);
  expect(entry).toMatch(/^\| `from` /m);
  expect(Object.values(pages).filter((text) => text.includes('@deprecated'))).toEqual([]);
});
