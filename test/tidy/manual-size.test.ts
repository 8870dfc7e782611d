/**
 * The pages that users read in order stay short. Reference pages have no limit, because they must be clear.
 * Words are counted as by `wc -w`, with code and output.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { PAGES } from '../support/manual-pages.ts';

const MAX_README_WORDS = 1000;
const MAX_MANUAL_WORDS = 35_000;
/** A page should have about 2,000 words at most. This allows a tenth more. */
const MAX_PAGE_WORDS = 2200;

const WRITTEN = PAGES.filter((page) => /^docs\/(install|tutorials|concepts|guides)/.test(page));

const countWords = (page) => readFileSync(page, 'utf8').match(/\S+/g).length;

test('the README is within its word limit', () => {
  expect(countWords('README.md')).toBeLessThanOrEqual(MAX_README_WORDS);
});

test('the written pages together are within their word limit', () => {
  expect(WRITTEN.reduce((sum, page) => sum + countWords(page), 0)).toBeLessThanOrEqual(MAX_MANUAL_WORDS);
});

test('each written page is within its word limit', () => {
  const counts = WRITTEN.map((page) => ({ page, words: countWords(page) }));
  expect(counts.filter(({ words }) => words > MAX_PAGE_WORDS)).toEqual([]);
});
