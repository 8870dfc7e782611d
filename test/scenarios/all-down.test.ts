/** No check of a bundled scenario holds when all its servers are down for the whole run. */
import { expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import { crash, run, topologyOf } from '../../sim/index.ts';

test.each(bundledScenarios.map((scenario) => [scenario.name, scenario]))('%s @slow', (_name, scenario) => {
  const { nodes } = topologyOf(scenario, {});
  const faults = nodes.filter(({ role }) => role !== 'client').map(({ id }) => crash({ node: id, at: 0 }));
  const { verdicts, expectation } = run(scenario, { seed: scenario.seed, faults });
  expect(verdicts.filter(({ status }) => status === 'held').map(({ check }) => check)).toEqual([]);
  expect(expectation.met && expectation.checks.length === 0).toBe(false);
});
