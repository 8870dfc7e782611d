/**
 * Compares the wording of the text reports with the files in golden/. The run is built by hand, so the files do not
 * depend on the simulator's messages. After an intended change, run this test with UPDATE_GOLDEN=1 and review the diff.
 */
import { expect, test } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { githubReport, junitReport, markdownReport, textReport, type RunEntry } from '../../reports/index.ts';
import { heldRun, staleRead } from '../support/register-result.ts';

const failed: RunEntry = { result: staleRead().result, replayCommand: 'orrery run stale-register --seed seed-7' };
const held: RunEntry = { ...failed, result: heldRun() };

test.each([
  ['list.txt', textReport([held, failed])],
  ['summary.txt', textReport([failed], { summary: true })],
  ['markdown.txt', markdownReport(failed)],
  ['junit.txt', junitReport([held, failed])],
  ['github.txt', githubReport([failed])],
])('the report matches golden/%s', (file, text) => {
  const path = `test/reports/golden/${file}`;
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(path, `${text}\n`);
  expect(`${text}\n`).toBe(readFileSync(path, 'utf8'));
});
