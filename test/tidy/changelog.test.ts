/** Each release in the changelog starts with a few changes that can fail a CI job, and a few highlights. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { VERSION } from '../../sim/run/version.ts';

const MAX_LEADING_NOTES = 10;
const LEADING = ['Changes that can fail a CI job', 'Highlights'];
const ORDER = [...LEADING, 'Upgrade notes', 'Also new'];

const [, ...releases] = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
const titleOf = (section) => section.slice(0, section.indexOf('\n'));

test('the first release is the current version', () => {
  expect(titleOf(releases[0])).toBe(VERSION);
});

// The section of the current version is empty until its first change.
const written = releases.filter((text) => text.trim() !== VERSION);

test.each(written.map((text) => [titleOf(text), text]))(
  '%s starts with at most ten changes that can fail a CI job, and ten highlights',
  (_, text) => {
    const [, ...sections] = text.split(/^### /m);
    const titles = sections.map(titleOf);
    expect(titles).toEqual(ORDER.filter((title) => title === 'Highlights' || titles.includes(title)));
    for (const section of sections.filter((one) => LEADING.includes(titleOf(one))))
      expect(section.match(/^- /gm).length).toBeLessThanOrEqual(MAX_LEADING_NOTES);
  },
);
