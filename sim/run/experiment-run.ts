/** Adapts a scenario to a run in which the load performs experiments. */
import { hours } from '../base/time.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';
import { holds, type Scenario } from './scenario.ts';

/** The load ends the run long before this time. */
const DURATION = hours(500);

/** `simulate` runs a scenario as it is. */
export function runExperiment(scenario: Scenario, simulate: (adapted: Scenario) => RunResult): RunResult {
  let hasOwnChecks = false;
  const result = simulate({
    ...scenario,
    duration: () => DURATION,
    limits: { ...scenario.limits, maxTime: DURATION },
    recovery: false,
    // The scenario may derive times from its duration.
    build(context) {
      const built = scenario.build({ ...context, duration: scenario.duration(context.params) });
      (context.world as World).end = DURATION;
      return built;
    },
    checks(built) {
      hasOwnChecks = scenario.checks(built).length > 0;
      return [];
    },
    faults: () => [],
    audits: () => [],
    steadyState: () => undefined,
    expect: () => holds(),
  });
  const { experimented, verdicts } = result;
  if (experimented === undefined) return result;
  // After a gap in the simulation, the programs may not have behaved as they really do.
  const gap = verdicts.find((one) => one.gap !== undefined)?.gap;
  const spoiled = gap !== undefined && { batches: [], tested: [], untested: [{ subject: 'all writes', reason: gap }] };
  return { ...result, experimented: { ...experimented, ...(!hasOwnChecks && { warningsOnly: [] }), ...spoiled } };
}
