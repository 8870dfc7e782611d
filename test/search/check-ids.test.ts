import { expect, test } from '@jest/globals';
import { minimise, necessity, parseSchedule, run } from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';

test('shrinking and the necessity analysis accept the id of a check whose title was reworded @slow', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'two-phase-commit-unsynced-decision');
  const result = run(scenario, { seed: scenario.seed });
  const { id, check } = result.verdicts.find(({ status }) => status === 'violated');
  expect(id).not.toBe(check);
  const trial = { seed: result.seed, params: {}, faults: parseSchedule(result.schedule) };
  expect(minimise(scenario, trial, { property: id, budget: 3 })).toBeDefined();
  expect(necessity(scenario, trial, { property: id })).toEqual(necessity(scenario, trial, { property: check }));
});
