/** Repros hold the names and parameters of the bundled scenarios since release 0.2.0. test/scenarios/scenarios.test.ts compares their results. */
import { expect, test } from '@jest/globals';
import { bundledScenarios } from 'orrery/scenarios';
import { currentScenarioName } from '../../sim/migration/index.ts';
import { releasedEntries } from './surface.ts';

const table = releasedEntries<{ params: string[] }>('scenarios.json');

test.each(table)('%s accepts its released parameters: every choice, and every default', (name, { params }) => {
  const scenario = bundledScenarios.find((one) => one.name === currentScenarioName(name));
  expect(scenario).toBeDefined();
  for (const assignment of params) {
    const [param = '', value] = assignment.split(/=(.*)/s);
    expect([param, scenario?.params[param]?.parse(value, param)]).toEqual([param, expect.anything()]);
  }
});
