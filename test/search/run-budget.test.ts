/** A search spends its runs within their budget, and on schedules that can decide a check. */
import { expect, test } from '@jest/globals';
import { parseDesign } from '../../design/parse.ts';
import { scenarioOf } from '../../design/scenario.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { investigate, profileNamed, SearchSpace } from '../../sim/index.ts';
import { countingRuns } from '../../sim/run/counting-runs.ts';

test.each([0, 15])(
  'the analysis of a storm with a budget of %i takes about twice as many runs at most @slow',
  (budget) => {
    let simulated = 0;
    const scenario = countingRuns(
      bundledScenarios.find(({ name }) => name === 'split-brain'),
      () => simulated++,
    );
    const space = new SearchSpace(scenario, { seed: '1', profile: profileNamed('mixed'), strategy: 'storm' });
    const outcome = space.outcome(1);
    expect(outcome.schedule.length).toBeGreaterThan(50);
    simulated = 0;
    const { finding, runs } = investigate(space, outcome, outcome.violated[0], { minimiseRuns: budget });
    expect(finding.repro).toBeDefined();
    expect(runs).toBe(simulated);
    expect(runs).toBeLessThanOrEqual(2 * budget + 20);
  },
);

function outcomesOf(checks, count) {
  const text = `question: Does it recover?
duration: 20s
components:
  buyers: { type: clients, rate: 10/s, calls: { db: { timeout: 1s, retries: 4 } } }
  db: { type: server, service time: 60ms }
checks: { ${checks} }`;
  const space = new SearchSpace(scenarioOf(parseDesign(text, 'shop').design), {
    seed: '1',
    profile: profileNamed('mixed'),
  });
  return Array.from({ length: count }, (_, index) => space.outcome(index));
}

test.each(['recovery: within 5s', 'recovery: within 15s', 'recovery: within 5s, p99: 2s'])(
  'nine of ten schedules decide the recovery of a design with { %s } @slow',
  (checks) => {
    const decided = outcomesOf(checks, 30).filter(
      ({ coverage: { verdicts } }) => verdicts.recovery?.held || verdicts.recovery?.violated,
    );
    expect(decided.length).toBeGreaterThanOrEqual(27);
  },
);

test('a storm does not count as held for its targets if it has skipped an SLO @slow', () => {
  const heldIn = (checks) =>
    outcomesOf(checks, 30)
      .filter(({ coverage }) => coverage.faultTimes?.storms)
      .some(({ coverage }) => Object.values(coverage.targets.db ?? {}).some(({ held }) => held > 0));
  expect([heldIn('recovery: within 5s'), heldIn('recovery: within 5s, p99: 2s')]).toEqual([true, false]);
});
