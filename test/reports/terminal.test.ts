/** The terminal leads with the answer, and wraps only sentences. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { entryText, markdownReport, PLAIN, searchMarkdown, searchText } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { run, scheduleJson } from '../../sim/index.ts';
import { faultSchedules, orreryMatchers } from '../../testing/index.ts';
import { searched } from '../search/storm-scenarios.ts';

const named = (name) => bundledScenarios.find((one) => one.name === name);
const result = run(named('split-brain'), { seed: 'split-brain', record: true });
const replayCommand = `orrery run split-brain${' --param a=b'.repeat(12)}`;
const entryWith = (step) => ({
  replayCommand,
  result: {
    ...result,
    expectation: { ...result.expectation, met: false },
    steps: [{ at: 1e6, kind: 'event', ...step }],
  },
});

test.each([60, 80, 100, undefined])('the answer precedes the tables, and loses no word at the width %s', (width) => {
  const answerAt = (columns) =>
    /([^]*)\n +client +requests/.exec(entryText({ result, replayCommand }, { summary: true, width: columns }))[1];
  const answer = answerAt(width);
  expect(answer).toMatch(/✗ [^]* 1\. [^]* why [^]* fixed by /);
  expect(answer.split('\n').filter(({ length }) => length > (width ?? 120))).toEqual([]);
  expect(answer.split(/\s+/)).toEqual(answerAt(1_000).split(/\s+/));
});

test.each([1, 60])('commands and paths stay whole at the width %i', (width) => {
  const path = '/folder'.repeat(20);
  const text = entryText(entryWith({ text: `n1 opens ${path} for POST ${path}` }), { summary: true, width });
  for (const whole of [replayCommand, `POST ${path}`]) expect(text).toContain(whole);
});

test('a step shows its changes, its source and the point of no return, but no payload', () => {
  const entry = entryWith({
    text: 'n1 votes',
    changes: ['ballot: 2 → 3'],
    source: 'a.ts:7',
    isDecisive: true,
    payload: 'bulk',
  });
  const text = entryText(entry, { paint: { ...PLAIN, dim: (words) => `<${words}>` } });
  expect(text).toMatch(/point of no return.*n1 votes +<a.ts:7>\n +ballot: 2 → 3\n/);
  expect(text).not.toContain('bulk');
  expect(markdownReport(entry)).toMatch(/point of no return.*n1 votes `a.ts:7`\n +- `ballot: 2 → 3`\n/);
});

test('a passing search leaves the details of its gaps to the documents', () => {
  const entry = { summary: searched(named('split-brain-fenced'), 'clocks', { count: 1 }), findings: [] };
  expect(searchText(entry)).toMatch(/^(.*\n){1,4} +not tested +clock of client nodes, replica nodes\nresult: PASSED$/);
  expect(searchMarkdown(entry)).toMatch(/scenario limits[^]*had no effect/);
});

test('toHold prints the steps of an unrecorded run too, and says how to get those of a copy @slow', () => {
  expect(orreryMatchers.toHold(run(named('split-brain'))).message()).toMatch(/^1\. .*partition[^]*becomes primary/m);
  expect(orreryMatchers.toHold({ ...result, trace: undefined }).message()).toMatch(/^1\. [^]*record: true/m);
});

test('fast-check prints a schedule as code, with the JSON for --faults', async () => {
  const [faults] = await fc.sample(faultSchedules(named('split-brain'), { strategy: 'reactive' }), {
    seed: 1,
    numRuns: 1,
  });
  expect(fc.stringify(faults)).toBe(`parseSchedule(${JSON.stringify(scheduleJson(faults))})`);
  expect(fc.stringify(faults)).not.toContain(String(2 ** 52));
});
