/** One page lists every diagnostic under its class. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { DIAGNOSTIC_RULES } from '../../sim/base/diagnostics/diagnostic.ts';

const MAX_WARNINGS = 30;

const sections = readFileSync('docs/reference/diagnostics.md', 'utf8').split(/^## /m);
const codesOf = (severity) =>
  Object.keys(DIAGNOSTIC_RULES).filter((code) => DIAGNOSTIC_RULES[code].severity === severity);

test.each([
  ['Violations', 'violation'],
  ['Mistakes', 'error'],
  ['Gaps', 'gap'],
  ['Warnings', 'advice'],
])('the section %s has the codes of its class', (title, severity) => {
  const section = sections.find((text) => text.startsWith(title));
  const listed = Array.from(section.matchAll(/^\| `([\w-]+)` \|/gm), ([, code]) => code);
  expect(listed.toSorted()).toEqual(codesOf(severity).toSorted());
});

test('few kinds of warning remain', () => {
  expect(codesOf('advice').length).toBeLessThanOrEqual(MAX_WARNINGS);
});
