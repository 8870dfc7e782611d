/** Defines a scenario: a system to simulate, the faults to inject, the checks to evaluate and the expected outcome. */
import { requireSynchronous } from '../base/synchronous.ts';
import { intendedKeys } from '../base/diagnostics/exceptions.ts';
import { ConfigError } from '../base/errors.ts';
import { rejectUnknownFields } from '../base/known-fields.ts';
import { oneOf } from '../base/one-of.ts';
import { parseDuration, s, type Duration, type Micros } from '../base/time.ts';
import type { Warning } from '../base/diagnostics/warning.ts';
import type { Check } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { Fault } from '../faults/core/fault.ts';
import type { Origins } from '../faults/nemesis/dependencies.ts';
import type { NemesisLimits } from '../faults/nemesis/limits.ts';
import { profileNamed, USUAL_PROFILES } from '../faults/nemesis/profiles.ts';
import type { Limits } from '../kernel/limits.ts';
import type { SteadyStateOptions } from '../check/steady-state/options.ts';
import type { Audit } from './audit.ts';
import { withGuardedFunctions } from './guarded-functions.ts';
import { checkParamSpecs, type ParamSpecs, type ParamsOf } from './params.ts';
import type { ChangedRun } from './rerun.ts';
import { CALLBACK_KINDS, type CallbackKind } from '../world/guards/dropped-callbacks.ts';
import type { World } from '../world/world.ts';
import { labelsFrom, SCENARIO_NAME, type Lesson } from './scenario-labels.ts';
import { checkNeeds, type ScenarioNeeds } from './scenario-needs.ts';

/** The part of the world that a scenario's `build` function can use. */
export type WorldBuilder = Pick<World, 'refs' | 'ref' | 'node' | 'links' | 'random' | 'seed'>;

/** The outcome that a scenario expects. A run with any other outcome fails. */
export type Expectation =
  | { readonly kind: 'holds' }
  | { readonly kind: 'violates'; readonly checks: readonly string[]; readonly also: readonly string[] };

/** Creates the expectation that every check holds. */
export const holds = (): Expectation => ({ kind: 'holds' });

/**
 * Creates the expectation that the given checks are violated, which demonstrates a broken design. The checks in `also`
 * may be violated too, and all others must hold. A check is named by its title or its ID.
 */
export function violates(
  checks: string | readonly string[],
  options: { readonly also?: readonly string[] } = {},
): Expectation {
  rejectUnknownFields(options, ['also'], 'violates');
  return { kind: 'violates', checks: typeof checks === 'string' ? [checks] : checks, also: options.also ?? [] };
}

/** @throws ConfigError if `value` is not an expectation. */
function expectationFrom(value: Expectation, field: string): Expectation {
  const { kind } = (requireSynchronous(value, field) ?? {}) as Partial<Expectation>;
  if (kind === 'holds' || (kind === 'violates' && Array.isArray((value as { checks?: unknown }).checks))) return value;
  throw new ConfigError(field, value, 'holds() or violates(check)');
}

