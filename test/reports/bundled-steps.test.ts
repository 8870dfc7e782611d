/** Every bundled failure has steps that lead to a violating event, and its report opens on that event. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { pageData } from '../../reports/html/page-data.ts';
import { openingStep } from '../../reports/page/store.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { run } from '../../sim/index.ts';
import { readParams } from '../../sim/run/params.ts';
import { oneIn } from '../support/one-in.ts';

const golden = JSON.parse(readFileSync(new URL('../scenarios/golden-digests.json', import.meta.url), 'utf8'));
const failures = bundledScenarios.filter((one) => one.expect(readParams(one.params, {})).kind === 'violates');

/** Computes happened-before forwards with vector clocks, independently of the report's backward search. */
function happenedBefore({ at, node, cause, sending, nodes }, target: number): (row: number) => boolean {
  const clocks = [new Int32Array(nodes.length)];
  const last = nodes.map(() => 0);
  for (let row = 1; row <= Math.min(target, at.length); row++) {
    const [own, ...others] = [last[node[row - 1]] ?? 0, cause[row - 1], sending[row - 1]].map((one) => clocks[one]);
    const clock = own.map((latest, i) => Math.max(latest, others[0][i], others[1][i]));
    clock[node[row - 1]] = last[node[row - 1]] = row;
    clocks.push(clock);
  }
  return (row) => row <= clocks[target][node[row - 1]];
}

test('there are failures to explain', () => {
  expect(failures.length).toBeGreaterThanOrEqual(160);
});

oneIn(
  4,
  failures.map((scenario) => [scenario.name, scenario]),
)('%s shows why @slow', (name, scenario) => {
  const result = run(scenario, { seed: scenario.seed, record: { maxRows: 800_000, isLight: true } });
  const { trace } = result;
  expect(result.digest).toBe(golden[name]);
  const steps = stepsOf(result);
  const violation = steps.find(({ kind }) => kind === 'violation');
  expect(violation.row).toBeGreaterThan(0);

  const page = pageData(result);
  expect(page.focus ?? openingStep(page).row).toBe(violation.row);
  expect(page.failedAt).toBe(violation.at);
  expect(trace.at[violation.row - 1]).toBeGreaterThanOrEqual(page.opening[0]);
  expect(trace.at[violation.row - 1]).toBeLessThanOrEqual(page.opening[1]);

  const isLater = trace.at[violation.row - 1] < violation.at;
  const isInPast = isLater ? (row) => trace.at[row - 1] <= violation.at : happenedBefore(trace, violation.row);
  const events = steps.filter(({ kind }) => kind === 'event' || kind === 'phase' || kind === 'operation');
  expect(events.map(({ isCause }) => isCause === true)).toEqual(events.map(({ row }) => isInPast(row)));
  expect(events.map(({ row }) => trace.at[row - 1])).toEqual(events.map(({ at }) => at));
  expect(events.filter(({ kind }) => kind !== 'operation')).not.toEqual([]);
  expect(events.filter(({ text, node }) => text === node || text.includes('undefined'))).toEqual([]);
  expect(steps.length).toBeLessThanOrEqual(15);
});
