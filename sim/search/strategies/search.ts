/**
 * Fault search: runs successive schedules, each with its own seed, without recording traces.
 *
 * Run k depends only on the scenario, seed, profile, strategy, parameters and k. A search can therefore be split across workers
 * and machines in any way, and any run can be repeated. This module reads no clock: a caller with a time limit passes a
 * `stop` function.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { CheckError, ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/json.ts';
import { oneOf } from '../../base/one-of.ts';
import { withExtension, type Extension } from '../../base/run-seed.ts';
import type { Micros } from '../../base/time.ts';
import { isObjective } from '../../check/core/applicability.ts';
import type { Check } from '../../check/core/check.ts';
import { parseSchedule, schedule, scheduleJson } from '../../faults/core/schedule.ts';
import { resolveLimits, usualQuietBefore } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import {
  extensionFor,
  hasOnlySlos,
  hasStormChecks,
  lacksRecoveryTime,
  measuresRecovery,
  type Requirements,
} from '../../run/fault-window.ts';
import { readParams } from '../../run/params.ts';
import { evaluatedPilotRun } from '../../run/pilot-verdicts.ts';
import { pilotRun, type Pilot } from '../../run/pilot.ts';
import type { Repro } from '../../run/repro.ts';
import type { Scenario } from '../../run/scenario.ts';
import { extendedNemesis, nemesisOf, type NemesisOf } from '../../run/topology-of.ts';
import type { World } from '../../world/world.ts';
import { coverageOf, NO_COVERAGE, type Coverage } from '../coverage/coverage.ts';
import { InputWatch } from '../coverage/input-watch.ts';
import { withOwnFaults } from '../coverage/own-faults.ts';
import { verdictCoverage, type Searched } from '../coverage/verdict-coverage.ts';
import { workWarningsOf } from '../coverage/work-warnings.ts';
import { surveyBroadcasts, type FanOuts } from './broadcasts.ts';
import { ScheduleSources, type Piloting, type PilotProgress } from './sources.ts';
import type { StormPlan } from './storm.ts';
import { withoutExtensionEffects } from '../trials/extension-effects.ts';
import { excusingCutOffs } from '../trials/cut-off-minority.ts';
import { decidedByLongerRun, type Decided } from '../trials/longer-runs.ts';
import { hasPrograms } from '../trials/shrink-budget.ts';
import {
  isExtended,
  runSeedOf,
  SEARCH_STRATEGIES,
  turnOf,
  type SearchStrategy,
  type Subject,
  type Turn,
} from './strategy.ts';
import { SystematicPlan } from './systematic.ts';
import {
  attempt,
  checkLastingState,
  failuresOf,
  undecidedIn,
  unevaluatedIn,
  type Attempt,
  type Trial,
} from '../trials/trial.ts';
import { reasonsOf } from '../coverage/undecided-reasons.ts';
import { violationKind } from '../trials/violation-kind.ts';

/** The options of a fault search. */
export interface SearchOptions {
  /** The seed from which every schedule and every run's seed derive. */
  readonly seed: string;
  /** The fault profile from which schedules are generated. */
  readonly profile: NemesisProfile;
  /**
   * How schedules are generated: `random` without looking at the run, `reactive` just after rare steps of the run,
   * `storm` for the whole run, or each in turn, with fault-free schedules and drills for programs. With `random`, a seed gives the schedules of versions
   * before 0.3.0. `systematic` fails each distinct call once in each way that the profile's families allow, and then ends.
   * @defaultValue `'alternate'`
   */
  readonly strategy?: SearchStrategy;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * The index of the first schedule.
   * @defaultValue `0`
   */
  readonly from?: number;
  /**
   * The number of schedules.
   * @defaultValue No limit: the search runs until it is stopped.
   */
  readonly count?: number;
  /**
   * The step between indices. Shard i of n starts at i and steps by n.
   * @defaultValue `1`
   */
  readonly step?: number;
  /**
   * Whether half of the schedules leave some faults permanent outside a quorum core. If false, every fault of a healing
   * profile heals.
   * @defaultValue `true`
   */
  readonly freeze?: boolean;
}

export const SEARCH_OPTIONS: OptionFields<SearchOptions> = {
  seed: 'a string that seeds all randomness',
  profile: 'a profile, such as profileNamed("crashes")',
  strategy: true,
  params: true,
  from: true,
  count: true,
  step: true,
  freeze: true,
};

