/** Shrinks and explains one violation of one schedule, to produce the finding that a search reports. */
import { isCheckNamed } from '../../check/core/check-id.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { isSameData } from '../../base/values/same-data.ts';
import { conditionsOf } from '../../base/run-seed.ts';
import { scheduleJson, withoutFault } from '../../faults/core/schedule.ts';
import { NEVER_HANGS } from '../../run/aborted-run.ts';
import type { RunResult } from '../../run/result.ts';
import { withSharedBaseline } from '../../run/shared-baseline.ts';
import { describe, remainingOf } from './describe.ts';
import { identify, otherTriggers } from '../known/identify.ts';
import { identityKey, type FindingIdentity } from '../known/known-finding.ts';
import { Triage } from '../known/triage.ts';
import { evenlySpacedInstants, inevitability } from './inevitability.ts';
import { timingNeeds } from '../shrinking/least-timing.ts';
import { shrink, type Minimised } from '../shrinking/minimise.ts';
import { isSafetyFailure, type NecessityOptions, type NecessityRow } from '../shrinking/necessity.ts';
import { answerOf } from '../trials/oracle.ts';
import { findFaultless } from '../shrinking/other-seeds.ts';
import { RegressionTests } from '../shrinking/regression.ts';
import { reshapeFaults } from '../shrinking/reshape-faults.ts';
import { searchAgain } from '../shrinking/second-search.ts';
import { removeUnnecessaryFaults } from '../shrinking/unnecessary-faults.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import type { SearchSpace } from '../strategies/search.ts';
import type { StormPlan } from '../strategies/storm.ts';
import {
  defaultBudget,
  FULL_BUDGET,
  hasPrograms,
  onlyRemovesFaults,
  runLimitsOf,
  TRIGGER_BUDGET,
  type RunLimits,
} from '../trials/shrink-budget.ts';
import { describeSloFailure, hasSlo, recoveryOf, withoutBystanders } from './slo-finding.ts';
import type { Finding } from './summary.ts';
import { Timing } from '../shrinking/timing.ts';
import type { RunCounts } from '../trials/run-counter.ts';
import { TrialRuns, type RecentRuns, type Repeat } from '../trials/trial-runs.ts';
import type { ErrorText, Trial } from '../trials/trial.ts';
import { NOT_RECOVERED, violationKind } from '../trials/violation-kind.ts';

/** The options of `investigate`. */
export interface InvestigateOptions {
  /**
   * The maximum number of runs for shrinking. 0 disables shrinking.
   * @defaultValue `300`, or as few as `30` for expensive programs, whose fault times and load only a larger budget shrinks.
   */
  readonly minimiseRuns?: number | undefined;
  /**
   * The number of reseeded runs at each of 9 instants, to estimate when the failure became inevitable. 0 skips this
   * analysis.
   * @defaultValue `0`
   */
  readonly futures?: number | undefined;
  /**
   * Called before each run. Return true to stop early.
   * @defaultValue Never stops early.
   */
  readonly stop?: (() => boolean) | undefined;
  /**
   * Formats an error that ends a run, for the finding's message.
   * @defaultValue The error's message.
   */
  readonly errorText?: ErrorText | undefined;
  /**
   * Receives the finding as soon as a run has shown it, and again whenever shrinking improves it. Each has a repro,
   * but no necessity table, and its `minimising.ended` is `stopped`.
   * @defaultValue Only the final finding is returned.
   */
  readonly progress?: ((best: Finding) => void) | undefined;
}

/** The options that only a search passes. */
export interface AnalysisOptions extends InvestigateOptions {
  /** Whether only to find out which faults trigger the failure. The finding then has no necessity table or regression test. */
  readonly isTriggerOnly?: boolean | undefined;
  /** The scenario's known findings. The investigation starts from the rerun that they do not explain. */
  readonly known?: readonly FindingIdentity[] | undefined;
}

const INVESTIGATE_OPTIONS: OptionFields<InvestigateOptions> = {
  minimiseRuns: true,
  futures: true,
  stop: true,
  errorText: true,
  progress: true,
};

/** The result of `investigate`. */
export interface Investigated {
  /** The finding. Absent if the violation could not be reproduced. */
  readonly finding?: Finding;
  /** The number of simulations. */
  readonly runs: number;
  /** @internal */
  readonly runsByPurpose?: RunCounts;
}

