/** Each release in the changelog starts with a few highlights. Only upgrade notes follow. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { VERSION } from '../../sim/run/version.ts';

const MAX_HIGHLIGHTS = 10;

const [, ...releases] = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
const titleOf = (section) => section.slice(0, section.indexOf('\n'));

test('the first release is the current version', () => {
  expect(titleOf(releases[0])).toBe(VERSION);
});

// The section of the current version is empty until its first change.
const written = releases.filter((text) => text.trim() !== VERSION);

test.each(written.map((text) => [titleOf(text), text]))(
  '%s has at most ten highlights, then upgrade notes',
  (_, text) => {
    const [, ...sections] = text.split(/^### /m);
    expect([['Highlights'], ['Highlights', 'Upgrade notes']]).toContainEqual(sections.map(titleOf));
    expect(sections[0].match(/^ *- /gm).length).toBeLessThanOrEqual(MAX_HIGHLIGHTS);
  },
);