/** The outcome of one schedule, as plain data. */
export interface SearchOutcome {
  readonly index: number;
  readonly seed: string;
  /** The fault schedule, in the format that `parseSchedule` reads. */
  readonly schedule: readonly Readonly<Record<string, unknown>>[];
  /**
   * `unjudged` means that a check had nothing to evaluate and all others held. `broke` means that the run ended with an
   * error.
   */
  readonly status: 'held' | 'violated' | 'undecided' | 'unjudged' | 'broke';
  /** The names of the violated checks, among those that the search evaluates. */
  readonly violated: readonly string[];
  /** The kind of violation for each of them, or '' if the check has no distinct kinds. */
  readonly ways: readonly string[];
  /** The names of the checks that were inconclusive. `unjudged` lists those that had nothing to evaluate. */
  readonly undecided: readonly string[];
  readonly unjudged: readonly string[];
  /** The message of the error that ended the run. */
  readonly error?: string;
  readonly virtualTime: Micros;
  readonly events: number;
  /** The ids of the faults that had no effect. */
  readonly ineffective: readonly string[];
  /** The run's digest, or '' if it ended with an error. */
  readonly digest: string;
  readonly operations: { readonly begun: number; readonly ok: number };
  readonly coverage: Coverage;
}

export type StormOrigin = NonNullable<NonNullable<Repro['finding']>['storm']>;

/** One in this many schedules takes no shortcut. It is a prime, so that the sample covers all profiles that take turns. */
const SAMPLE_PERIOD = 53;

interface Evaluating {
  readonly progress?: PilotProgress | undefined;
  /** Called if `progress` receives no faults until the pilot run has ended. */
  readonly withhold?: () => void;
  /** If false, only the outcomes of the sample have a digest. */
  readonly needsDigest: boolean;
  /** Called if a pilot run and its rerun differ. `isRepeated` says that two plain runs differ too. The outcome is the rerun's. */
  readonly diverged?: (isRepeated: boolean) => void;
  /** Reruns a failed pilot run with a digest, so that the caller can keep the result for its investigation. */
  readonly confirm?: (trial: Trial) => Attempt;
  /** Receives a failed run of programs. It is too expensive to repeat here, and its investigation confirms it. */
  readonly keep?: (trial: Trial, failed: Attempt) => void;
}

/** Only a plain run looks for the source lines of warnings. */
const comparable = (outcome: SearchOutcome): string =>
  canonicalJson({ ...outcome, coverage: { ...outcome.coverage, actorWarnings: [] } });

const screening = (scenario: Scenario): Scenario => ({
  ...scenario,
  build(context) {
    (context.world as World).isScreening = true;
    return scenario.build(context);
  },
});

/** An incomplete list of messages would not repeat its run, and reporting each message would cost more than the run. */
const progressOf = ({ hasOpenLists }: Pilot, progress: PilotProgress | undefined): PilotProgress | undefined =>
  hasOpenLists === true ? undefined : progress;

function subjectOf({ topology }: NemesisOf, requirements: Requirements): Subject {
  if (topology.nodes.some((node) => node.hasSockets === true)) return 'programs';
  if (!hasStormChecks(requirements)) return 'objectives';
  return hasOnlySlos(requirements) ? 'recovery' : 'actors';
}

/** Generates the trials of a search. */
export class SearchSpace {
  readonly #inputWatch = new InputWatch();
  readonly scenario: Scenario;
  readonly options: SearchOptions;
  readonly nemesis: NemesisOf;
  readonly params: Readonly<Record<string, unknown>>;
  /** @internal The names of the SLOs, which a storm does not evaluate. */
  readonly objectives: readonly string[];
  #plan: SystematicPlan | undefined;
  #fanOuts: FanOuts | undefined;
  /** The extension of the runs whose faults may cover the whole workload. */
  private readonly extension: Extension;
  /** The checks for which a run that ends too early is repeated with a longer one. */
  private readonly extensible: readonly Check[];
  private readonly subject: Subject;
  private readonly measuresRecovery: boolean;
  private readonly lacksRecoveryTime: boolean;

