/**
 * Fault search: runs successive schedules, each with its own seed, without recording traces.
 *
 * Run k depends only on the scenario, seed, profile, strategy, parameters and k. A search can therefore be split across workers
 * and machines in any way, and any run can be repeated. This module reads no clock: a caller with a time limit passes a
 * `stop` function.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions } from '../../base/options.ts';
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { oneOf } from '../../base/one-of.ts';
import { withExtension, type Extension } from '../../base/run-seed.ts';
import { isObjective } from '../../check/core/applicability.ts';
import type { Check } from '../../check/core/check.ts';
import { parseSchedule, schedule } from '../../faults/core/schedule.ts';
import { resolveLimits, usualQuietBefore } from '../../faults/nemesis/limits.ts';
import {
  extensionFor,
  hasOnlySlos,
  hasStormChecks,
  lacksRecoveryTime,
  measuresRecovery,
  type Requirements,
} from '../../run/fault-window.ts';
import { readParams } from '../../run/params.ts';
import { evaluatedPilotRun, type PilotVerdicts } from '../../run/pilot-verdicts.ts';
import { pilotRun, type Pilot } from '../../run/pilot.ts';
import type { Repro } from '../../run/repro.ts';
import type { Scenario } from '../../run/scenario.ts';
import { withSharedBaseline } from '../../run/shared-baseline.ts';
import { withWorld } from '../../run/with-world.ts';
import { extendedNemesis, nemesisOf, type NemesisOf } from '../../run/topology-of.ts';
import { isFailure, ownRun, withEvidence } from './own-run.ts';
import { outcomeFrom, type SearchOutcome } from '../coverage/outcome.ts';
import { failureOutage } from '../coverage/failure-outages.ts';
import { isOpenOutage, withLongFailure, worstOutage } from '../trials/long-failure.ts';
import { countFailures } from '../trials/several-failures.ts';
import { stretched, type Stretched } from './stretched-faults.ts';
import { singleFailures } from './single-failures.ts';
import { surveyPace, type Pace } from '../slow/pace.ts';
import { SEARCH_OPTIONS, type SearchOptions } from './search-options.ts';
import { ScheduleSources, type Piloting, type PilotProgress } from './sources.ts';
import type { StormPlan } from './storm.ts';
import { withoutExtensionEffects } from '../trials/extension-effects.ts';
import { surveyOf, type Survey } from './survey.ts';
import { withoutRecoveryAt, withReview } from '../trials/review.ts';
import { decidedByLongerRun, type Decided } from '../trials/longer-runs.ts';
import { hasPrograms } from '../trials/shrink-budget.ts';
import {
  effectiveStrategy,
  isExtended,
  runSeedOf,
  SEARCH_STRATEGIES,
  turnOf,
  type EffectiveStrategy,
  type Subject,
  type Turn,
} from './strategy.ts';
import { SystematicPlan } from './systematic.ts';
import { uncounted } from '../../run/counting-runs.ts';
import { RunCounter } from '../trials/run-counter.ts';
import { attempt, checkLastingState, failuresOf, type Attempt, type Trial } from '../trials/trial.ts';

export type StormOrigin = NonNullable<NonNullable<Repro['finding']>['storm']>;

/** One in this many schedules takes no shortcut. It is a prime, so that the sample covers all profiles that take turns. */
const SAMPLE_PERIOD = 53;

export interface Evaluating {
  readonly progress?: PilotProgress | undefined;
  /** Called if `progress` receives no faults until the pilot run has ended. */
  readonly withhold?: () => void;
  /** If false, only the outcomes of the sample have a digest, and only the first schedule is tested for a steady state. */
  readonly needsDigest: boolean;
  /** Called if a pilot run and its rerun differ. `isRepeated` says that two plain runs differ too. The outcome is the rerun's. */
  readonly diverged?: (isRepeated: boolean) => void;
  /** Receives a failed run, so that its analysis need not repeat it. */
  readonly keep?: (trial: Trial, failed: Attempt) => void;
  readonly counter?: RunCounter;
}

/** What the steps of running a schedule share. */
interface Evaluation extends Evaluating {
  readonly index: number;
  readonly scenario: Scenario;
  readonly counter: RunCounter;
}

