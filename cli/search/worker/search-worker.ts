/** The search worker. The pool starts it; it loads the scenario once and then runs one task at a time. */
import { warning } from '../../../sim/base/warning.ts';
import {
  ConfigError,
  investigate,
  nemesisOf,
  parseSchedule,
  profileNamed,
  run,
  scheduleJson,
  SimulationError,
  type Repro,
  type RunResult,
  type Scenario,
  type SearchSpace,
  type Trial,
  type World,
} from '../../../sim/internal.ts';
import { LastingStateError } from '../../../sim/run/lasting-state.ts';
import { inOwnTurn } from '../../../sim/async/own-turn.ts';
import { reachingTheHost } from '../../../programs/node/realm/host-resources.ts';
import { countingRuns } from '../../../sim/run/counting-runs.ts';
import { withSharedBaseline } from '../../../sim/run/shared-baseline.ts';
import { preferringNew } from '../../../sim/search/known/prefer-new.ts';
import { triaged, type TriagedOutcome } from '../../../sim/search/known/triage.ts';
import { runnerFor } from '../../../sim/search/results/investigate.ts';
import { spacesOf, type Spaces } from '../../../sim/search/repros/repro-search.ts';
import type { PilotProgress } from '../../../sim/search/strategies/sources.ts';
import { outcomeFrom } from '../../../sim/search/strategies/search.ts';
import { exampleBudget } from '../../../sim/search/trials/shrink-budget.ts';
import { attempt, optionsOf } from '../../../sim/search/trials/trial.ts';
import type { FindingEntry } from '../../../reports/index.ts';
import { messageOf } from '../../host/error-location.ts';
import { Exit } from '../../host/exit-codes.ts';
import { listingState } from '../../../sim/run/digest-of.ts';
import { divergentFieldOf } from '../../../sim/search/trials/determinism.ts';
import { withHostWrappers } from '../../../sim/world/host-calls.ts';
import { rejectUnhandled, withHostGuard } from '../../host/host-guard.ts';
import { postNote, serve, watched } from '../../host/run-activity.ts';
import { loadWorkerScenario } from '../../load/worker-scenario.ts';
import { recordAgain } from '../../run/recordings.ts';
import { undecidedIfStale } from '../../run/stale-repro.ts';
import { runOrderSearch } from './order-worker.ts';
import { RunObserver } from './run-observer.ts';
import {
  Stop,
  type Batch,
  type InvestigationRequest,
  type Investigation,
  type InvestigationNote,
  type Baseline,
  type Experimented,
  type OrderResult,
  type Recording,
  type WorkerError,
  type ScheduleJson,
  type Schedules,
  type SearchSetting,
  type SearchTask,
} from '../base/search-task.ts';
import { runsPrograms } from '../base/search-plan.ts';
import type { Heartbeat } from '../../host/watchdog.ts';
import { withLocatedWarnings } from './route-warnings.ts';
import { sequencesFor } from '../../../sim/search/strategies/choose-sequences.ts';

/** The settings and the heartbeat of the current task. */
let setting: SearchSetting;
let pulse: Heartbeat;
let stopFlag: Int32Array;
const schedulesStopped = (): boolean => Atomics.load(stopFlag, 0) >= Stop.schedules;

/** It is called between runs, so it also tells the watchdog of that progress. */
function stopped(): boolean {
  pulse.beat();
  return Atomics.load(stopFlag, 0) >= Stop.everything;
}

const textOf = (error: Error): string => messageOf(error, setting.base);

/** The scenario, loaded once for all tasks. */
let scenario: Promise<Scenario> | undefined;
let observer = new RunObserver();
/** The fault search, created by its first task. */
let search: Spaces | undefined;
/** The number of runs of the current task. */
let runs = 0;
let isInvestigating = false;

const post: (note: InvestigationNote) => void = postNote;

function countRun(): void {
  runs++;
  if (isInvestigating) post({ runs });
}

