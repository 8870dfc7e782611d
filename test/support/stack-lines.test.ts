import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

// Comments and types are stripped before a file runs,
// so that what follows them runs on other lines.
type Lines = readonly string[];

test('a stack names the line that the source has', () => {
  const { stack = '' } = new Error('here');
  const lines: Lines = readFileSync(new URL(import.meta.url), 'utf8').split('\n');
  const [, line] = /stack-lines\.test\.ts\S*?:(\d+):\d+/.exec(stack) ?? [];
  expect(lines[Number(line) - 1]).toContain("new Error('here')");
});
