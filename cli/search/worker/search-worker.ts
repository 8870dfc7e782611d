/** The search worker. The pool starts it; it loads the scenario once and then runs one task at a time. */
import {
  ConfigError,
  nemesisOf,
  profileNamed,
  run,
  scheduleJson,
  SimulationError,
  type Coverage,
  type Repro,
  type RunResult,
  type Scenario,
  type SearchSpace,
} from '../../../sim/internal.ts';
import { isSameData } from '../../../sim/base/values/same-data.ts';
import { LastingStateError } from '../../../sim/run/lasting-state.ts';
import { inOwnTurn } from '../../../sim/async/own-turn.ts';
import { reachingTheHost } from '../../../programs/node/realm/host-resources.ts';
import { countingRuns } from '../../../sim/run/counting-runs.ts';
import { withSharedBaseline } from '../../../sim/run/shared-baseline.ts';
import { withWorld } from '../../../sim/run/with-world.ts';
import { isPrimaryFailure } from '../../../sim/search/coordinator.ts';
import { preferringNew } from '../../../sim/search/known/prefer-new.ts';
import type { TriagedOutcome } from '../../../sim/search/known/triage.ts';
import { spacesOf, type Spaces } from '../../../sim/search/repros/neighbourhood.ts';
import { aimTiming, type AimResult } from '../../../sim/search/results/aimed-timing.ts';
import { bisectFailure } from '../../../sim/search/results/timing-failure.ts';
import { withTiming, type SearchTiming } from '../../../sim/search/strategies/stressed-timing.ts';
import { surveyOf } from '../../../sim/search/strategies/survey.ts';
import type { PilotProgress } from '../../../sim/search/strategies/sources.ts';
import { investigateFailure, trialAt, type InvestigationRequest } from '../../../sim/search/tasks.ts';
import type { RunCounts } from '../../../sim/search/trials/run-counter.ts';
import { attempt, optionsOf } from '../../../sim/search/trials/trial.ts';
import type { FindingEntry } from '../../../reports/index.ts';
import { messageOf } from '../../../harness/host/error-location.ts';
import { Exit } from '../../host/exit-codes.ts';
import { listingState } from '../../../sim/run/digest-of.ts';
import { withHostWrappers } from '../../../sim/world/host/calls.ts';
import { rejectUnhandled, withHostGuard } from '../../host/host-guard.ts';
import { disableDefaultHangGuard } from '../../../sim/run/hangs/timeout.ts';
import { postNote, saveCode, serve, watched } from '../../host/run-activity.ts';
import { SharedObjects } from '../../load/shared-objects.ts';
import type { LineCounter } from '../../../harness/lines/line-counter.ts';
import { loadCounted } from './counted-scenario.ts';
import { recordAgain } from '../../../harness/pages/recordings.ts';
import { undecidedIfStale } from '../../run/stale-repro.ts';
import { runOrderSearch } from './order-worker.ts';
import { RunObserver } from '../../../harness/search/run-observer.ts';
import {
  Stop,
  type Batch,
  type Bisected,
  type WallReaders,
  type Investigation,
  type InvestigationNote,
  type Baseline,
  type Experimented,
  type OrderResult,
  type Recording,
  type Reset,
  type WorkerError,
  type Schedules,
  type SearchSetting,
  type SearchTask,
} from '../base/search-task.ts';
import { runsPrograms } from '../../../harness/load/loaded-scenario.ts';
import type { Heartbeat } from '../../../harness/threads/watchdog.ts';
import { sequencesFor } from '../../../sim/search/strategies/choose-sequences.ts';
import { CALLER, IS_REUSED } from '../../host/caller.ts';
import { DivergenceWatch } from '../../../harness/search/divergence-watch.ts';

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

const hasPrograms = (): boolean => runsPrograms(setting.source ?? {});
const textOf = (error: Error): string => messageOf(error, setting.base);

/** The scenario, loaded once for all tasks. */
let scenario: Promise<Scenario> | undefined;
let lines: LineCounter | undefined;
let observer = new RunObserver();
/** The fault search, created by its first task. A measurement of tolerances has one for each amount. */
let search: { readonly spaces: Spaces; readonly timing: SearchTiming | undefined } | undefined;
/** The runs of the current task. */
let used = { runs: 0, events: 0 };
let isInvestigating = false;

