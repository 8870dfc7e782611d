/**
 * Explores event orders (interleavings): the same scenario, seed and fault schedule run repeatedly, each time in a
 * different order.
 *
 * Small draws of `ctx.random` can be decisions too. The seed fixes all other random values (losses, job sizes, flush
 * times), and an exploration that meets one is not complete. By default only safety is checked,
 * because an order that starves a node for a while violates any liveness check. A strategy's choices may
 * depend on earlier runs, so one exploration cannot be split across workers. Different seeds, schedules and parameters
 * can.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ConfigError } from '../../base/errors.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { watchGenerators } from '../../random/generator-watcher.ts';
import { readParams } from '../../run/params.ts';
import type { Scenario } from '../../run/scenario.ts';
import { VERSION } from '../../run/version.ts';
import { directedDraws } from '../../world/directed/directed-draws.ts';
import { orderRules, type ChosenOrder, type OrderOptions, type OrderRules } from '../../world/directed/director.ts';
import { nemesisOf } from '../../run/topology-of.ts';
import { withIdleWorld } from '../../run/world-of.ts';
import { exceptionFor } from '../../base/diagnostics/exceptions.ts';
import { NO_CHECKS } from '../../base/diagnostics/vacuity.ts';
import { mergeCoverage, neverFired, NO_COVERAGE, type Coverage } from '../coverage/coverage.ts';
import { outcomeFrom, type SearchOutcome } from '../coverage/outcome.ts';
import { attempt, checkLastingState, isProgress, type ErrorText, type Trial } from '../trials/trial.ts';
import { describeOrder, DecisionRecorder, type OrderFinding } from './order-finding.ts';
import type { StrategyState, Strategy } from './order-strategy.ts';

/** The options of `exploreOrders` and `searchOrders`. */
export interface ExploreOrdersOptions {
  /** The seed of the runs and of the strategy's random choices. */
  readonly seed: string;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * The faults to inject.
   * @defaultValue The scenario's own faults.
   */
  readonly faults?: readonly Fault[];
  /**
   * The rules that determine which orders are possible.
   * @defaultValue The defaults of `orderRules`.
   */
  readonly rules?: OrderOptions;
  /**
   * Whether to check only safety. `sometimes` checks are never evaluated per run: see `neverHappened`.
   * @defaultValue `true`
   */
  readonly safetyOnly?: boolean;
  /**
   * Whether to stop at the first violation.
   * @defaultValue `false`
   */
  readonly bail?: boolean;
  /**
   * The maximum number of runs for shrinking the deviations of one violation. 0 disables shrinking.
   * @defaultValue `200`
   */
  readonly minimiseRuns?: number;
  /**
   * Formats an error that ends a run, for the finding's message.
   * @defaultValue The error's message.
   */
  readonly errorText?: ErrorText;
}

const EXPLORE_ORDERS_OPTIONS: OptionFields<ExploreOrdersOptions> = {
  seed: 'a string that seeds all randomness',
  params: true,
  faults: true,
  rules: true,
  safetyOnly: true,
  bail: true,
  minimiseRuns: true,
  errorText: true,
};

/** The outcome of one run. */
export interface OrderOutcome extends SearchOutcome {
  readonly order: ChosenOrder;
  /** The findings that this run discovered. Absent if there are none. */
  readonly found?: readonly OrderFinding[];
}

