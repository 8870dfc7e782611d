import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { brokenLinks } from '../scripts/site/links.ts';
import { temporaryFolder } from './support/folders.ts';

const folder = temporaryFolder('site');

const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));

test('a link is broken if its file or heading is missing, or if it leaves the base path', () => {
  const working = ['/manual/', './index.html#top', '#top', 'play.html#design=x', 'https://example.com/'];
  const broken = ['other.html', '#bottom', '/index.html'];
  const links = [...working, ...broken].map((link) => `<a href="${link}">`);
  writeFileSync(join(folder, 'index.html'), `<h1 id="top">${links.join('')}<img src="lost.png">`);
  writeFileSync(join(folder, 'play.html'), '');
  expect(brokenLinks(folder, ['index.html'], '/manual/')).toEqual(
    [...broken, 'lost.png'].map((link) => `index.html: ${link}`),
  );
});

test('the API reference covers every entry point that is not a wrapper for earlier releases', () => {
  const sources = Object.values(readJson('package.json').exports).flatMap((entry) => entry['orrery-source'] ?? []);
  const documented = readJson('scripts/site/typedoc.json').entryPoints.map((path) => path.replace('../../', './'));
  expect(documented).toEqual(expect.arrayContaining(sources));
});