const post: (note: InvestigationNote) => void = postNote;

function countRun(events: number): void {
  used = { runs: used.runs + 1, events: used.events + events };
  if (isInvestigating) post({ runs: used.runs });
}

disableDefaultHangGuard();
// User errors are returned, and only internal errors are thrown.
serve<[SearchSetting, SearchTask]>(async ([given, task], heartbeat): Promise<Response> => {
  setting = given;
  pulse = heartbeat;
  stopFlag = new Int32Array(given.stop);
  if (task.kind === 'reset') return reset();
  try {
    const loaded = await (scenario ??= load());
    isInvestigating = task.kind === 'investigate';
    used = { runs: 0, events: 0 };
    if (task.kind === 'report') {
      const { withPage } = await import('../../../harness/search/finding-report.ts');
      const where = { ...task.where, one: { ...task.source, scenario: loaded } };
      const entry = await inOwnTurn(() => withHostGuard(() => withPage(task.finding, where)));
      saveCode('report');
      return entry;
    }
    if (task.kind === 'experiment') {
      const { runExperiment } = await import('./experiment-worker.ts');
      observer = new RunObserver();
      pulse.beginSchedule();
      const done = await inOwnTurn(() => withHostGuard(() => runExperiment(loaded, setting, task.request)));
      return { ...done, ...observer.observed };
    }
    if (task.kind === 'baseline' && hasPrograms()) {
      const { withInputs } = await import('../../../programs/setup/inputs.ts');
      return await inOwnTurn(() => withInputs(() => withHostGuard(() => answer(loaded, task))));
    }
    const work = (): ReturnType<typeof answer> => answer(loaded, task);
    if (hasPrograms()) return await inOwnTurn(() => withHostGuard(work));
    return await inOwnTurn(() => rejectUnhandled(() => withHostGuard(() => withHostWrappers(work))));
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError || error instanceof Exit)
      return { refused: textOf(error), ...(error instanceof LastingStateError && { diverged: true as const }) };
    throw error;
  }
});

type Answer =
  | Schedules
  | Investigation
  | Recording
  | OrderResult
  | Baseline
  | Experimented
  | Bisected
  | AimResult
  | WallReaders;
type Response = Answer | FindingEntry | Reset | WorkerError;

const shared = IS_REUSED ? new SharedObjects() : undefined;

function reset(): Reset {
  scenario = lines = search = watch = undefined;
  return { isReusable: shared?.reset() === true };
}

function answer(loaded: Scenario, task: Exclude<SearchTask, { kind: 'report' | 'experiment' | 'reset' }>): Answer {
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
    case 'bisect': {
      const space = searchOf(loaded, task.timing).spaceAt(task.outcome.index);
      const options = { stop: stopped, known: setting.known, errorText: textOf };
      return { failure: bisectFailure(space, task.timing.kind, task, options) };
    }
    case 'aim': {
      const space = searchOf(loaded, task.timing).spaceAt(task.outcome.index);
      return aimTiming(space, task.timing, task, { stop: stopped, known: setting.known });
    }
    case 'wall readers':
      return { nodes: surveyOf(loaded, loaded, setting.params, nemesisOf(loaded, setting.params)).readers };
    case 'record':
      return record(loaded, task);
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
  const timed = withWorld(loaded, (world) => (world.exploration.hasUsed = hasUsed));
  const { seed, params } = setting;
  const { result } = attempt(timed, { seed, params, faults: [], sequences: 'explore' });
  if (result === undefined) return observer.observed;
  const { nodes, verdicts, sessions = [], diagnostics, routeWarnings, explored = [] } = result;
  const run = { nodes, verdicts, sessions, diagnostics, explored, ...(routeWarnings && { routeWarnings }) };
  return { ...observer.observed, run, isCutShort };
}

async function load(): Promise<Scenario> {
  const { scenario: given, lines: counter } = await loadCounted(setting);
  lines = counter;
  const preferring = preferringNew(given, () => setting.known ?? []);
  const loaded = countingRuns(preferring, countRun);
  const followed = withWorld(hasPrograms() ? withSharedBaseline(loaded) : loaded, (world) => {
    observer.follow(world);
    if (world.experiment === undefined && setting.repros === undefined)
      world.sequences ??= setting.sequences && sequencesFor(setting.sequences, world.seed);
  });
  return watched(followed, { hasMilestones: hasPrograms() });
}