  /** @throws ConfigError if a parameter is invalid. */
  constructor(scenario: Scenario, options: SearchOptions) {
    if (options.seed === '') throw new ConfigError('seed', options.seed, 'a non-empty string');
    oneOf(options.strategy ?? 'alternate', SEARCH_STRATEGIES, 'strategy');
    this.options = options;
    this.params = readParams(scenario.params, options.params);
    this.nemesis = nemesisOf(scenario, this.params);
    const { declared, topology } = this.nemesis;
    this.scenario = hasPrograms(topology) ? scenario : excusingCutOffs(scenario, topology.nodes);
    const requirements = this.nemesis.requirements();
    const keepsLength = declared.quietAfter !== undefined || this.safetyOnly;
    this.extension = keepsLength ? { by: 0, hasLoad: false } : extensionFor(requirements);
    // The load of programs ends with their declared quiet time, and their checks need it.
    this.extensible = keepsLength && (this.safetyOnly || hasPrograms(topology)) ? [] : requirements.checks;
    this.objectives = requirements.checks.filter(isObjective).map(({ name }) => name);
    this.measuresRecovery = measuresRecovery(requirements);
    this.lacksRecoveryTime = this.extension.by > 0 && lacksRecoveryTime(requirements);
    this.subject = subjectOf(this.nemesis, requirements);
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
    const { seed, strategy = 'alternate' } = this.options;
    return withExtension(runSeedOf(seed, strategy, index, this.subject), this.extensionAt(index));
  }

  /**
   * Returns the inputs of the run with this index, other than its faults.
   * @internal
   */
  inputsAt(index: number): Omit<Trial, 'faults'> {
    return { seed: this.seedAt(index), params: this.params };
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
    return turnOf(this.options.strategy ?? 'alternate', index, this.subject);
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
    return isWider && isExtended(this.options.strategy ?? 'alternate', turn, this.measuresRecovery);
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
    const run = this.inputsAt(index);
    this.#checkLastingState();
    if (this.plan !== undefined) {
      const faults = this.plan.faultsAt(index, progress);
      if (faults === undefined)
        throw new ConfigError('index', index, `an integer below ${this.size}, the search's size`);
      return { ...run, faults };
    }
    const { pilot, complete } = this.pilotingAt(index);
    const chosen = pilot ? pilotRun(this.scenario, run, pilot, progressOf(pilot, progress)) : [];
    return { ...run, faults: complete(schedule(chosen)) };
  }

  /** Runs the schedule with this index. `progress` receives the faults of its pilot run, and then the final ones. */
  outcome(index: number, progress?: PilotProgress): SearchOutcome {
    return this.evaluate(index, { progress, needsDigest: true });
  }

  /**
   * Like `outcome`. The verdicts of a reactive schedule come from its pilot run, unless it fails or is in the sample.
   * @internal
   */
  evaluate(index: number, evaluating: Evaluating): SearchOutcome {
    this.#checkLastingState();
    const outcome = this.runSchedule(index, evaluating);
    if (this.subject !== 'programs') this.#inputWatch.note(index, outcome.coverage);
    return withOwnFaults(outcome, screening(this.scenario), this.params);
  }