// User errors are returned, and only internal errors are thrown.
serve<[SearchSetting, SearchTask]>(async ([given, task], heartbeat): Promise<Answer | FindingEntry | WorkerError> => {
  [setting, pulse, stopFlag] = [given, heartbeat, new Int32Array(given.stop)];
  try {
    const loaded = await (scenario ??= loadWorkerScenario(setting).then((one) =>
      observed(
        countingRuns(
          preferringNew(one, () => setting.known ?? []),
          countRun,
        ),
      ),
    ));
    isInvestigating = task.kind === 'investigate';
    runs = 0;
    if (task.kind === 'report') {
      const { withPage } = await import('../output/finding-report.ts');
      const where = { ...task.where, one: { ...task.source, scenario: loaded } };
      return await inOwnTurn(() => withHostGuard(() => withPage(task.finding, where)));
    }
    if (task.kind === 'experiment') {
      const { runExperiment } = await import('./experiment-worker.ts');
      observer = new RunObserver();
      pulse.beginSchedule();
      const done = await inOwnTurn(() => withHostGuard(() => runExperiment(loaded, setting, task.request)));
      return { ...done, ...observer.observed };
    }
    if (task.kind === 'baseline' && runsPrograms(setting.source ?? {})) {
      const { withInputs } = await import('../../../programs/setup/inputs.ts');
      return await inOwnTurn(() => withInputs(() => withHostGuard(() => answer(loaded, task))));
    }
    const work = (): ReturnType<typeof answer> => answer(loaded, task);
    if (runsPrograms(setting.source ?? {})) return await inOwnTurn(() => withHostGuard(work));
    return await inOwnTurn(() => rejectUnhandled(() => withHostGuard(() => withHostWrappers(work))));
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError || error instanceof Exit)
      return { refused: textOf(error), ...(error instanceof LastingStateError && { diverged: true as const }) };
    throw error;
  }
});

type Answer = Schedules | Investigation | Recording | OrderResult | Baseline | Experimented;

function answer(loaded: Scenario, task: Exclude<SearchTask, { kind: 'report' | 'experiment' }>): Answer {
  pulse.beat();
  observer = new RunObserver();
  switch (task.kind) {
    case 'build':
      nemesisOf(loaded, setting.params);
      return {};
    case 'baseline':
      return runBaseline(loaded, task.time);
    case 'schedules':
      return { ...runSchedules(loaded, task), ...observer.observed };
    case 'investigate':
      return { ...lookInto(loaded, task), ...observer.observed };
    case 'record':
      // A worker keeps the baseline of programs and the plan of a systematic search, so their runs would vary.
      return {
        ...record(loaded, task.index, task.schedule),
        runs: runsPrograms(setting.source ?? {}) || setting.strategy === 'systematic' ? 1 : runs,
      };
    case 'orders':
      return runOrderSearch(loaded, setting, task, stopped);
  }
}

function runBaseline(loaded: Scenario, time: number): Baseline {
  // Within a handler, `performance.now` may be the virtual clock.
  const hostTime = performance.now.bind(performance);
  const began = hostTime();
  let isCutShort = false;
  const hasUsed = (share: number): boolean => {
    const isUsed = hostTime() - began > share * time;
    isCutShort ||= isUsed;
    return isUsed;
  };
  const build: Scenario['build'] = (context) => {
    (context.world as World).exploration.hasUsed = hasUsed;
    return loaded.build(context);
  };
  const { seed, params } = setting;
  const { result } = attempt({ ...loaded, build }, { seed, params, faults: [], sequences: 'explore' });
  if (result === undefined) return observer.observed;
  const { nodes, verdicts, sessions = [], diagnostics = [], routeWarnings, explored = [] } = result;
  const run = { nodes, verdicts, sessions, diagnostics, explored, ...(routeWarnings && { routeWarnings }) };
  return { ...observer.observed, run, isCutShort };
}

const observed = (loaded: Scenario): Scenario =>
  watched(
    {
      ...(runsPrograms(setting.source ?? {}) ? withSharedBaseline(loaded) : loaded),
      build(context) {
        const world = context.world as World;
        observer.follow(world);
        if (world.experiment === undefined && setting.repros === undefined)
          world.sequences ??= setting.sequences && sequencesFor(setting.sequences, world.seed);
        return loaded.build(context);
      },
    },
    { hasMilestones: runsPrograms(setting.source ?? {}) },
  );

/** A neighbour can make up for a fault that has lost its effect, but not for a route that is gone. */
const reviewRoutes = (result: RunResult, repro: Repro): RunResult =>
  undecidedIfStale({ ...result, faults: [] }, repro).status === result.status
    ? result
    : undecidedIfStale(result, repro);

function searchOf(loaded: Scenario): Spaces {
  const { seed, params, strategy, repros } = setting;
  const profiles = setting.profiles.map((name) => profileNamed(name));
  return (search ??= spacesOf(loaded, { seed, params, strategy, profiles }, repros, reviewRoutes));
}

const publish: PilotProgress = (faults) => pulse.publish(faults);

/** Returns the trial with this index. If its faults are known, no pilot runs. */
function trialAt(space: SearchSpace, index: number, known: ScheduleJson | undefined): Trial {
  if (known === undefined) return space.trial(index, publish);
  return { ...space.inputsAt(index), faults: parseSchedule(known) };
}

/** A worker warns only once, so that other warnings keep their place. */
let hasDiverged = false;