/** Only a plain run looks for the source lines of warnings. */
const comparable = (outcome: SearchOutcome): string =>
  canonicalJson({ ...outcome, coverage: { ...outcome.coverage, actorWarnings: [] } });

const screening = (scenario: Scenario): Scenario => withWorld(scenario, (world) => (world.isScreening = true));

/** An incomplete list of messages would not repeat its run, and reporting each message would cost more than the run. */
const progressOf = ({ hasOpenLists }: Pilot, progress: PilotProgress | undefined): PilotProgress | undefined =>
  hasOpenLists === true ? undefined : progress;

function subjectOf({ topology, hasAsyncNodes }: NemesisOf, requirements: Requirements): Subject {
  if (topology.nodes.some((node) => node.hasSockets === true)) return 'programs';
  if (!hasStormChecks(requirements)) return 'objectives';
  if (hasOnlySlos(requirements)) return 'recovery';
  return hasAsyncNodes === true ? 'async' : 'actors';
}

/** Generates the trials of a search. */
export class SearchSpace {
  /** A check is constant only if it is so in every schedule. Those after the first that has none need not watch its inputs. */
  #lastWatched = Infinity;
  readonly scenario: Scenario;
  readonly options: SearchOptions;
  readonly nemesis: NemesisOf;
  readonly params: Readonly<Record<string, unknown>>;
  /** @internal The names of the SLOs, which a storm does not evaluate. */
  readonly objectives: readonly string[];
  /** The limit of the scenario that applies to this search. */
  readonly #maxSloFailures: number | undefined;
  /** The single failures. Those that outlast a wait come last. */
  readonly #singles: readonly Stretched[];
  /** The parameters of the storms that cover the whole workload. Those leave recovery without a baseline, and need less load. */
  readonly #stormParams: SearchSpace['params'];
  #plan: SystematicPlan | undefined;
  #pace: Pace | undefined;
  readonly #surveyed: (() => Survey) | undefined;
  /** The extension of the runs whose faults may cover the whole workload. */
  private readonly extension: Extension;
  /** The checks for which a run that ends too early is repeated with a longer one. */
  private readonly extensible: readonly Check[];
  private readonly strategy: EffectiveStrategy;
  private readonly subject: Subject;
  private readonly measuresRecovery: boolean;
  private readonly lacksRecoveryTime: boolean;

  /** @throws ConfigError if a parameter is invalid. */
  constructor(scenario: Scenario, options: SearchOptions) {
    if (options.seed === '') throw new ConfigError('seed', options.seed, 'a non-empty string');
    const { strategy = 'alternate', profile } = options;
    oneOf(strategy, SEARCH_STRATEGIES, 'strategy');
    this.strategy = effectiveStrategy(strategy, [profile.name]);
    this.options = options;
    this.params = readParams(scenario.params, options.params);
    this.nemesis = nemesisOf(scenario, this.params);
    const { declared, topology } = this.nemesis;
    const requirements = this.nemesis.requirements();
    const { singleFamilies = profile.unrestricted ? [] : profile.families } = options;
    // A measurement of one kind of timing needs its own faults.
    const isLimited =
      singleFamilies !== false && declared.stressed === undefined && requirements.checks.some(isObjective);
    this.#maxSloFailures = isLimited ? declared.maxSloFailures : undefined;
    const triesSingles =
      singleFamilies !== false && declared.stressed === undefined && declared.maxSloFailures !== undefined;
    const singles = triesSingles ? singleFailures(this.nemesis, singleFamilies).map((one) => schedule([one])) : [];
    this.#singles = [
      ...(isLimited ? singles.map((faults) => ({ faults, by: 0 })) : []),
      ...(hasOnlySlos(requirements) ? [] : singles.flatMap((one) => stretched(one, this.nemesis) ?? [])),
    ];
    const reviewed = hasPrograms(topology)
      ? scenario
      : withReview(scenario, this.params, this.nemesis, this.#maxSloFailures);
    const lowered = hasOnlySlos(requirements) ? undefined : scenario.stormLoad?.(this.params);
    this.scenario = lowered === undefined ? reviewed : withoutRecoveryAt(reviewed, lowered);
    this.#stormParams = { ...this.params, ...lowered };
    const keepsLength = declared.quietAfter !== undefined || this.safetyOnly;
    this.extension = keepsLength ? { by: 0, hasLoad: false } : extensionFor(requirements);
    // The load of programs ends with their declared quiet time, and their checks need it.
    this.extensible = keepsLength && (this.safetyOnly || hasPrograms(topology)) ? [] : requirements.checks;
    this.objectives = requirements.checks.filter(isObjective).map(({ name }) => name);
    this.measuresRecovery = measuresRecovery(requirements);
    this.lacksRecoveryTime = this.extension.by > 0 && lacksRecoveryTime(requirements);
    this.subject = subjectOf(this.nemesis, requirements);
    // Every program reads its clock, and `random` keeps the schedules of its first release.
    let found: Survey | undefined;
    if (!hasPrograms(topology) && strategy !== 'random')
      this.#surveyed = () => (found ??= surveyOf(scenario, screening(scenario), this.params, this.nemesis));
    if (options.strategy === 'storm' && this.subject === 'objectives')
      throw new ConfigError(
        'strategy',
        'storm',
        `another strategy: ${scenario.name} has only SLOs, which a storm does not evaluate`,
      );
  }