const INSTANTS = 9;
/** The share of the budget for runs without faults. They count towards the limit of the second search. */
const FAULTLESS_SHARE = 1 / 3;
/** The number of those runs that precede shrinking. */
const FIRST_FAULTLESS = 8;
const OUT_OF_RUNS = 'the analysis used up its budget of runs';
const ONLY_TRIGGER = 'another finding is the example of its group';
const NEEDS_REQUESTS = "its faults need the repro's requests, which pasted faults cannot set";

/** The runs of the schedule that was investigated last. Its other violations need many of the same ones. */
const lastRuns = new WeakMap<SearchSpace, { readonly seed: string; readonly recent: RecentRuns }>();

/**
 * Returns a runner for one analysis of the schedule that has this seed. Runs of programs are expensive, so their
 * analyses share results. `repeat` does the run that confirms a finding, so that the caller can record it for a report.
 */
export function runnerFor(space: SearchSpace, seed: string, repeat?: Repeat): TrialRuns {
  if (!hasPrograms(space.nemesis.topology)) return new TrialRuns(withSharedBaseline(space.scenario)).withoutReruns();
  const last = lastRuns.get(space);
  const recent: RecentRuns = last?.seed === seed ? last.recent : new Map();
  lastRuns.set(space, { seed, recent });
  return new TrialRuns(space.scenario, recent, repeat);
}

/**
 * Shrinks a failing schedule while it still violates `property`, and determines which faults are necessary. The result
 * does not depend on other checks that the run violates, or on earlier findings.
 */
export function investigate(
  space: SearchSpace,
  outcome: SearchOutcome,
  property: string,
  options: InvestigateOptions = {},
): Investigated {
  checkOptions(options, INVESTIGATE_OPTIONS, 'investigate');
  const runs = runnerFor(space, outcome.seed);
  const finding = findNew({ space, runs, property, options }, outcome);
  return { ...(finding && { finding }), runs: runs.count };
}

interface Inquiry {
  readonly space: SearchSpace;
  readonly runs: TrialRuns;
  readonly property: string;
  readonly options: AnalysisOptions;
}

/** Analyses the violation in a form that no known finding explains. */
export function findNew(inquiry: Inquiry, outcome: SearchOutcome): Finding | undefined {
  const { space, runs, property, options } = inquiry;
  const { known = [], stop, isTriggerOnly } = options;
  const storm = isTriggerOnly ? undefined : space.stormAt(outcome.index);
  const { hasAsyncNodes, topology } = space.nemesis;
  // A trigger must keep its seed, because its example is shrunk from the same schedule.
  const triesFaultless = hasAsyncNodes === true && !hasPrograms(topology) && !isTriggerOnly;
  if (known.length === 0) return analyse(inquiry, outcome, { storm, triesFaultless });
  const drawn = space.trialOf(outcome);
  const { open } = runs.counter.during('identify', () => new Triage(space, runs, known, stop).visit(drawn));
  const { trial, way = '' } = open.get(property) ?? {};
  if (trial === undefined) return undefined;
  const rerun = { ...outcome, schedule: scheduleJson(trial.faults), violated: [property], ways: [way] };
  const hasSlipped = (one: Finding | undefined): boolean =>
    one?.identities?.some((own) => known.some((entry) => identityKey(entry) === identityKey(own))) === true;
  let finding = analyse(inquiry, rerun, { storm, triesFaultless });
  if (options.minimiseRuns === 0) return finding;
  // Other runs than the schedule's own can find the known failure instead.
  if ((storm !== undefined || triesFaultless) && hasSlipped(finding)) finding = analyse(inquiry, rerun);
  // Shrinking has turned the failure into a known one, for example by changing the load.
  return hasSlipped(finding) ? analyse({ ...inquiry, options: { ...options, minimiseRuns: 0 } }, rerun) : finding;
}

/** The ways to look for a simpler failure of the same kind, from which shrinking then starts. */
interface Alternatives {
  readonly storm?: StormPlan | undefined;
  readonly triesFaultless?: boolean;
}

function budgetOf({ space, options }: Inquiry, failing: RunResult | undefined): number {
  const { minimiseRuns = defaultBudget(space.nemesis.topology, failing), isTriggerOnly } = options;
  return isTriggerOnly ? Math.min(minimiseRuns, TRIGGER_BUDGET) : minimiseRuns;
}