function warnOfDivergence(seed: string): void {
  if (hasDiverged) return;
  hasDiverged = true;
  observer.warn(
    warning(
      'unrepeatable-schedule',
      seed,
      `the schedule with seed ${seed} gave different results in two runs, so the scenario may not be deterministic. --check-determinism compares a sample of the schedules event by event`,
    ),
  );
}

let hasNamedField = false;

/** Names the field of the state in which two runs of a trial differ, once for each worker. Programs have no such fields. */
function warnOfField({ scenario }: SearchSpace, trial: Trial): void {
  if (hasNamedField || runsPrograms(setting.source ?? {})) return;
  hasNamedField = true;
  const field = divergentFieldOf(scenario, optionsOf(trial));
  if (field !== undefined)
    observer.warn(warning('unrepeatable-schedule', trial.seed, `two runs with seed ${trial.seed} differ: ${field}`));
}

function runSchedules(loaded: Scenario, { indices, again = false }: Batch): Schedules {
  const began = performance.now();
  const outcomes = indices.flatMap((index) => {
    if (!again && schedulesStopped()) return [];
    pulse.beginSchedule();
    const space = searchOf(loaded).spaceAt(index);
    return index < space.size ? runSchedule(space, index) : [];
  });
  return { outcomes, took: performance.now() - began };
}

function runSchedule(space: SearchSpace, index: number): TriagedOutcome {
  const seed = space.seedAt(index);
  const runner = runnerFor(space, seed);
  const before = runs;
  let isUnrepeatable = false;
  const evaluated = space.evaluate(index, {
    progress: publish,
    withhold: () => pulse.publish(undefined),
    needsDigest: setting.needsDigests === true,
    confirm: (trial) => runner.confirmed(trial),
    keep: (trial, failed) => runner.add(trial, failed),
    diverged: (isRepeated) => (isRepeated ? (isUnrepeatable = true) : warnOfDivergence(seed)),
  });
  // These schedules share one run without faults, so its place in the count would depend on the workers.
  const sharesBaseline = setting.strategy === 'systematic' && runsPrograms(setting.source ?? {});
  const unknownToRunner = sharesBaseline ? 1 : runs - before - runner.count;
  const outcome = triaged(withLocatedWarnings(evaluated, space), space, runner, setting.known ?? [], ({ faults }) => {
    pulse.beat();
    publish(faults);
  });
  if (isUnrepeatable) warnOfField(space, space.trialOf(evaluated));
  const coverage = isUnrepeatable ? { ...outcome.coverage, unrepeatable: 1 } : outcome.coverage;
  return { ...outcome, coverage, reruns: Math.max(0, unknownToRunner + runner.count - 1) };
}

function lookInto(loaded: Scenario, inquiry: InvestigationRequest): Investigation {
  const { index, property, schedule, stage, minimiseRuns, futures } = inquiry;
  if (stopped() && minimiseRuns > 0) return { begun: false, runs: 0 };
  pulse.beginSchedule();
  const space = searchOf(loaded).spaceAt(index);
  const drawn = trialAt(space, index, schedule);
  publish(drawn.faults);
  const isTriggerOnly = stage === 'trigger';
  // An investigation that has timed out is repeated without shrinking. Its recording may have been the cause.
  const isRecorded = runsPrograms(setting.source ?? {}) && minimiseRuns > 0 && !isTriggerOnly;
  const runner = runnerFor(space, drawn.seed, isRecorded ? (earlier) => recordAgain(earlier, loaded) : undefined);
  const { trial } = space.decided({ trial: drawn, outcome: runner.of(drawn) }, runner.scenario);
  const outcome = outcomeFrom(index, trial, runner.of(trial), space.safetyOnly);
  // A failure that a known finding has masked shows only in a rerun.
  if (!outcome.violated.includes(property) && setting.known === undefined) {
    warnOfField(space, trial);
    return { begun: true, runs: runner.count };
  }
  const investigated = investigate(space, outcome, property, {
    minimiseRuns: stage === 'example' ? exampleBudget(minimiseRuns, trial.faults.length, outcome.events) : minimiseRuns,
    futures,
    stop: stopped,
    known: setting.known,
    errorText: textOf,
    progress: (best) => post({ best }),
    runs: runner,
    isTriggerOnly,
  });
  return { begun: true, ...investigated };
}

function record(loaded: Scenario, index: number, known: ScheduleJson | undefined): Recording {
  const trial = trialAt(searchOf(loaded).spaceAt(index), index, known);
  const schedule = scheduleJson(trial.faults);
  try {
    return { schedule, ...reachingTheHost(() => run(listingState(loaded), { ...optionsOf(trial), record: true })) };
  } catch (error) {
    if (error instanceof ConfigError || !(error instanceof Error)) throw error;
    return { schedule, error: error.message };
  }
}
