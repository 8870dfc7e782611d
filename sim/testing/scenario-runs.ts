import fc from 'fast-check';
import type { RunOptions } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import type { Arbitrary } from './arbitrary.ts';
import { faultSchedules, type FaultSchedulesOptions } from './fault-schedules.ts';
import { scenarioParams } from './scenario-params.ts';
import { seeds } from './seeds.ts';

/**
 * Creates a fast-check arbitrary for the options of `run`: a seed, a fault schedule, and values for the parameters that
 * `options.params` does not fix.
 */
export const scenarioRuns = (scenario: Scenario, options: FaultSchedulesOptions = {}): Arbitrary<RunOptions> =>
  scenarioParams(scenario, options.params).chain((params) =>
    fc.record({ seed: seeds(), params: fc.constant(params), faults: faultSchedules(scenario, { ...options, params }) }),
  );