  /** True if faults need not heal under this profile, so that only safety is checked. */
  get safetyOnly(): boolean {
    return this.options.profile.unrestricted;
  }

  /** The number of schedules: Infinity, except in a systematic search, where the first use takes a pilot run. */
  get size(): number {
    return this.plan?.size ?? Infinity;
  }

  /** Returns the seed of the run with this index, such as `<seed>/k` for random schedule k. */
  seedAt(index: number): string {
    const seed = runSeedOf(this.options.seed, this.strategy, index, this.subject, this.#singles.length);
    const extension = this.extensionAt(index);
    const added = this.#stretchedAt(index)?.by ?? 0;
    return withExtension(seed, added === 0 ? extension : { by: (extension?.by ?? 0) + added, hasLoad: true });
  }

  /** @internal The number of schedules within which the search tries each single failure. */
  get singlesEnd(): number {
    return this.strategy === 'alternate' ? 2 * this.#singles.length : 0;
  }

  /** Returns the faults of a single failure, or of a random schedule that is stretched to outlast a wait. */
  #stretchedAt(index: number): Stretched | undefined {
    const { source, k } = this.turnAt(index);
    if (source === 'single') return this.#singles[k];
    const { topology, declared } = this.nemesis;
    const mayStretch = topology.waits !== undefined && declared.stressed === undefined && this.strategy === 'alternate';
    if (source !== 'random' || !mayStretch || !['actors', 'async'].includes(this.subject)) return undefined;
    return stretched(this.sourcesAt(index).random(k).complete([]), this.nemesis);
  }

