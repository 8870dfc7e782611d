import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { isGenerated, PAGES } from './support/manual-pages.ts';

const withoutCode = (page) => readFileSync(page, 'utf8').replace(/```[\s\S]*?```/g, '');
const headings = (page) => [...withoutCode(page).matchAll(/^#+ (.*)/gm)].map(([, text]) => text.toLowerCase());
const anchors = (page) => headings(page).map((text) => text.replace(/[^\w -]/g, '').replaceAll(' ', '-'));

/** The notes for maintainers, which are beside their code. */
const NOTES = ['bench', 'explain', 'programs', 'sim', 'test'].map((folder) => `${folder}/README.md`);

test.each([...PAGES, ...NOTES])('every link in %s leads to an existing file and heading', (page) => {
  const links = [
    ...withoutCode(page)
      .replace(/`[^`\n]*`/g, '')
      .matchAll(/\]\((?!https?:)([^)#]*)#?([^)]*)\)/g),
  ];
  const broken = links.filter(([, path, anchor]) => {
    const target = path === '' ? page : join(dirname(page), path);
    return !existsSync(target) || (anchor !== '' && !anchors(target).includes(anchor));
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test('every page can be reached from the README', () => {
  const reached = new Set(['README.md']);
  for (const page of reached)
    for (const [, path] of withoutCode(page).matchAll(/\]\((?!https?:)([^)#]+\.md)/g))
      reached.add(join(dirname(page), path));
  expect(PAGES.filter((page) => !reached.has(page))).toEqual([]);
});

test('every written page is in the table of contents', () => {
  const contents = readFileSync('docs/README.md', 'utf8');
  const written = PAGES.filter((page) => /^docs\/(?!README)/.test(page) && !isGenerated(page));
  expect(written.filter((page) => !contents.includes(`(${page.slice('docs/'.length)})`))).toEqual([]);
});