/** The result of an exploration, as plain data. */
export interface OrderSummary {
  /** The engine's version. */
  readonly version: string;
  readonly scenario: string;
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  /** The fault schedule, in the format that `parseSchedule` reads. */
  readonly schedule: readonly Readonly<Record<string, unknown>>[];
  readonly strategy: string;
  readonly rules: OrderRules;
  readonly runs: number;
  readonly held: number;
  readonly violated: number;
  readonly undecided: number;
  /** The number of orders in which a check had nothing to evaluate. */
  readonly unjudged: number;
  readonly broke: number;
  /** Set if no run had a check, and the scenario does not declare that intended. */
  readonly lacksChecks?: true;
  /** The reasons why orders were undecided or not evaluated. Absent if there are none. */
  readonly reasons?: Coverage['reasons'];
  /** The mistakes in the code of actors. Absent if there are none. */
  readonly actorWarnings?: NonNullable<Coverage['actorWarnings']>;
  /** True if `everyOrder` is true and `fixedBySeed` is empty. */
  readonly complete: boolean;
  /** True if every order that the rules allow, or an equivalent one, has been tried. Absent before release 0.5.0. */
  readonly everyOrder?: boolean;
  /**
   * The random streams with draws that were not explored, such as `node/n1` or `workload/c1/gaps`. Another seed gives
   * them other values. Absent before release 0.5.0.
   */
  readonly fixedBySeed?: readonly string[];
  /** The reason why the exploration ended. `exhausted` means that the strategy has no order left within its bounds. */
  readonly ended: 'exhausted' | 'runs' | 'bail' | 'stopped';
  /** The number of distinct states at decision points, if the strategy tracks states. */
  readonly states?: number;
  /** The largest numbers of decisions and of causal chains in any run. They are k and n in PCT's bound. */
  readonly mostChoices: number;
  readonly mostChains: number;
  /** One finding for each violated check, in order of discovery. */
  readonly findings: readonly OrderFinding[];
  /** The `sometimes` checks that held in no run. */
  readonly neverHappened: readonly string[];
  /** The liveness checks that were skipped because only safety was checked. */
  readonly safetyOnly: readonly string[];
}

/**
 * Explores event orders. Yields the outcome of each run and returns a summary.
 * @throws ConfigError if an option is invalid.
 */
export function* searchOrders(
  scenario: Scenario,
  strategy: Strategy,
  options: ExploreOrdersOptions,
  stop: () => boolean = () => false,
): Generator<OrderOutcome, OrderSummary, void> {
  checkOptions(options, EXPLORE_ORDERS_OPTIONS, 'searchOrders');
  const exploration = new Exploration(scenario, strategy, options, stop);
  for (;;) {
    if (stop()) return exploration.summary('stopped');
    if (exploration.runs >= strategy.runs) return exploration.summary(exploration.isExhausted ? 'exhausted' : 'runs');
    const outcome = exploration.next();
    if (outcome === undefined) return exploration.summary('exhausted');
    yield outcome;
    if (options.bail === true && outcome.violated.length > 0) return exploration.summary('bail');
  }
}

/**
 * Explores event orders with a strategy such as `pct` or `exhaustive`, and returns a summary.
 * @throws ConfigError if an option is invalid.
 */
export function exploreOrders(
  scenario: Scenario,
  strategy: Strategy,
  options: ExploreOrdersOptions,
  stop: () => boolean = () => false,
): OrderSummary {
  checkOptions(options, EXPLORE_ORDERS_OPTIONS, 'exploreOrders');
  const orders = searchOrders(scenario, strategy, options, stop);
  for (;;) {
    const step = orders.next();
    if (step.done === true) return step.value;
  }
}

class Exploration {
  runs = 0;
  private readonly scenario: Scenario;
  private readonly strategy: Strategy;
  private readonly stop: () => boolean;
  private readonly options: ExploreOrdersOptions;
  private readonly rules: OrderRules;
  private readonly trial: Trial;
  private readonly course: StrategyState;
  private readonly counts = { held: 0, violated: 0, undecided: 0, unjudged: 0, broke: 0 };
  private coverage: Coverage = NO_COVERAGE;
  private mostChoices = 0;
  private mostChains = 0;
  private readonly findings = new Map<string, OrderFinding>();
  private readonly leftOut = new Set<string>();
  private readonly fixed = new Set<string>();

  constructor(scenario: Scenario, strategy: Strategy, options: ExploreOrdersOptions, stop: () => boolean) {
    const { seed } = options;
    if (typeof seed !== 'string' || seed === '') throw new ConfigError('seed', seed, 'a non-empty string');
    this.scenario = scenario;
    this.strategy = strategy;
    this.stop = stop;
    this.options = options;
    const rules = orderRules(options.rules);
    const randomValues = rules.randomValues ?? strategy.randomValues;
    this.rules = randomValues === undefined ? rules : { ...rules, randomValues };
    const params = readParams(scenario.params, options.params);
    if (nemesisOf(scenario, params).hasAsyncNodes === true) checkLastingState(scenario, { seed, params });
    const draws = directedDraws(seed, (stream) => this.fixed.add(stream));
    const faults = watchGenerators(draws, () => plannedFaults(scenario, seed, params, options.faults));
    this.trial = { seed, params, faults };
    this.course = strategy.start(seed, this.rules);
  }