/** The definition of a scenario, as passed to `defineScenario`. */
export interface ScenarioSpec<D extends ParamSpecs, T> {
  /** A kebab-case identifier of at most 60 characters, such as `split-brain`. Commands and repros use it. */
  readonly name: string;
  /**
   * A short heading for `orrery list` and the HTML index, such as `Retry storm`. It does not affect runs or repros.
   * @defaultValue The name is shown instead.
   */
  readonly title?: string;
  /** The question that the scenario answers, in one line. */
  readonly question: string;
  /**
   * A few plain sentences that say what goes wrong and why, or why the design works. Reports and `orrery list` show them.
   * @defaultValue No explanation.
   */
  readonly explanation?: string;
  /**
   * The names of the scenarios that fix the failure of this one. Reports and `orrery list` link to them.
   * @defaultValue No links.
   */
  readonly fixedBy?: readonly string[];
  /**
   * The names of the scenarios whose failure this one fixes. Reports and `orrery list` link to them.
   * @defaultValue No links.
   */
  readonly fixes?: readonly string[];
  /**
   * Search keywords for `orrery list` and the HTML index. The first tag is the topic that the scenario is listed under.
   * Tags do not affect runs or repros.
   * @defaultValue No tags.
   */
  readonly tags?: readonly string[];
  /**
   * The parameters that a run can override, for example with `--param`.
   * @defaultValue No parameters.
   */
  readonly params?: D;
  /**
   * The seed of a run that does not specify one.
   * @defaultValue The scenario's name.
   */
  readonly seed?: string;
  /**
   * The length of a run in virtual time.
   * @defaultValue `'30s'`
   */
  readonly duration?: Duration | ((params: ParamsOf<D>) => Duration);
  /** Adds the nodes to the world. Its result is passed to `faults` and `checks`. */
  build(context: { readonly world: WorldBuilder; readonly params: ParamsOf<D>; readonly duration: Micros }): T;
  /**
   * Returns the faults to inject.
   * @defaultValue No faults.
   */
  faults?(built: T & { readonly params: ParamsOf<D>; readonly duration: Micros }): readonly Fault[];
  /**
   * Returns the checks to evaluate.
   * @defaultValue Only assertions and the default checks of programs and async nodes.
   */
  checks?(built: T & { readonly params: ParamsOf<D>; readonly duration: Micros }): readonly Check[];
  /**
   * Returns observers that add warnings, metrics or a ledger to the result. A search runs only those that record metrics.
   * @defaultValue None.
   */
  audits?(built: T & { readonly params: ParamsOf<D>; readonly duration: Micros }): readonly Audit[];
  /**
   * Describes the load, so that a check is undecided if a longer run would violate it: a backlog grows, requests keep failing, or a
   * release has not finished. An SLO with too few requests for its target then gets a longer run, or is undecided.
   * @defaultValue Checks judge only the time that the run covers.
   */
  steadyState?(built: T & { readonly params: ParamsOf<D>; readonly duration: Micros }): SteadyStateOptions;
  /**
   * Returns warnings about the scenario itself, such as an option without effect. They are added to the result.
   * @defaultValue No warnings.
   */
  warnings?(params: ParamsOf<D>): readonly (Warning | string)[];
  /**
   * Returns the assumptions that can hide a failure. A search prints them, because it does not run the `audits` that test them.
   * @defaultValue None.
   */
  assumptions?(params: ParamsOf<D>): readonly string[];
  /** The expected outcome: `holds()`, `violates(check)`, or a function of the parameters that returns one. */
  readonly expect: Expectation | ((params: ParamsOf<D>) => Expectation);
  /**
   * The maximum time from the healing of the last fault until goodput is back to half of its earlier level. This is
   * checked in every scenario whose clients record operations. `false` disables the check. A scenario of programs
   * without `checks` has it only if `recovery` is set.
   * @defaultValue No deadline. More than 5 s is a warning, and the check fails only if goodput stays low in a much longer run.
   */
  readonly recovery?: Duration | false;
  /**
   * Overrides the simulator's limits on a run, such as the maximum number of events.
   * @defaultValue The standard limits.
   */
  readonly limits?: Partial<Limits>;
  /**
   * The violations, gaps and warnings that are intended, each with its reason: `{ 'lost-work db': 'Drafts may be lost' }`.
   * A finding prints its key. A key that is only a code covers every subject.
   * @defaultValue None.
   */
  readonly intended?: Readonly<Record<string, string>>;
  /**
   * The kinds of callback that may be dropped without leaving the run undecided, as the gap `host-async` names them:
   * `['a promise']`. List one only if its code cannot affect a check.
   * @defaultValue None.
   */
  readonly harmlessCallbacks?: readonly CallbackKind[];
  /**
   * The treatment that a test harness, such as `maelstrom()`, needs from searches and reports.
   * @defaultValue The standard search and reports.
   */
  readonly needs?: ScenarioNeeds;
  /**
   * The faults that a search may generate for this scenario.
   * @defaultValue Every bundled profile whose faults heal, with the default limits.
   */
  readonly nemesis?: {
    /**
     * The names of the fault profiles that the design claims to tolerate. With `[]`, a search only varies the seed.
     * @defaultValue Every profile whose faults heal.
     */
    readonly profiles?: readonly string[];
    /**
     * Restricts the generated faults, for example by role or fault family.
     * @defaultValue The default limits.
     */
    readonly limits?:
      | NemesisLimits
      | ((built: T & { readonly params: ParamsOf<D>; readonly duration: Micros }) => NemesisLimits);
  };
}

/** Marks a scenario that does not set `recovery`. */
const OMITS_RECOVERY = Symbol.for('orrery.omitsRecovery');
export const DEFAULT_RECOVERY: Micros = s(5);