/** A neighbour can make up for a fault that has lost its effect, but not for a route that is gone. */
const reviewRoutes = (result: RunResult, repro: Repro): RunResult =>
  undecidedIfStale({ ...result, faults: [] }, repro).status === result.status
    ? result
    : undecidedIfStale(result, repro);

function searchOf(loaded: Scenario, timing?: SearchTiming): Spaces {
  if (search !== undefined && isSameData(search.timing, timing)) return search.spaces;
  const { seed, params, strategy, repros } = setting;
  const profiles = setting.profiles.map((name) => profileNamed(name));
  const searched = timing === undefined ? loaded : withTiming(loaded, timing);
  search = { spaces: spacesOf(searched, { seed, params, strategy, profiles }, repros, reviewRoutes), timing };
  return search.spaces;
}

const publish: PilotProgress = (faults) => pulse.publish(faults);

let watch: DivergenceWatch | undefined;
const divergenceWatch = (): DivergenceWatch =>
  (watch ??= new DivergenceWatch((one) => observer.warn(one), { ...CALLER, hasPrograms: hasPrograms() }));

function runSchedules(loaded: Scenario, { indices, again = false, timing, bail }: Batch): Schedules {
  const began = performance.now();
  let hasFailed = false;
  let sent: Coverage['files'];
  const outcomes = indices.flatMap((index) => {
    if (hasFailed || (!again && schedulesStopped())) return [];
    pulse.beginSchedule();
    const space = searchOf(loaded, timing).spaceAt(index);
    if (index >= space.size) return [];
    const outcome = outcomeAt(space, index);
    hasFailed = bail !== undefined && isPrimaryFailure(outcome, bail.secondary);
    // The lines are cumulative, so an outcome needs them only if they have changed within its batch.
    const files = hasFailed || outcome.coverage.handlers === undefined ? sent : lines?.coverage;
    if (files === undefined || files === sent) return outcome;
    sent = files;
    return { ...outcome, coverage: { ...outcome.coverage, files } };
  });
  return { outcomes, took: performance.now() - began };
}

function outcomeAt(space: SearchSpace, index: number): TriagedOutcome {
  const outcome = divergenceWatch().runSchedule(space, index, {
    progress: publish,
    withhold: () => pulse.publish(undefined),
    needsDigest: setting.needsDigests === true,
    known: setting.known,
    beforeRerun({ faults }) {
      pulse.beat();
      publish(faults);
    },
  });
  return outcome;
}

function lookInto(loaded: Scenario, request: InvestigationRequest): Investigation {
  const { index, stage, minimiseRuns } = request;
  if (stopped() && minimiseRuns > 0) return { begun: false, runs: 0 };
  pulse.beginSchedule();
  const space = searchOf(loaded).spaceAt(index);
  // An investigation that has timed out is repeated without shrinking. Its recording may have been the cause.
  const isRecorded = hasPrograms() && minimiseRuns > 0 && stage !== 'trigger';
  const investigated = investigateFailure(space, request, {
    stop: stopped,
    known: setting.known,
    errorText: textOf,
    progress: (best) => post({ best }),
    publish,
    repeat: isRecorded ? (earlier) => recordAgain(earlier, loaded) : undefined,
    vanished: (trial) => divergenceWatch().warnOfField(space, trial),
  });
  return { begun: true, ...investigated };
}

function record(loaded: Scenario, task: Extract<SearchTask, { kind: 'record' }>): Recording {
  const trial = trialAt(searchOf(loaded).spaceAt(task.index), task, publish);
  const schedule = scheduleJson(trial.faults);
  // A worker keeps the baseline of programs and the plan of a systematic search, so their further runs would vary.
  const countsAll = !hasPrograms() && setting.strategy !== 'systematic';
  const runsWith = (events: number): RunCounts => ({ sample: countsAll ? used : { runs: 1, events } });
  try {
    const recorded = reachingTheHost(() => run(listingState(loaded), { ...optionsOf(trial), record: true }));
    return { schedule, ...recorded, runs: runsWith(recorded.result.engine.events) };
  } catch (error) {
    if (error instanceof ConfigError || !(error instanceof Error)) throw error;
    return { schedule, error: error.message, runs: runsWith(0) };
  }
}
