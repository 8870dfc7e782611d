/** The changed runs that decide a verdict: a longer one, or one with other checks, parameters or faults. */
import { ConfigError, SimulationError } from '../base/errors.ts';
import { conditionsOf, extendedBy } from '../base/run-seed.ts';
import type { Micros } from '../base/time.ts';
import type { Check, FaultlessRun, RunView } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { Fault } from '../faults/core/fault.ts';
import { clientNodeOf } from '../history/client-groups.ts';
import type { World } from '../world/world.ts';
import type { HistoryReaders } from './history-readers.ts';
import { staysDown } from './late-recovery.ts';
import type { RunResult } from './result.ts';
import type { RunOptions } from './run-options.ts';
import { holds, type FinishedRun, type Scenario } from './scenario.ts';
import { sharedBaseline, withOwnBaseline } from './shared-baseline.ts';
import { withWorld } from './with-world.ts';

/** It is a parameter, because it calls these functions. */
export type Run = (scenario: Scenario, options: RunOptions) => RunResult;

/** Returns the run without faults, or for the proof of an experiment the run with its references. */
export function baselineRun(
  scenario: Scenario,
  given: RunOptions,
  hasFaults: boolean,
  run: Run,
): FaultlessRun | undefined {
  const { experiment } = given;
  const options: RunOptions = experiment ? { ...given, experiment: { ...experiment, stage: 'reference' } } : given;
  const shared = hasFaults || experiment ? sharedBaseline(scenario, options, run) : undefined;
  return shared?.unmasked ?? faultless(scenario, options, run);
}

/**
 * Repeats the run without faults and checks, and returns undefined if it aborts. The director is dropped, because its
 * choices apply to other events.
 */
function faultless(scenario: Scenario, given: RunOptions, run: Run): FaultlessRun | undefined {
  const { director: _, ...options } = given;
  let world: object | undefined;
  const build: Scenario['build'] = (context) => {
    ({ world } = context);
    const built = scenario.build(context);
    // Checks compare this run with their own, in which nothing is masked yet.
    (world as World).mask = undefined;
    return built;
  };
  const plain: RunOptions = { ...options, record: false, traffic: false, history: 'keep', faults: [], baseline: true };
  const unevaluated: Scenario = {
    ...scenario,
    build,
    checks: () => [],
    audits: () => [],
    expect: holds,
    recovery: false,
  };
  const result = unlessAborted(unevaluated, { ...plain, reruns: false }, run);
  return result && { ...result, world };
}

/** How a further run differs from the finished one. */
export interface RunChanges {
  /** A later end. The load still ends when it did, and no further fault starts. */
  readonly until?: Micros;
  /** Whether the scenario is built for `until`, so that its load continues too. */
  readonly withLoad?: boolean;
  /** Returns the checks, given those of the scenario. The run then has no default recovery check and no review. */
  readonly checks?: (declared: readonly Check[]) => readonly Check[];
  readonly params?: RunOptions['params'];
  /** Liveness is still required from the time at which the original faults healed. */
  readonly faults?: readonly Fault[];
  /** Replaces the review of the scenario. */
  readonly review?: Scenario['review'];
  /** Gets the world before it is built. It can make the run continue after its end. */
  readonly prepare?: (world: World) => void;
}

/** Returns undefined if the run cannot be repeated, or ends with an error. */
export type ChangedRun = (changes: RunChanges) => RunResult | undefined;

type Finished = Pick<FinishedRun, 'scenario' | 'faults' | 'end'> & { readonly healedAt: Micros | undefined };

/** Returns the function that repeats a finished run with changes. Only the verdicts and the operations of its result count. */
export function rerunOf(finished: Finished, { director, ...given }: RunOptions, run: Run): ChangedRun {
  return function rerun(changes) {
    // The choices of a director apply to the events of one run. Other parameters give other events anyway.
    if (director !== undefined && changes.params === undefined) return undefined;
    return unlessAborted(changedScenario(finished.scenario, changes), changedOptions(finished, given, changes), run);
  };
}

