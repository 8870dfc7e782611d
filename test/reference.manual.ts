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

test('an entry lists inherited options with their defaults', () => {
  const [entry] = /### loss\n[\s\S]*?(?=\n##)/.exec(pages['docs/reference/faults.md']);
  expect(entry).toMatch(/^\| `probability` \| `number` \| Required \|/m);
  expect(entry).toMatch(/^\| `from` /m);
});

test('every type that an option of a model mentions has an entry', () => {
  const headings = Object.values(pages).flatMap((text) => [...text.matchAll(/^### (\w+)$/gm)].map(([, name]) => name));
  // `Cell` and the capitals are type parameters or constants.
  const builtIn = /^(Readonly\w*|Record|Partial|Pick|Omit|Map|Set|Iterable|NonNullable|Exclude|NodeRef|Cell|[A-Z_]+)$/;
  const cells = Object.entries(pages)
    .filter(([path]) => path.includes('/models/'))
    .flatMap(([, text]) => [...text.matchAll(/^\| `[\w.]+` \| `(.*?)` \|/gm)].map(([, type]) => type));
  // The arguments of functions and the protocols of nodes are not options.
  const names = cells
    .filter((type) => !type.includes('=>'))
    .flatMap((type) => type.replace(/(NodeRef|Actor)<[^>]*>|'[^']*'/g, '').match(/\b[A-Z]\w*/g) ?? []);
  expect(names).toEqual(expect.arrayContaining(['DownstreamCall', 'ActiveHealth', 'SuccessRate']));
  expect([...new Set(names)].filter((name) => !builtIn.test(name) && !headings.includes(name))).toEqual([]);
});

test.each([
  ['clockSkew', 'clockOffset'],
  ['rateLimiter', 'limiter'],
  ['leakyBucket', 'leakingBucket'],
  ['messageQueue', 'workQueue'],
  ['powerOfTwoChoices', 'powerOfChoices'],
  ['ipHash', 'sourceHash'],
])('a search for %s finds the entry of %s', (term, name) => {
  const entries = Object.values(pages).flatMap((text) => text.split(/^### /m));
  expect(entries.filter((entry) => entry.startsWith(`${name}\n`) && entry.includes(term))).toHaveLength(1);
});