/** Returns whether `recovery` is the default. A copy of a scenario keeps the mark, but can set another time. */
export const hasDefaultRecovery = (scenario: Pick<ScenarioSpec<ParamSpecs, unknown>, 'recovery'>): boolean =>
  scenario.recovery === undefined || (OMITS_RECOVERY in scenario && scenario.recovery === DEFAULT_RECOVERY);

/** @internal A run whose faults have all healed or stay. */
export interface FinishedRun {
  readonly scenario: Scenario;
  readonly params: Readonly<Record<string, unknown>>;
  readonly checks: readonly Check[];
  readonly faults: readonly Fault[];
  readonly healedAt: Micros;
  readonly end: Micros;
  /** Returns the nodes that have sent requests. */
  clients(): readonly string[];
  /** Returns the nodes that have sent the requests in a verdict's witness. */
  citedClients(verdict: Verdict): readonly string[];
  /** Returns the sender and the receiver of each link that has carried a message. */
  links(): readonly (readonly [string, string])[];
  /** Returns whether goodput is still low at the end, and also in a much longer run. */
  staysDown(): boolean;
  readonly rerun: ChangedRun;
}

/** A validated scenario, as returned by `defineScenario`. The types of its parameters and nodes are erased. */
export interface Scenario extends Lesson {
  readonly name: string;
  readonly question: string;
  /** Search keywords, of which the first is the topic. */
  readonly tags?: readonly string[];
  readonly params: ParamSpecs;
  readonly seed: string;
  readonly recovery: Micros | false;
  readonly limits: Partial<Limits>;
  readonly needs?: ScenarioNeeds;
  duration(params: Readonly<Record<string, unknown>>): Micros;
  build(context: { world: WorldBuilder; params: Readonly<Record<string, unknown>>; duration: Micros }): unknown;
  faults(built: unknown): readonly Fault[];
  checks(built: unknown): readonly Check[];
  audits?(built: unknown): readonly Audit[];
  steadyState?(built: unknown): SteadyStateOptions | undefined;
  warnings?(params: Readonly<Record<string, unknown>>): readonly (Warning | string)[];
  /** @internal Returns the parameters that shorten failure detection, if that can outlast the faults of a scan. */
  fastFailover?(params: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> | undefined;
  /** @internal Returns the parameters that lower the load for most storms, if it is high enough for that. */
  stormLoad?(params: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> | undefined;
  /** @internal Returns the longest time for which the system waits for each component before it fails over or retries. */
  waits?(params: Readonly<Record<string, unknown>>): Readonly<Record<string, Micros>> | undefined;
  /** @internal Returns what clients and consumers depend on, or the work that an SLO with this scope measures. */
  origins?(built: unknown, scope?: string): Origins;
  /** @internal Lets a search withhold the verdicts that its own choice of faults has caused. */
  review?(verdicts: readonly Verdict[], run: FinishedRun): readonly Verdict[];
  assumptions?(params: Readonly<Record<string, unknown>>): readonly string[];
  expect(params: Readonly<Record<string, unknown>>): Expectation;
  /** The faults that a search may generate for this scenario. */
  readonly nemesis: {
    /** The names of the fault profiles that the design claims to tolerate. */
    readonly profiles: readonly string[];
    limits(built: unknown): NemesisLimits;
  };
}

function nemesisFrom<D extends ParamSpecs>(
  { nemesis = {} }: ScenarioSpec<D, unknown>,
  where: string,
): Scenario['nemesis'] {
  rejectUnknownFields(nemesis, ['profiles', 'limits'], `${where}: nemesis`);
  const { profiles = USUAL_PROFILES } = nemesis;
  for (const [i, name] of profiles.entries()) profileNamed(name, `${where}: nemesis.profiles[${i}]`);
  const { limits = {} } = nemesis;
  if (typeof limits !== 'function' && (typeof limits !== 'object' || limits === null))
    throw new ConfigError(`${where}: nemesis.limits`, limits, 'an object, or a function that returns one');
  return { profiles, limits: (built) => (typeof limits === 'function' ? limits(built as never) : limits) };
}

function callbackKindsFrom(given: readonly CallbackKind[], field: string): readonly CallbackKind[] {
  if (!Array.isArray(given)) throw new ConfigError(field, given, "a list such as ['a promise']");
  for (const [i, kind] of given.entries()) oneOf(kind, CALLBACK_KINDS, `${field}[${i}]`);
  return given;
}

const LONGEST_NAME = 60;
const SCENARIO_FIELDS = [
  'name',
  'title',
  'question',
  'explanation',
  'fixedBy',
  'fixes',
  'tags',
  'params',
  'seed',
  'duration',
  'build',
  'faults',
  'checks',
  'audits',
  'steadyState',
  'warnings',
  'assumptions',
  'expect',
  'recovery',
  'limits',
  'intended',
  'harmlessCallbacks',
  'needs',
  'nemesis',
];

function validateSpec<D extends ParamSpecs, T>(spec: ScenarioSpec<D, T>): void {
  if (typeof spec !== 'object' || spec === null)
    throw new ConfigError('scenario', spec, 'an object with name, question, build, checks, expect');
  const { name, question, expect } = spec;
  if (typeof name !== 'string' || !SCENARIO_NAME.test(name)) {
    throw new ConfigError('scenario.name', name, 'a short kebab-case name such as split-brain');
  }
  if (name.length > LONGEST_NAME) throw new ConfigError('scenario.name', name, `at most ${LONGEST_NAME} characters`);
  const where = `scenario ${name}`;
  rejectUnknownFields(spec, SCENARIO_FIELDS, where);
  if (typeof question !== 'string' || question.trim() === '')
    throw new ConfigError(
      `${where}: question`,
      question,
      'one line that states the question that the scenario answers',
    );
  if (typeof spec.build !== 'function')
    throw new ConfigError(`${where}: build`, spec.build, 'a function that adds the nodes to the world');
  for (const field of ['checks', 'faults', 'audits', 'steadyState', 'warnings', 'assumptions'] as const) {
    const given: unknown = spec[field];
    if (given !== undefined && typeof given !== 'function' && (given !== null || field === 'checks'))
      throw new ConfigError(
        `${where}: ${field}`,
        given,
        `a function that returns the ${field}, as in ${field}: () => …`,
      );
  }
  if (typeof expect !== 'function' && (typeof expect !== 'object' || expect === null)) {
    throw new ConfigError(
      `${where}: expect`,
      expect,
      'holds(), violates(check), or a function of the parameters that returns one',
    );
  }
}

/**
 * Defines a scenario: a simulated system with its faults, its checks and the expected outcome.
 * @throws ConfigError if a field is missing, unknown or invalid.
 */
export function defineScenario<D extends ParamSpecs, T>(spec: ScenarioSpec<D, T>): Scenario {
  validateSpec(spec);
  const { name, question, duration = s(30), expect } = spec;
  const where = `scenario ${name}`;
  const typed = spec as ScenarioSpec<D, unknown>;
  const harmless = callbackKindsFrom(spec.harmlessCallbacks ?? [], `${where}: harmlessCallbacks`);
  const intended = [
    ...intendedKeys(spec.intended ?? {}, `${where}: intended`),
    ...harmless.map((kind) => `host-async ${kind}`),
  ];
  return withGuardedFunctions({
    name,
    question,
    ...labelsFrom(spec, where),
    params: checkParamSpecs(spec.params ?? {}, `${where}: params`),
    seed: spec.seed ?? name,
    recovery: spec.recovery === false ? false : parseDuration(spec.recovery ?? DEFAULT_RECOVERY, `${where}: recovery`),
    ...(hasDefaultRecovery(spec) && { [OMITS_RECOVERY]: true }),
    limits: spec.limits ?? {},
    ...(spec.needs === undefined ? {} : { needs: checkNeeds(spec.needs, `${where}: needs`) }),
    duration: (params) =>
      parseDuration(typeof duration === 'function' ? duration(params as ParamsOf<D>) : duration, `${where}: duration`),
    build: (context) => {
      const world = context.world as World;
      world.end = context.duration;
      for (const key of intended) world.exceptions.set(key, 'intended');
      return spec.build(context as Parameters<typeof spec.build>[0]);
    },
    faults: (built) => typed.faults?.(built as never) ?? [],
    checks: (built) => (typed.checks === undefined ? [] : typed.checks(built as never)),
    audits: (built) => typed.audits?.(built as never) ?? [],
    steadyState: (built) => typed.steadyState?.(built as never),
    warnings: (params) => spec.warnings?.(params as ParamsOf<D>) ?? [],
    assumptions: (params) => spec.assumptions?.(params as ParamsOf<D>) ?? [],
    expect: (params) =>
      expectationFrom(typeof expect === 'function' ? expect(params as ParamsOf<D>) : expect, `${where}: expect`),
    nemesis: nemesisFrom(typed, where),
  });
}