/** Returns the trial of a storm with the load that the user has stated, if it fails in the same way with that. */
function atFullLoad({ space, runs, property, options }: Inquiry, trial: Trial): Trial {
  // The example of a trigger starts from the parameters of its schedule again.
  if (isSameData(trial.params, space.params) || options.isTriggerOnly === true) return trial;
  const { result } = runs.of(trial);
  const full = { ...trial, params: space.params };
  const way = result && violationKind(result, property);
  return answerOf(runs.of(full), property, space.safetyOnly, way) === 'same' ? full : trial;
}

function analyse(
  inquiry: Inquiry,
  outcome: SearchOutcome,
  { storm, triesFaultless }: Alternatives = {},
): Finding | undefined {
  const { space, runs, property, options } = inquiry;
  if (property === NEVER_HANGS) return describeHang(inquiry, outcome);
  const { safetyOnly, nemesis } = space;
  let drawn = atFullLoad(inquiry, space.trialOf(outcome));
  const { result: failing } = runs.of(drawn);
  const { isTriggerOnly = false, stop = () => false, errorText = ({ message }) => message, progress } = options;
  const budget = budgetOf(inquiry, failing);
  const isQuick = budget > 0 && onlyRemovesFaults(nemesis.topology, budget);
  const limits = { budget, ...(isQuick && { onlyRemoves: true as const }), ...(isTriggerOnly && { isTriggerOnly }) };
  const operations = failing?.operations.length ?? 0;
  const used = runs.count;
  let most = runLimitsOf(budget, used);
  const findingOf = (minimised: Minimised, table: readonly NecessityRow[] = []): Finding =>
    describe(space, outcome, property, { drawn, minimised, table, errorText, limits, operations });
  const report = (best: Minimised): void => progress?.(findingOf(best));
  runs.counter.purpose = isTriggerOnly ? 'trigger' : 'shrink';
  runs.limit = most.secondSearch;
  const keep = (trial: Trial): void => {
    drawn = trial;
    report({ trial, ...runs.of(trial), runs: runs.count, steps: {}, ended: 'stopped' });
  };
  const isShown = (): boolean => budget > 0 && answerOf(runs.of(drawn), property, safetyOnly) === 'same';
  // The runs without faults take long, and the first announcement does not depend on them.
  if (triesFaultless && progress !== undefined && isShown()) keep(drawn);
  const seeds = triesFaultless ? Math.floor(budget * FAULTLESS_SHARE) : 0;
  const withoutFaults = (budget: number): Trial | undefined =>
    budget > 0 ? findFaultless(space, runs, drawn, { property, stop, budget }) : undefined;
  const faultless = withoutFaults(Math.min(seeds, FIRST_FAULTLESS));
  if (faultless !== undefined) drawn = faultless;
  else if (storm !== undefined && isShown()) {
    const second = { property, safetyOnly, stop, budget, keepsSeed: hasPrograms(nemesis.topology), progress: keep };
    drawn = searchAgain(runs, storm, drawn, second);
    // Reshaping needs hundreds of runs. They come on top, so that the later phases keep theirs.
    const before = runs.count;
    runs.limit = Infinity;
    if (budget >= FULL_BUDGET) drawn = reshapeFaults(runs, storm, drawn, second);
    most = runLimitsOf(budget, used + runs.count - before);
  }
  runs.limit = most.shrinking;
  const staysDown = outcome.ways[outcome.violated.indexOf(property)] === NOT_RECOVERED;
  const start = staysDown && !stop() ? withoutBystanders(drawn, property, runs) : drawn;
  const shrunkFrom = (trial: Trial): Minimised | undefined =>
    shrink(runs, trial, { property, safetyOnly, stop, ...limits, progress: report });
  let found = budget === 0 ? unshrunk(runs, start, { property, safetyOnly, stop }) : shrunkFrom(start);
  // Shrinking has tried many timings. If the failure still needs several faults, they do more than shift the timing.
  const late = found?.trial.faults.length === 1 && seeds > FIRST_FAULTLESS ? withoutFaults(seeds) : undefined;
  if (late !== undefined) found = shrunkFrom((drawn = late)) ?? found;
  if (found === undefined) return undefined;
  if (budget === 0) report({ ...found, ended: 'stopped' });
  runs.counter.purpose = 'explain';
  const isOver = (): boolean => budget === 0 || stop() || runs.count >= most.explaining;
  const evaluation = { property, safetyOnly, way: found.result && violationKind(found.result, property) };
  const testing = { ...evaluation, ignoresHealing: isQuick && isSafetyFailure(found.result, property) };
  const { minimised, table } = removeUnnecessaryFaults(runs, found, testing, () => isTriggerOnly || isOver());
  return addExplanations(
    inquiry,
    { drawn, minimised, table, evaluation, budget, isQuick, most },
    findingOf(minimised, table),
  );
}

