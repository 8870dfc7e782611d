/** Adapts a scenario to a run in which the load performs experiments. */
import { ConfigError } from '../base/errors.ts';
import { hours } from '../base/time.ts';
import { EXPERIMENTS, type RunsExperiments, type ExperimentTask } from '../world/experiment.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';
import { holds, type Scenario } from './scenario.ts';

/** The load ends the run long before this time. */
const DURATION = hours(500);

/** `simulate` runs a scenario as it is. */
export function runExperiment(
  scenario: Scenario,
  experiment: ExperimentTask,
  simulate: (adapted: Scenario) => { readonly world: World; readonly result: RunResult },
): RunResult {
  let hasOwnChecks = false;
  const { world: first, result } = simulate({
    ...scenario,
    duration: () => DURATION,
    limits: { ...scenario.limits, maxTime: DURATION },
    recovery: false,
    // The scenario may derive times from its duration.
    build(context) {
      const built = scenario.build({ ...context, duration: scenario.duration(context.params) });
      const world = context.world as World;
      world.end = DURATION;
      // Only a load with sessions would end the run.
      if (experiment.stage === 'proof' && !world.nodes.some(({ actor }) => EXPERIMENTS in actor.spec))
        throw new ConfigError(
          'experiment',
          experiment.stage,
          'a scenario whose load has sessions or steps, like the one that the repro was made for',
        );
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
  const { verdicts } = result;
  const [report] = first.nodes.flatMap(({ actor }) => (actor.spec as Partial<RunsExperiments>)[EXPERIMENTS]?.() ?? []);
  const experimented = first.mask?.(report) ?? report;
  if (experimented === undefined || experiment.stage === 'proof') return { ...result, experiment };
  // After a gap in the simulation, the programs may not have behaved as they really do.
  const gap = verdicts.find((one) => one.gap !== undefined)?.gap;
  const spoiled = gap !== undefined && {
    batches: [],
    tested: [],
    untested: [{ code: 'simulation-gap', subject: 'all writes', reason: gap }],
  };
  return {
    ...result,
    experiment,
    experimented: { ...experimented, ...(!hasOwnChecks && { warningsOnly: [] }), ...spoiled },
  };
}