function changedScenario(original: Scenario, changes: RunChanges): Scenario {
  const { until, withLoad, checks, params, review, prepare } = changes;
  if (params !== undefined) return { ...withFixedDuration(original), expect: holds };
  let scenario: Scenario = {
    ...original,
    // Checks can read the metrics that an audit records.
    audits: (built) => original.audits?.(built).filter(({ recordsMetrics }) => recordsMetrics) ?? [],
    expect: holds,
  };
  if (checks !== undefined) {
    const { review: _, ...unreviewed } = scenario;
    scenario = { ...unreviewed, recovery: false, checks: (built) => checks(original.checks(built)) };
  }
  if (withLoad && until !== undefined) {
    const { steadyState: _, ...unsteady } = withOwnBaseline(scenario);
    scenario = { ...unsteady, duration: () => until };
  }
  return withWorld({ ...scenario, ...(review && { review }) }, (world) => {
    world.isScreening = true;
    world.guards.watchesInputs = false;
    // With an observer, a run of async nodes is not repeated to find lasting state.
    world.guards.asyncObserver = {};
    prepare?.(world);
  });
}

/** A run with other parameters has all audits, and reports the gaps that it would otherwise leave to a longer run. */
function withFixedDuration(scenario: Scenario): Scenario {
  const steadyState: Scenario['steadyState'] = (built) => {
    const options = scenario.steadyState?.(built);
    return options && { ...options, durationParam: undefined };
  };
  return { ...scenario, steadyState };
}

function changedOptions(finished: Finished, given: RunOptions, changes: RunChanges): RunOptions {
  const { end, healedAt } = finished;
  const { until, withLoad, params, faults } = changes;
  let { seed } = given;
  if (until !== undefined) seed = withLoad ? conditionsOf(seed).base : extendedBy(seed, until - end);
  const silent = { record: false, traffic: false, history: 'auto', reruns: false } as const;
  const options: RunOptions = { ...given, ...silent, seed, params: { ...given.params, ...params } };
  if (faults !== undefined) return { ...options, faults, ...(healedAt !== undefined && { owedFrom: healedAt }) };
  // The scenario derives its own faults from the other parameters.
  if (params !== undefined) return options;
  return { ...options, faults: finished.faults.filter(({ at }) => at < end) };
}

interface Observed {
  readonly world: World;
  readonly view: RunView;
  readonly readers: HistoryReaders;
}

/** Applies the `review` of a scenario, if it has one. */
export function reviewed(
  verdicts: readonly Verdict[],
  finished: Pick<FinishedRun, 'scenario' | 'params' | 'checks' | 'faults' | 'end'>,
  { world, view, readers }: Observed,
  rerun: ChangedRun,
): readonly Verdict[] {
  const { scenario } = finished;
  const { healedAt } = view;
  if (scenario.review === undefined || healedAt === undefined) return verdicts;
  const { history } = world;
  return scenario.review(verdicts, {
    ...finished,
    healedAt,
    rerun,
    clients: () => readers.recoveries().map(({ client }) => client),
    citedClients: ({ witness }) =>
      [...(history.isDropped ? history.excerpt : history.operations)]
        .filter(({ id }) => witness?.operations?.includes(id))
        .map(clientNodeOf),
    links: () => view.usedLinks?.() ?? [],
    staysDown: () => readers.recoveries().some(({ status }) => status === 'not recovered') && staysDown(view, rerun),
  });
}

function unlessAborted(scenario: Scenario, options: RunOptions, run: Run): RunResult | undefined {
  try {
    return run(scenario, options);
  } catch (error) {
    // Other parameters can break a limit or a rule of the scenario.
    if (error instanceof SimulationError || (error instanceof ConfigError && error.field === 'params'))
      return undefined;
    throw error;
  }
}