/** Adds what further runs show about an example: its impact, its regression test, its identity and its timing. */
function addExplanations(inquiry: Inquiry, shrunk: Shrunk, described: Finding): Finding {
  const { runs, options } = inquiry;
  const { isTriggerOnly = false, stop = () => false } = options;
  const { minimised, evaluation, budget, isQuick, most } = shrunk;
  const isOver = (): boolean => budget === 0 || stop() || runs.count >= most.explaining;
  const finding: Finding = {
    ...described,
    ...(runs.within(most.explaining, () => serviceImpact(inquiry, shrunk, !isOver())) ??
      serviceImpact(inquiry, shrunk, false)),
    ...(isTriggerOnly ? { noRegression: ONLY_TRIGGER } : regressionFields(inquiry, shrunk, described)),
  };
  const identities = runs.counter.during('identify', () => identitiesOf(inquiry, finding, shrunk));
  const needs =
    isTriggerOnly || isQuick || budget === 0 || stop() ? [] : timingNeeds(runs, minimised.trial, evaluation);
  return { ...finding, ...(needs.length > 0 && { timing: needs }), ...identities, ...futureOf(inquiry, minimised) };
}

/** Each run that hangs waits for a timeout. So, as on the command line, hangs are not shrunk and form one finding. */
function describeHang({ space, runs, property, options }: Inquiry, outcome: SearchOutcome): Finding | undefined {
  const { errorText = ({ message }) => message, stop = () => false } = options;
  const drawn = space.trialOf(outcome);
  const minimised = unshrunk(runs, drawn, { property, safetyOnly: space.safetyOnly, stop });
  if (minimised === undefined) return undefined;
  const evidence = { drawn, minimised, table: [], errorText, limits: { budget: 0 }, operations: 0 };
  return {
    ...describe(space, outcome, property, evidence),
    signature: property,
    causes: [],
    identities: [{ check: property }],
    noRegression: 'a run that does not end is not shrunk',
  };
}

/** A failure after shrinking, and the settings with which it was shrunk. */
interface Shrunk {
  readonly drawn: Trial;
  readonly minimised: Minimised;
  readonly table: readonly NecessityRow[];
  readonly evaluation: NecessityOptions;
  readonly budget: number;
  readonly isQuick: boolean;
  readonly most: RunLimits;
}

/** Returns the regression test, and the necessity table and the repro with the timing of their faults. */
function regressionFields(inquiry: Inquiry, shrunk: Shrunk, { repro }: Finding): Partial<Finding> {
  const { runs, property, options } = inquiry;
  const { drawn, minimised, table, evaluation, budget, isQuick, most } = shrunk;
  if (budget === 0) return { noRegression: 'shrinking is turned off' };
  const { stop = () => false } = options;
  const { trial, result } = minimised;
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, property));
  // Pasted faults would meet generated requests instead of these, so stating them by steps is not worth its runs.
  const hasOwnRequests = (result?.sequences ?? result?.exercise) !== undefined;
  // An SLO failure has been shrunk to its threshold, where any change can remove it.
  const isTimed = !stop() && verdict?.kind !== 'slo' && !(isQuick && hasOwnRequests);
  const afford = <T>(work: () => T): T | undefined => runs.within(most.explaining, work);
  const timing = isTimed ? afford(() => new Timing(runs.scenario, trial, evaluation, runs)) : undefined;
  const { params } = inquiry.space;
  const fullLoad = isSameData(drawn.params, params) ? undefined : params;
  const failure = { drawn, shrunk: trial, fullLoad, timing, isQuick, budget };
  const regression = hasOwnRequests
    ? NEEDS_REQUESTS
    : (afford(() => new RegressionTests(runs, evaluation).find(failure, stop)) ?? OUT_OF_RUNS);
  const timed = timing?.explained(table) ?? table;
  const steps = [...scheduleJson(timing?.steps ?? [])];
  return {
    ...(repro?.finding && steps.length > 0 && { repro: { ...repro, finding: { ...repro.finding, steps } } }),
    necessity: afford(() => withKnown(timed, inquiry, trial)) ?? timed,
    ...(typeof regression === 'string' ? { noRegression: regression } : { regression }),
  };
}

