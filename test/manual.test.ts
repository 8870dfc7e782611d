import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { PAGES } from './support/manual-pages.ts';

const withoutCode = (page) => readFileSync(page, 'utf8').replace(/```[\s\S]*?```/g, '');
const headings = (page) => [...withoutCode(page).matchAll(/^#+ (.*)/gm)].map(([, text]) => text.toLowerCase());
const anchors = (page) => headings(page).map((text) => text.replace(/[^\w -]/g, '').replaceAll(' ', '-'));

test.each(PAGES)('every link in %s leads to an existing file and heading', (page) => {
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
