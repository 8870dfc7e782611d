import { expect, test } from '@jest/globals';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { DEFAULT_CHECKS } from '../../sim/check/core/default-checks.ts';
import { SIMULATION_GAP } from '../../sim/check/core/gaps.ts';
import { SET_UP_PROBLEMS } from '../../sim/check/core/set-up-problems.ts';
import { always, crash, ms, run, s, violates } from '../../sim/index.ts';
import { withSharedBaseline } from '../../sim/run/shared-baseline.ts';
import { EXPERIMENTS } from '../../sim/world/clients/experiment.ts';
import { errorOf, idle, scenarioOf } from './ticking.ts';

const REPORT = { batches: [{}], executions: 1, tested: ['PUT /'], untested: [], suspects: [] };
const loadWith = (more) => ({ load: idle({ [EXPERIMENTS]: () => REPORT, ...more }) });
const perform = (stage, scenario) => run(scenario, { experiment: { stage, plan: {} } });

test('an experiment replaces the faults, the checks, the expectation and the length of its scenario', () => {
  let builtFor;
  const scenario = scenarioOf(loadWith(), {
    prepare: (world) => void (builtFor = world.end),
    faults: () => [crash({ node: 'load', at: 1 })],
    checks: () => [always('broken', () => false)],
    expect: violates('broken'),
    limits: { maxTime: s(1) },
  });
  const result = perform('batch', scenario);
  expect(result).toMatchObject({ faults: [], verdicts: [], expectation: { met: true }, experimented: REPORT });
  expect(result.engine.reached).toBeGreaterThan(s(3_600));
  expect(builtFor).toBe(ms(100));
});

test('a gap in the set-up is listed, and the results remain', () => {
  const problems = () => ({ warnings: [diagnostic('unknown-host', 'app', 'no machine has it')] });
  const { experimented } = perform('batch', scenarioOf(loadWith({ [SET_UP_PROBLEMS]: problems })));
  expect(experimented).toMatchObject({ tested: ['PUT /'], untested: [{ code: 'unknown-host' }] });
});

test('after a simulation gap, no route counts as tested', () => {
  const scenario = scenarioOf(loadWith({ [SIMULATION_GAP]: () => ({ at: 0, reason: 'unsupported' }) }));
  expect(perform('batch', scenario)).toMatchObject({
    status: 'undecided',
    experimented: { batches: [], tested: [], untested: [{ code: 'simulation-gap' }] },
  });
});

test('the report is masked', () => {
  const prepare = (world) => void (world.mask = (data) => (data === REPORT ? { ...data, tested: ['***'] } : data));
  expect(perform('batch', scenarioOf(loadWith(), { prepare })).experimented.tested).toEqual(['***']);
});

test('without a load that experiments, a survey has no report and a proof is rejected', () => {
  const scenario = scenarioOf({ a: idle() });
  expect(perform('survey', scenario)).not.toHaveProperty('experimented');
  expect(errorOf(() => perform('proof', scenario))).toMatchObject({ name: 'ConfigError', field: 'experiment' });
});

test.each([
  ['each time', (same) => same, ['proof', 'reference', 'proof', 'reference']],
  ['once if they are shared', withSharedBaseline, ['proof', 'reference', 'proof']],
])('a proof runs its references %s', (_name, share, expected) => {
  const stages = [];
  function finish(_view, baseline) {
    if (stages.at(-1) === 'proof') expect(baseline().world.experiment.stage).toBe('reference');
    return [];
  }
  const actors = loadWith({ [DEFAULT_CHECKS]: { finish, warnings: [], routeWarnings: [] } });
  const scenario = share(scenarioOf(actors, { prepare: (world) => stages.push(world.experiment.stage) }));
  for (let i = 0; i < 2; i++) expect(perform('proof', scenario)).not.toHaveProperty('experimented');
  expect(stages).toEqual(expected);
});
