import { expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import { readParams } from '../../sim/index.ts';
import { checkTitle } from './named-check.ts';
import { SMALLEST } from './smallest-schedules.ts';

test('every expected violation of a bundled design has a smallest known schedule', () => {
  const missing = bundledScenarios.flatMap((scenario) => {
    const expected = scenario.expect(readParams(scenario.params));
    const titles = expected.kind === 'violates' ? expected.checks.map((name) => checkTitle(scenario, name)) : [];
    return titles
      .filter((title) => SMALLEST[scenario.name]?.[title] === undefined)
      .map((title) => `${scenario.name}: ${title}`);
  });
  expect(missing).toEqual([]);
});
