/**
 * `run` simulates a scenario and evaluates its checks. It is pure: the same scenario, seed, parameters and faults give
 * the same result on every machine.
 *
 * `simulate` does that once. This file lists the reasons to simulate the same run again, and rerun.ts has the changed runs
 * that decide a verdict.
 */
import { checkOptions } from '../base/options.ts';
import { MistakeError } from '../world/guards/mistakes.ts';
import { lacksCallSite } from './aborted-run.ts';
import { runExperiment } from './experiment-run.ts';
import { withHangsLocated } from './hangs/known-hangs.ts';
import { rejectLastingState } from './lasting-state.ts';
import { withOrigin } from './origins.ts';
import type { Run } from './rerun.ts';
import { resolveSteps } from './resolve-steps.ts';
import type { RunResult } from './result.ts';
import { RUN_OPTIONS, type RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';
import { watches } from './shared-memory-watches.ts';
import { simulate, type Plan, type Simulation } from './simulate.ts';
import { withWorld } from './with-world.ts';

type Simulate = (plan: Plan) => Simulation;

interface Repeat {
  /** Why one simulation may not be enough. */
  readonly reason: string;
  /** Set if it matters only to a caller who reads the result or the error, and not to a check that asks for a run. */
  readonly isForCaller?: true;
  /** `once` simulates a plan, with the repeats that are listed before this one. */
  apply(plan: Plan, once: Simulate): Simulation;
}

const changed = (plan: Plan, options: Partial<RunOptions>, scenario = plan.scenario): Plan => ({
  ...plan,
  scenario,
  options: { ...plan.options, ...options },
});

const lacksLine = (error: unknown): boolean =>
  error instanceof MistakeError ? error.mayHaveLine : lacksCallSite(error);

/** Returns a scenario whose runs take a stack trace of each wait. */
const tracing = (scenario: Scenario): Scenario => withWorld(scenario, ({ guards }) => (guards.traces = Infinity));

const REPEATS: readonly Repeat[] = [
  {
    reason: 'A long run has dropped its history, and a check has needed it after all.',
    apply(plan, once) {
      const first = once(plan);
      return first.world.history.isMissed ? once(changed(plan, { history: 'keep' })) : first;
    },
  },
  {
    reason: 'Some faults wait for a step, whose time a pilot run must find. They are known only after `build`.',
    apply(plan, once) {
      const first = once(plan);
      if (first.stated === undefined) return first;
      return once({ ...plan, resolved: resolveSteps(plan.scenario, plan.options, first.stated) });
    },
  },
  {
    reason: 'The result has assumed that the pending operations end, and one has not when the run continued.',
    apply(plan, once) {
      const first = once(plan);
      return first.hasHang ? once({ ...first.plan, hasHang: true }) : first;
    },
  },
  {
    reason: 'State that outlives a run of async nodes shows only in the next run.',
    apply(plan, once) {
      const first = once(plan);
      const { world, log, result } = first;
      if (log !== undefined && result !== undefined)
        rejectLastingState(plan.scenario, { world, log, result }, (same) =>
          once(changed(first.plan, { record: false, reruns: false }, same)),
        );
      return first;
    },
  },
  {
    reason: 'Memory that nodes share, or that survives a crash, shows only in a run in which each boot has its own.',
    isForCaller: true,
    apply(plan, once) {
      const first = once(plan);
      if (first.result?.status !== 'violated' && plan.options.director === undefined)
        watches.get(plan.scenario.duration)?.(first.world, (probed) => {
          first.world.restartTimeout?.();
          return once(changed(first.plan, { record: false, reruns: false }, probed)).result;
        });
      return first;
    },
  },
  {
    reason: 'An error needs the line of a mistake, or of a call that nothing has awaited.',
    isForCaller: true,
    apply(plan, once) {
      try {
        return once(plan);
      } catch (error) {
        // This throws the same failure with that line. A director serves only one run.
        if (lacksLine(error) && plan.options.director === undefined)
          once({ ...plan, scenario: tracing(plan.scenario) });
        throw error;
      }
    },
  },
  {
    reason: 'An event was interrupted although it might have returned, or the line of an endless loop is unknown.',
    isForCaller: true,
    apply: (plan, once) => withHangsLocated(plan.scenario, plan.options.director === undefined, () => once(plan)),
  },
];

/** The first three repeats supply what a simulation without a result has lacked. */
const resultOf = ({ result }: Simulation): RunResult => result as RunResult;

function withRepeats(repeats: readonly Repeat[]): Simulate {
  let once: Simulate = (plan) => simulate(plan, runForCheck);
  for (const repeat of repeats) {
    const earlier = once;
    once = (plan) => repeat.apply(plan, earlier);
  }
  return once;
}

const simulateForCaller = withRepeats(REPEATS);
const simulateForCheck = withRepeats(REPEATS.filter(({ isForCaller }) => !isForCaller));

/** Makes a further run that a check of another one has asked for. */
export const runForCheck: Run = (scenario, options) => resultOf(simulateForCheck({ scenario, options }));

/**
 * Runs a deterministic simulation of a scenario and evaluates its checks. A violated check is part of the result, and
 * not an error.
 * @throws ConfigError if a parameter or fault is invalid.
 * @throws SimulationError if the simulated program breaks a rule or exceeds a limit, as with an endless loop.
 */
export function run(scenario: Scenario, given: Partial<RunOptions> = {}): RunResult {
  const { seed = scenario.seed, experiment } = checkOptions(given, RUN_OPTIONS, 'run');
  const options = { ...given, seed };
  if (experiment === undefined) return withOrigin(resultOf(simulateForCaller({ scenario, options })), scenario);
  return runExperiment(scenario, experiment, (adapted) => {
    const simulation = simulateForCaller({ scenario: adapted, options });
    return { world: simulation.world, result: resultOf(simulation) };
  });
}