  /**
   * Returns the inputs of the run with this index, other than its faults.
   * @internal
   */
  inputsAt(index: number): Omit<Trial, 'faults'> {
    // The scenario's own run can take the place of the first schedule.
    const isLowered = index > 0 && this.turnAt(index).source === 'storm' && this.coversWorkload(index);
    return { seed: this.seedAt(index), params: isLowered ? this.#stormParams : this.params };
  }

  /**
   * Returns the trial of a schedule whose faults are known.
   * @internal
   */
  trialOf({ index, seed, schedule: json }: Pick<SearchOutcome, 'index' | 'seed' | 'schedule'>): Trial {
    return { ...this.inputsAt(index), seed, faults: parseSchedule(json) };
  }

  /** @internal */
  turnAt(index: number): Turn {
    return turnOf(this.strategy, index, this.subject, this.#singles.length);
  }

  /** @internal */
  extensionAt(index: number): Extension | undefined {
    const needsTime = this.lacksRecoveryTime && this.options.strategy !== 'random';
    return needsTime || this.coversWorkload(index) ? this.extension : undefined;
  }

  /** Returns whether the faults of this schedule may leave out the usual quiet periods. */
  private coversWorkload(index: number): boolean {
    const turn = this.turnAt(index);
    // If the end is fixed, only the start remains to be covered. Storms do that.
    const isWider =
      this.extension.by > 0 || (turn.source === 'storm' && this.nemesis.declared.quietBefore === undefined);
    return isWider && isExtended(this.strategy, turn, this.measuresRecovery);
  }

  /**
   * Returns the plan of the schedule with this index, if it is a storm.
   * @internal
   */
  stormAt(index: number): StormPlan | undefined {
    const { source, k } = this.turnAt(index);
    return source === 'storm' ? this.sourcesAt(index).stormPlan(k) : undefined;
  }

  /** @internal */
  stormOriginAt(index: number): StormOrigin | undefined {
    const { source, k } = this.turnAt(index);
    return source === 'storm' ? { seed: this.options.seed, profile: this.options.profile.name, k } : undefined;
  }

  /**
   * Returns the trial with this index. The result is deterministic. A reactive or systematic schedule can take a pilot
   * run, which passes its faults to `progress` whenever they change.
   * @throws ConfigError if the index is not below `size`.
   */
  trial(index: number, progress?: PilotProgress): Trial {
    return this.generate(index, this.scenario, progress);
  }

  private generate(index: number, scenario: Scenario, progress: PilotProgress | undefined): Trial {
    const run = this.inputsAt(index);
    this.#checkLastingState();
    if (this.plan !== undefined) {
      const faults = this.plan.faultsAt(index, progress);
      if (faults === undefined)
        throw new ConfigError('index', index, `an integer below ${this.size}, the search's size`);
      return { ...run, faults };
    }
    const { pilot, complete } = this.pilotingAt(index);
    const chosen = pilot ? pilotRun(scenario, run, pilot, progressOf(pilot, progress)) : [];
    return { ...run, faults: complete(schedule(chosen)) };
  }

  /** Runs the schedule with this index. `progress` receives the faults of its pilot run, and then the final ones. */
  outcome(index: number, progress?: PilotProgress): SearchOutcome {
    return this.evaluate(index, { progress, needsDigest: true });
  }

  /**
   * Like `outcome`, with more control over the runs.
   * @internal
   */
  evaluate(index: number, evaluating: Evaluating): SearchOutcome {
    this.#checkLastingState();
    const { counter = new RunCounter('decide') } = evaluating;
    const own = this.ownRunAt(index, counter.watch(this.scenario));
    if (own !== undefined && isFailure(own, this.safetyOnly)) {
      evaluating.progress?.(own.trial.faults);
      evaluating.keep?.(own.trial, own.outcome);
      return this.counted(this.outcomeOf(index, own.trial, own.outcome), counter);
    }
    const scenario = counter.watch(this.scenarioFor(index, evaluating));
    const outcome = this.runSchedule({ ...evaluating, index, scenario, counter });
    if (this.subject !== 'programs' && !outcome.coverage.vacuity?.constantChecks.length)
      this.#lastWatched = Math.min(this.#lastWatched, index);
    return this.counted(own ? withEvidence(outcome, this.outcomeOf(index, own.trial, own.outcome)) : outcome, counter);
  }

  /** The first schedule also carries the keys of `intended`, which apply to the gaps of the whole search. */
  private counted(outcome: SearchOutcome, counter: RunCounter): SearchOutcome {
    counter.move('decide', 'schedule', { runs: 1, events: outcome.events });
    const keys = [...this.nemesis.exceptions].flatMap(([key, how]) => (how === 'intended' ? [[key, 1] as const] : []));
    if (outcome.index > 0 || keys.length === 0) return outcome;
    return { ...outcome, coverage: { ...outcome.coverage, intended: Object.fromEntries(keys) } };
  }

  /** @internal */
  protected ownRunAt(index: number, scenario: Scenario): Decided | undefined {
    const own = index === 0 ? ownRun(scenario, this.params, this.nemesis) : undefined;
    return own && decidedByLongerRun(scenario, this.extensible, own);
  }

  /**
   * Returns the scenario's own trial if it takes the place of the schedule with this index.
   * @internal
   */
  ownTrialAt(index: number): Trial | undefined {
    const own = this.ownRunAt(index, uncounted(this.scenario));
    return own !== undefined && isFailure(own, this.safetyOnly) ? own.trial : undefined;
  }

  #checkLastingState(): void {
    const { scenario, params, nemesis } = this;
    if (nemesis.hasAsyncNodes === true) checkLastingState(scenario, { seed: scenario.seed, params });
  }

  private isSampled(index: number): boolean {
    const { source, k } = this.turnAt(index);
    // The first random and reactive schedules are an early sample already.
    return (source === 'storm' ? k + 1 : k) % SAMPLE_PERIOD === 0;
  }

  /** Returns the scenario with the shortcuts that this schedule may take. */
  private scenarioFor(index: number, { needsDigest, keep }: Evaluating): Scenario {
    const runsPrograms = hasPrograms(this.nemesis.topology);
    // The analysis of programs confirms a kept run by its digest.
    const hasDigest = needsDigest || this.isSampled(index) || (runsPrograms && keep !== undefined);
    const skipsReruns = !runsPrograms && !needsDigest && index > 0 && this.scenario.steadyState !== undefined;
    const scenario = withWorld(this.scenario, (world) => {
      if (!hasDigest) world.isScreening = true;
      if (skipsReruns) world.skippedReruns = { wasNeeded: false };
      if (index > this.#lastWatched) world.guards.watchesInputs = false;
    });
    return runsPrograms ? scenario : withSharedBaseline(scenario);
  }

  private runSchedule(evaluation: Evaluation): SearchOutcome {
    const { index, scenario, keep } = evaluation;
    const run = this.firstRun(evaluation);
    if (failuresOf(run.outcome, this.safetyOnly).length > 0) keep?.(run.trial, run.outcome);
    const withinDuration = withoutExtensionEffects(scenario, run.trial, run.outcome);
    const decided = this.decided({ ...run, outcome: withinDuration }, scenario);
    let outcome = {
      ...this.outcomeOf(index, decided.trial, decided.outcome),
      digest: run.outcome.result?.digest ?? '',
    };
    if (this.turnAt(index).source === 'single' && this.#stretchedAt(index)?.by === 0) {
      const long = this.#withLongFailure(decided, scenario);
      const faultless = (): Attempt => attempt(scenario, { ...long.trial, faults: [] });
      const outages = long.trial.faults.map((fault) => failureOutage(fault, long.outcome, faultless));
      outcome = { ...outcome, coverage: { ...outcome.coverage, outages } };
    }
    return this.plan?.complete(outcome) ?? outcome;
  }

  /** Repeats a single failure for longer if its outage has not ended by itself. */
  #withLongFailure(run: Decided, scenario: Scenario): Decided {
    const { trial, outcome } = run;
    const worst = this.safetyOnly ? undefined : worstOutage(outcome);
    if (worst?.outage === undefined || !isOpenOutage(worst)) return run;
    if (countFailures(trial.faults, this.nemesis.topology.nodes) > (this.#maxSloFailures ?? Infinity)) return run;
    const longer = withLongFailure(trial, worst.outage, this.nemesis);
    const later = longer && attempt(scenario, longer);
    // A longer run can exceed a limit of the scenario.
    return longer === undefined || later?.result === undefined ? run : { trial: longer, outcome: later };
  }

  /** Chooses the faults and runs them. A pilot run does both at once if it can. */
  private firstRun(evaluation: Evaluation): Decided {
    const { index, scenario, counter, progress, withhold } = evaluation;
    const inputs = this.inputsAt(index);
    const { pilot, complete } = this.pilotingAt(index);
    if (pilot?.hasOpenLists === true) withhold?.();
    const { faults, result } = counter.during('pilot', (): PilotVerdicts => {
      const piloted = pilot && evaluatedPilotRun(scenario, inputs, pilot, complete, progressOf(pilot, progress));
      return piloted ?? this.generate(index, scenario, progress);
    });
    const trial = { ...inputs, faults };
    progress?.(faults);
    if (result === undefined) return { trial, outcome: attempt(scenario, trial) };
    counter.move('pilot', 'decide');
    const piloted = { trial, outcome: { result } };
    return this.isSampled(index) ? counter.during('sample', () => this.repeated(piloted, evaluation)) : piloted;
  }

  /** Repeats a pilot run as a plain one, and reports any difference. */
  private repeated({ trial, outcome }: Decided, { index, scenario, diverged }: Evaluation): Decided {
    const rerun = attempt(scenario, trial);
    const textOf = (one: Attempt): string => comparable(this.outcomeOf(index, trial, one));
    if (diverged !== undefined && textOf(outcome) !== textOf(rerun))
      diverged(textOf(attempt(scenario, trial)) !== textOf(attempt(scenario, trial)));
    return { trial, outcome: rerun };
  }

  /**
   * Returns the trial of a schedule, with a longer run or a longer fault if only that shows a violation.
   * @internal
   */
  decided(run: Decided, scenario: Scenario): Decided {
    const longer = decidedByLongerRun(scenario, this.extensible, run);
    return failuresOf(longer.outcome, this.safetyOnly).length > 0 ? longer : this.#withLongFailure(longer, scenario);
  }

  /** @internal */
  protected outcomeOf(index: number, trial: Trial, ended: Attempt): SearchOutcome {
    return outcomeFrom(index, trial, ended, this.safetyOnly, this);
  }

  private sourcesAt(index: number): ScheduleSources {
    const { seed, profile, freeze = true } = this.options;
    // An earlier fault leaves recovery without a baseline, which pays only if the run has other checks to decide.
    const startsEarly = this.subject !== 'recovery' && this.coversWorkload(index);
    const from = startsEarly ? 0 : usualQuietBefore(this.nemesis.topology.end);
    const nemesis = extendedNemesis(this.nemesis, this.extensionAt(index), from);
    return new ScheduleSources(nemesis, {
      seed,
      profile,
      freeze,
      recovery: this.scenario.recovery,
      // The messages of programs are only bytes, and their drills aim at calls.
      pace: hasPrograms(this.nemesis.topology) ? undefined : () => this.pace(),
      clockUse: this.#surveyed,
      usesWeb: () => this.nemesis.hasAsyncNodes === true && this.#surveyed?.().usesWeb === true,
      skewsClocks: this.options.skewsClocks,
    });
  }

  /** @internal */
  protected pace(): Pace {
    const { scenario, params } = this;
    return (this.#pace ??= surveyPace(screening(scenario), { seed: scenario.seed, params }));
  }

  /** @internal */
  protected pilotingAt(index: number): Piloting {
    const { source, k } = this.turnAt(index);
    const faults = this.#stretchedAt(index)?.faults;
    if (source === 'single' || faults !== undefined) return { complete: () => faults ?? [] };
    return this.sourcesAt(index)[source](k);
  }

  private get plan(): SystematicPlan | undefined {
    const { scenario, params, options } = this;
    if (options.strategy !== 'systematic' || this.#plan !== undefined) return this.#plan;
    this.#checkLastingState();
    const extended = extendedNemesis(this.nemesis, this.extensionAt(0));
    // Only the end moves. The plan prefers calls after the usual quiet start, but also fails those that occur only in it.
    const { begin, maxDuration } = resolveLimits(this.nemesis.limits, this.nemesis.topology, this.safetyOnly);
    const limits = { ...extended.limits, quietBefore: begin, maxDuration };
    const nemesis = { ...extended, limits };
    return (this.#plan = new SystematicPlan({ scenario, nemesis }, options.profile, { seed: this.seedAt(0), params }));
  }
}

/**
 * Runs fault schedules and yields the outcome of each. It calls `stop` before each run.
 * @throws ConfigError if an option is invalid.
 */
export function* searchSchedules(
  scenario: Scenario,
  options: SearchOptions,
  stop: () => boolean = () => false,
): Generator<SearchOutcome, void, void> {
  checkOptions(options, SEARCH_OPTIONS, 'searchSchedules');
  const { from = 0, count = Infinity, step = 1 } = options;
  wholeNumber(from, 'from', { min: 0 });
  wholeNumber(step, 'step');
  const space = new SearchSpace(scenario, options);
  for (let done = 0; done < count && !stop() && from + done * step < space.size; done++)
    yield space.outcome(from + done * step);
}