  #checkLastingState(): void {
    const { scenario, params, nemesis } = this;
    if (nemesis.hasAsyncNodes === true) checkLastingState(scenario, { seed: scenario.seed, params });
  }

  private runSchedule(index: number, evaluating: Evaluating): SearchOutcome {
    const { progress, needsDigest, diverged, confirm, keep } = evaluating;
    const { source, k } = this.turnAt(index);
    // The first random and reactive schedules are an early sample already.
    const isSampled = (source === 'storm' ? k + 1 : k) % SAMPLE_PERIOD === 0;
    const isKept = keep !== undefined && hasPrograms(this.nemesis.topology);
    const hasDigest = needsDigest || isSampled || isKept;
    const scenario = this.#inputWatch.scenarioAt(index, hasDigest ? this.scenario : screening(this.scenario));
    const run = this.inputsAt(index);
    const { pilot, complete } = this.pilotingAt(index);
    if (pilot?.hasOpenLists === true) evaluating.withhold?.();
    const piloted = pilot && evaluatedPilotRun(scenario, run, pilot, complete, progressOf(pilot, progress));
    const trial = piloted === undefined ? this.trial(index, progress) : { ...run, faults: piloted.faults };
    progress?.(trial.faults);
    const outcomeOf = (one: Attempt): SearchOutcome => this.outcomeOf(index, trial, one);
    const first = piloted?.result && outcomeOf(piloted);
    if (piloted?.result && first !== undefined && first.status !== 'violated' && !isSampled)
      return this.concluded(first, scenario, { trial, outcome: piloted });
    const rerun = (first?.status === 'violated' && (isKept ? piloted : confirm?.(trial))) || attempt(scenario, trial);
    const second = outcomeOf(rerun);
    if (isKept && second.violated.length > 0) keep(trial, rerun);
    const outcome = first === undefined || hasDigest ? second : { ...second, digest: first.digest };
    if (first !== undefined && diverged !== undefined && comparable(first) !== comparable(outcome)) {
      const plain = (): string => comparable(outcomeOf(attempt(this.scenario, trial)));
      const reference = plain();
      diverged(plain() !== reference);
    }
    const final = this.concluded(outcome, scenario, { trial, outcome: rerun });
    return this.plan?.complete(final) ?? final;
  }

  /** Applies the further runs that decide a schedule to its outcome. The digest stays that of the first run. */
  private concluded(first: SearchOutcome, scenario: Scenario, run: Decided): SearchOutcome {
    const judged = withoutExtensionEffects(scenario, run.trial, run.outcome);
    const { trial, outcome } = this.decided({ ...run, outcome: judged }, scenario);
    return outcome === run.outcome ? first : { ...this.outcomeOf(first.index, trial, outcome), digest: first.digest };
  }

  /**
   * Returns the trial of a schedule, with a longer run if only that shows a violation.
   * @internal
   */
  decided(run: Decided, scenario: Scenario): Decided {
    return decidedByLongerRun(scenario, this.extensible, run);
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
    const survey = (peers: ReadonlySet<string>): FanOuts => this.broadcasts(peers);
    return new ScheduleSources(nemesis, { seed, profile, freeze, recovery: this.scenario.recovery, survey });
  }

  /** @internal */
  protected broadcasts(peers: ReadonlySet<string>): FanOuts {
    const { scenario, params } = this;
    return (this.#fanOuts ??= surveyBroadcasts(screening(scenario), { seed: scenario.seed, params }, peers));
  }

  /** @internal */
  protected pilotingAt(index: number): Piloting {
    const { source, k } = this.turnAt(index);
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

/** Converts the attempt of a trial into a search outcome. With `space`, its coverage counts the verdicts too. */
export function outcomeFrom(
  index: number,
  trial: Trial,
  outcome: Attempt,
  safetyOnly: boolean,
  space?: Searched,
): SearchOutcome {
  const { result, error, thrown } = outcome;
  if (thrown instanceof CheckError) throw thrown;
  const violated = failuresOf(outcome, safetyOnly);
  const unjudged = unevaluatedIn(outcome, safetyOnly);
  const undecided = undecidedIn(outcome, safetyOnly).filter((name) => !unjudged.includes(name));
  const operations = result?.operations ?? [];
  const open = [...undecided, ...unjudged];
  const reasons = reasonsOf(result?.verdicts.filter(({ check }) => open.includes(check)) ?? []);
  const coverage = result === undefined ? { ...NO_COVERAGE, schedules: 1 } : coverageOf(result, unjudged, trial.faults);
  const workWarnings = result === undefined ? [] : workWarningsOf(result, index);
  const routeWarnings = result?.routeWarnings?.map((one) => ({ ...one, index, seed: result.seed }));
  return {
    index,
    seed: trial.seed,
    schedule: scheduleJson(trial.faults),
    status: result === undefined ? 'broke' : statusOf({ violated, undecided, unjudged }),
    violated,
    ways: violated.map((property) => (result === undefined ? '' : violationKind(result, property))),
    undecided,
    unjudged,
    ...(error === undefined ? {} : { error }),
    virtualTime: result?.engine.reached ?? 0,
    events: result?.engine.events ?? 0,
    ineffective: result?.faults.flatMap(({ id, effects }) => (effects === 0 ? [id] : [])) ?? [],
    digest: result?.digest ?? '',
    operations: { begun: operations.length, ok: operations.filter(({ outcome: how }) => how === 'ok').length },
    coverage: {
      ...coverage,
      ...(space && verdictCoverage(trial, outcome, space, safetyOnly)),
      ...(reasons.length > 0 && { reasons }),
      ...(routeWarnings && { routeWarnings }),
      ...(workWarnings.length > 0 && { workWarnings }),
    },
  };
}

function statusOf(names: Pick<SearchOutcome, 'violated' | 'undecided' | 'unjudged'>): SearchOutcome['status'] {
  const { violated, undecided, unjudged } = names;
  if (violated.length > 0) return 'violated';
  if (undecided.length > 0) return 'undecided';
  return unjudged.length > 0 ? 'unjudged' : 'held';
}
