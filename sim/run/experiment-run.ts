/** Adapts a scenario to a run in which the load performs experiments. */
import { ConfigError } from '../base/errors.ts';
import { hours } from '../base/time.ts';
import { isSetUpGap } from '../check/core/set-up-problems.ts';
import { EXPERIMENTS, type RunsExperiments, type ExperimentTask } from '../world/clients/experiment.ts';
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
    checks: () => [],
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
  const subject = 'all writes';
  if (gap !== undefined) {
    const untested = [{ code: 'simulation-gap', subject, reason: gap }];
    return { ...result, experiment, experimented: { ...experimented, batches: [], tested: [], untested } };
  }
  const gaps = verdicts.filter(isSetUpGap).map(({ type: code, message: reason }) => ({ code, subject, reason }));
  return { ...result, experiment, experimented: { ...experimented, untested: [...gaps, ...experimented.untested] } };
}