  get isExhausted(): boolean {
    return this.course.complete;
  }

  /** Performs the next run. Returns undefined if the strategy has no order left. */
  next(): OrderOutcome | undefined {
    const { safetyOnly = true } = this.options;
    const chooser = this.course.begin(this.runs);
    if (chooser === undefined) return undefined;
    const recorder = new DecisionRecorder({ rules: this.rules, choose: chooser });
    const attempted = attempt(this.scenario, this.trial, { director: recorder });
    const choices = recorder.taken.length;
    this.course.end({ choices, chains: recorder.chains, cut: choices >= this.rules.choices });
    const outcome = { ...outcomeFrom(this.runs, this.trial, attempted, safetyOnly), order: recorder.order };
    for (const stream of recorder.fixed) this.fixed.add(stream);
    this.mostChoices = Math.max(this.mostChoices, choices);
    this.mostChains = Math.max(this.mostChains, recorder.chains);
    this.counts[outcome.status]++;
    this.coverage = mergeCoverage(this.coverage, outcome.coverage);
    if (safetyOnly)
      for (const { check, kind } of attempted.result?.verdicts ?? []) if (isProgress(kind)) this.leftOut.add(check);
    const known = this.findings.size;
    for (const property of outcome.violated) this.note(property, outcome);
    this.runs++;
    const found = [...this.findings.values()].slice(known);
    return found.length === 0 ? outcome : { ...outcome, found };
  }

  private note(property: string, { order, index }: OrderOutcome): void {
    const { safetyOnly = true, minimiseRuns = 200, errorText = ({ message }) => message } = this.options;
    const known = this.findings.get(property);
    const evaluation = { property, safetyOnly, budget: minimiseRuns, stop: this.stop, errorText };
    const repeated = known && { ...known, count: known.count + 1 };
    this.findings.set(property, repeated ?? describeOrder(this.scenario, this.trial, order, index, evaluation));
  }

  private lacksChecks(): boolean {
    if (this.counts.held === 0 || Object.keys(this.coverage.checks ?? {}).length > 0) return false;
    return exceptionFor(nemesisOf(this.scenario, this.trial.params).exceptions, NO_CHECKS) !== 'intended';
  }

  summary(ended: OrderSummary['ended']): OrderSummary {
    const { states } = this.course;
    return {
      version: VERSION,
      scenario: this.scenario.name,
      seed: this.trial.seed,
      params: this.trial.params,
      schedule: scheduleJson(this.trial.faults),
      strategy: this.strategy.name,
      rules: this.rules,
      runs: this.runs,
      ...this.counts,
      ...(this.lacksChecks() && { lacksChecks: true }),
      ...(this.coverage.actorWarnings && { actorWarnings: this.coverage.actorWarnings }),
      ...(this.coverage.reasons && { reasons: this.coverage.reasons }),
      complete: this.course.complete && this.fixed.size === 0,
      everyOrder: this.course.complete,
      fixedBySeed: [...this.fixed].sort(),
      ended,
      ...(states === undefined ? {} : { states }),
      mostChoices: this.mostChoices,
      mostChains: this.mostChains,
      findings: [...this.findings.values()],
      neverHappened: neverFired(this.coverage),
      safetyOnly: [...this.leftOut],
    };
  }
}

/** Returns the given faults, or else the scenario's own, which requires building its world. */
function plannedFaults(
  scenario: Scenario,
  seed: string,
  params: Readonly<Record<string, unknown>>,
  given: readonly Fault[] | undefined,
): FaultSchedule {
  if (given !== undefined) return schedule(given);
  const duration = scenario.duration(params);
  return withIdleWorld(seed, (world) =>
    schedule(scenario.faults({ ...(scenario.build({ world, params, duration }) as object), params, duration })),
  );
}
