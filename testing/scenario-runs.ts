import * as fc from 'fast-check';
import type { NemesisProfile } from '../sim/faults/nemesis/profile.ts';
import { hasStormChecks } from '../sim/run/fault-window.ts';
import { reactiveTurns } from '../sim/search/strategies/mixed-search.ts';
import type { RunOptions } from '../sim/run/run-options.ts';
import type { Scenario } from '../sim/run/scenario.ts';
import type { Arbitrary } from './arbitrary.ts';
import { canAim, FaultSchedules, schedulesOf, settingOf, type FaultSchedulesOptions } from './fault-schedules.ts';
import { scenarioParams } from './scenario-params.ts';
import { seeds } from './seeds.ts';
import { stormSchedule } from './storm-schedule.ts';

/**
 * Creates a fast-check arbitrary for the options of `run`: a seed, a fault schedule, and values for the parameters that
 * `options.params` does not fix. Half of the runs are the storms of a search: each comes with the seed at whose steps it
 * is aimed, and which adds the time for recovery.
 */
export const scenarioRuns = (scenario: Scenario, options: FaultSchedulesOptions = {}): Arbitrary<RunOptions> =>
  scenarioParams(scenario, options.params).chain((params): Arbitrary<RunOptions> => {
    const setting = settingOf(scenario, { ...options, params });
    const { nemesis, profiles, sources } = setting;
    const isOnly = options.strategy === 'storm' && sources.includes('storm');
    const calm = schedulesOf(scenario, { ...setting, sources: sources.filter((one) => isOnly || one !== 'storm') });
    const others = fc.record({ seed: seeds(), params: fc.constant(params), faults: calm }, { noNullPrototype: true });
    if (!isOnly && !(sources.includes('storm') && hasStormChecks(nemesis.requirements()))) return others;
    const turns = reactiveTurns(profiles);
    const storms = fc.nat().chain((k): Arbitrary<RunOptions> => {
      if (!isOnly && !canAim(scenario, setting)) return others;
      const profile = turns[k % turns.length] as NemesisProfile;
      const storm = stormSchedule(scenario, { seed: scenario.name, profile, params }, k);
      if (storm === undefined) return others;
      return new FaultSchedules(nemesis, () => storm).map((faults) => ({ seed: storm.seed, params, faults }));
    });
    return isOnly ? storms : fc.oneof(others, storms);
  });