/** The user has asked for these runs by their number, so no budget limits them. */
function futureOf({ space, runs, property, options }: Inquiry, { trial, result }: Minimised): Partial<Finding> {
  const { futures: samples = 0, isTriggerOnly, stop } = options;
  if (samples === 0 || isTriggerOnly) return {};
  const at = result?.verdicts.find((one) => isCheckNamed(one, property))?.witness?.at;
  const instants = evenlySpacedInstants(at === undefined || at <= 0 ? space.nemesis.topology.end : at, INSTANTS);
  const redrawn = { property, safetyOnly: space.safetyOnly, instants, samples, ...(stop && { stop }) };
  return { inevitability: inevitability(runs.scenario, trial, redrawn) };
}

/** Returns the entries that accept a finding and, as far as the runs suffice, the storm in which it was found. */
function identitiesOf(
  { space, runs, options: { known = [], isTriggerOnly, stop = () => false } }: Inquiry,
  finding: Finding,
  { minimised, budget, most }: Shrunk,
): Pick<Finding, 'identities'> {
  const { seed, drawn } = finding;
  // An entry with a fault that the failure does not need would match nothing.
  if (isTriggerOnly && minimised.ended !== 'done' && minimised.trial.faults.length > 1) return {};
  const options = { ...finding, safetyOnly: space.safetyOnly, stop };
  const identity = runs.within(most.identifying, () => identify(runs, minimised, options));
  if (identity === undefined) return {};
  const identities = [identity];
  const storm = space.trialOf({ ...finding, schedule: drawn });
  if (conditionsOf(seed).isStorm && budget > 0 && !isTriggerOnly)
    runs.within(most.explaining, () => {
      for (const other of otherTriggers(space, runs, storm, [...known, identity], options)) identities.push(other);
    });
  return { identities };
}

/** Notes for each run that has failed in a different way whether that failure is accepted. */
function withKnown(
  table: readonly NecessityRow[],
  { space, runs, options: { known = [], stop } }: Inquiry,
  trial: Trial,
): readonly NecessityRow[] {
  return table.map((row) => {
    if (row.without !== 'other failure' || known.length === 0 || stop?.() === true) return row;
    const rest = { ...trial, faults: withoutFault(trial.faults, row.id) };
    const { open, occurred } = new Triage(space, runs, known, stop).visit(rest);
    return open.size + occurred.size === 0 ? row : { ...row, isKnown: open.size === 0 };
  });
}

/** Verifies a failure. It keeps all faults, unless the same failure occurs without any. */
function unshrunk(
  runs: TrialRuns,
  drawn: Trial,
  { property, safetyOnly, stop }: { readonly property: string; readonly safetyOnly: boolean; stop(): boolean },
): Minimised | undefined {
  const first = runs.of(drawn);
  if (answerOf(first, property, safetyOnly) !== 'same') return undefined;
  const way = first.result && violationKind(first.result, property);
  const faultless = { ...drawn, faults: [] };
  const needsNone = !stop() && answerOf(runs.of(faultless), property, safetyOnly, way) === 'same';
  const trial = needsNone ? faultless : drawn;
  const shown = runs.of(trial);
  return runs.repeats(trial, shown) ? { trial, ...shown, runs: runs.count, steps: {}, ended: 'budget' } : undefined;
}

/** Returns the fields that findings have in a scenario with SLOs. `isThorough` says that there is time for further runs. */
function serviceImpact({ space, runs, property }: Inquiry, shrunk: Shrunk, isThorough: boolean): Partial<Finding> {
  const { trial, result } = shrunk.minimised;
  if (result === undefined) return {};
  const verdict = result.verdicts.find((one) => isCheckNamed(one, property));
  if (verdict?.kind === 'slo') {
    const drawn = remainingOf(shrunk.drawn, shrunk.minimised);
    return describeSloFailure({ trial, result, verdict, drawn, nemesis: space.nemesis }, runs, isThorough);
  }
  if (!isThorough || !hasSlo(result) || trial.faults.length === 0) return {};
  // Shrinking has reduced the load and perhaps the nodes, which recovery depends on.
  const whole = { seed: trial.seed, params: space.params, faults: trial.faults };
  const loaded = runs.of(whole).result;
  return loaded === undefined ? {} : { recovery: recoveryOf(whole, loaded, runs) };
}
