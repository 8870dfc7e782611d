/** A search spends its runs within their budget, and on schedules that can decide a check. */
import { expect, test } from '@jest/globals';
import { parseDesign } from '../../design/parse.ts';
import { scenarioOf } from '../../design/scenario.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { crash, investigate, profileNamed, schedule, SearchSpace } from '../../sim/index.ts';
import { countingRuns } from '../../sim/run/counting-runs.ts';
import { necessityOf } from '../../sim/search/shrinking/necessity.ts';
import { runSchedule } from '../../sim/search/tasks.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';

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

test('an analysis makes the longer run only where it would report a pass', () => {
  const text = `question: Does the cache protect the database?
duration: 10s
components:
  users: { type: clients, rate: 10/s, reads: 100%, calls: cdn }
  cdn: { type: cdn, ttl: 20s, calls: web }
  web: { type: server }
checks: [availability >= 90%]`;
  const design = scenarioOf(parseDesign(text, 'blog').design);
  const brief = { name: 'brief', kind: 'always' };
  const begin = ({ end }) => ({
    finish: () => ({ check: 'brief', kind: 'always', status: end > 10e6 ? 'violated' : 'held', message: '' }),
  });
  const runs = new TrialRuns({ ...design, checks: () => [{ ...brief, begin }] }).withoutReruns();
  const trial = { seed: '1', params: {}, faults: [] };
  runs.of(trial);
  expect(runs.count).toBe(1);
  const faults = schedule([crash({ node: 'web', at: '2s', for: '1s' })]);
  const [row] = necessityOf(runs, { ...trial, faults }, { property: 'brief', ignoresHealing: true });
  expect([row.without, runs.count]).toEqual(['undecided', 3]);
});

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

test('a latency SLO does not make a reactive schedule run twice', () => {
  const text = `question: Is it fast?
duration: 5s
components:
  buyers: { type: clients, rate: 10/s, calls: db }
  db: { type: server }
checks: [p99 < 200ms]`;
  const options = { seed: '1', profile: profileNamed('pauses'), strategy: 'reactive', freeze: false };
  const space = new SearchSpace(scenarioOf(parseDesign(text, 'shop').design), options);
  for (const index of [1, 2, 3]) {
    const { runsByPurpose, events } = runSchedule(space, index, { needsDigest: false });
    expect(runsByPurpose).toEqual({ schedule: { runs: 1, events } });
  }
});
