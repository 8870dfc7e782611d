/** Fault schedules for property-based testing with fast-check. The scenario's nemesis generates them. */
import * as fc from 'fast-check';
import { isInOwnTurn } from '../sim/async/host-process.ts';
import { ConfigError } from '../sim/base/errors.ts';
import { oneOf } from '../sim/base/one-of.ts';
import type { NemesisProfile } from '../sim/faults/nemesis/profile.ts';
import { NO_FAULTS, profileNamed } from '../sim/faults/nemesis/profiles.ts';
import { knownTargets } from '../sim/faults/core/targets.ts';
import { parseSchedule, scheduleJson, type FaultSchedule } from '../sim/faults/core/schedule.ts';
import { watchLastingState } from '../sim/run/lasting-state.ts';
import { watchSharedMemory } from '../sim/run/reject-shared-memory.ts';
import type { Scenario } from '../sim/run/scenario.ts';
import { nemesisOf, type NemesisOf } from '../sim/run/topology-of.ts';
import { reactiveTurns } from '../sim/search/strategies/mixed-search.ts';
import { checkLastingState } from '../sim/search/trials/trial.ts';
import { aimedSchedule, type AimedSchedule } from './aimed-schedule.ts';
import type { Arbitrary } from './arbitrary.ts';
import { fewerFaults, milder } from './shrink-schedule.ts';
import { shrinksOf } from './shrinks.ts';
import { resampled, steadier } from './steady-faults.ts';
import { expectManyRuns } from './pass-warnings.ts';
import { forAnySeed, stormSchedule, type StormSchedule } from './storm-schedule.ts';
import { liftTestTimeout } from '../harness/host/vitest-worker.ts';

const STRATEGIES = ['alternate', 'random', 'reactive', 'storm'] as const;

/** Reactive schedules get half of the turns, because only they follow the steps of a run with another seed. */
const ALTERNATING = ['random', 'reactive', 'reactive', 'reactive', 'storm', 'storm'] as const;

/** The options of `faultSchedules` and `scenarioRuns`. */
export interface FaultSchedulesOptions {
  /**
   * The fault profile, or its name.
   * @defaultValue A random one of the scenario's profiles for each schedule. If it lists none, every schedule is empty.
   */
  readonly profile?: string | NemesisProfile;
  /**
   * The scenario's parameters, which determine its nodes.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * How schedules are generated: `random` puts faults at random times, `reactive` aims them at rare steps of nodes,
   * `storm` injects them for the whole run, and `alternate` mixes the three. Faults on programs are always at random times. So are
   * those on async nodes, unless `inOwnTurn` wraps the whole `fc.assert`.
   * @defaultValue `'alternate'`
   */
  readonly strategy?: (typeof STRATEGIES)[number];
}

/**
 * Creates a fast-check arbitrary for fault schedules within the scenario's limits. In some of them, faults start and
 * end at steps of nodes (`after`, `until`), and are left out if the step does not occur. It shrinks to fewer faults, then
 * to shorter and weaker ones.
 * @throws ConfigError if the profile or the strategy is unknown, or a parameter is invalid.
 */
export function faultSchedules(scenario: Scenario, options: FaultSchedulesOptions = {}): Arbitrary<FaultSchedule> {
  const setting = settingOf(scenario, options);
  const stormy = forAnySeed(scenario, setting.nemesis);
  if (stormy === undefined && options.strategy === 'storm')
    throw new ConfigError(
      'strategy',
      'storm',
      `another strategy, or scenarioRuns: a run with any seed would evaluate the SLOs of ${scenario.name}`,
    );
  return schedulesOf(scenario, setting, stormy);
}

interface Setting {
  readonly nemesis: NemesisOf;
  readonly params: Readonly<Record<string, unknown>>;
  readonly profiles: readonly NemesisProfile[];
  /** The strategies that take turns. */
  readonly sources: readonly (typeof STRATEGIES)[number][];
}

/** Validates the options, and fills in their defaults. */
export function settingOf(scenario: Scenario, options: FaultSchedulesOptions): Setting {
  const { profile, params = {}, strategy = 'alternate' } = options;
  expectManyRuns(scenario.name);
  const nemesis = nemesisOf(scenario, params);
  watchLastingState(scenario);
  watchSharedMemory(scenario);
  const profiles =
    profile === undefined ? nemesis.profiles : [typeof profile === 'string' ? profileNamed(profile) : profile];
  oneOf(strategy, STRATEGIES, 'strategy');
  if (profiles.every((one) => one === NO_FAULTS))
    return { nemesis, params, profiles: [NO_FAULTS], sources: ['random'] };
  // A pilot run of programs needs Node flags and its own turn of the event loop, which an arbitrary does not have.
  const hasPrograms = nemesis.topology.nodes.some(({ hasSockets }) => hasSockets === true);
  if (hasPrograms && (strategy === 'reactive' || strategy === 'storm'))
    throw new ConfigError(
      'strategy',
      strategy,
      `random, because ${scenario.name} has programs; use assertHolds to aim faults`,
    );
  const all = hasPrograms ? (['random'] as const) : ALTERNATING;
  return { nemesis, params, profiles, sources: strategy === 'alternate' ? all : [strategy] };
}

/** A pilot run of async nodes needs its own turn of the event loop, which an asynchronous property does not give it. */
export function canAim(scenario: Scenario, { nemesis, params }: Pick<Setting, 'nemesis' | 'params'>): boolean {
  if (nemesis.hasAsyncNodes !== true) return true;
  if (!isInOwnTurn()) return false;
  checkLastingState(scenario, { seed: scenario.seed, params });
  return true;
}

/** `stormy` is the form of the scenario for which storms are generated. Without it, their turns get random faults. */
export function schedulesOf(
  scenario: Scenario,
  { nemesis, params, profiles, sources }: Setting,
  stormy?: Scenario,
): Arbitrary<FaultSchedule> {
  const turns = reactiveTurns(profiles);
  return new FaultSchedules(nemesis, (random) => {
    const turn = sources[sources.length === 1 ? 0 : random.nextInt(0, sources.length - 1)];
    const source = canAim(scenario, { nemesis, params }) || sources.length === 1 ? turn : 'random';
    const choices = source === 'random' ? profiles : turns;
    const profile = choices[random.nextInt(0, choices.length - 1)] as NemesisProfile;
    const k = random.nextInt(0, 2 ** 31 - 1);
    const aimed = source === 'reactive' && aimedSchedule(scenario, { nemesis, params, profile, seed: `${SEED}/${k}` });
    const storm = source === 'storm' && stormy && stormSchedule(stormy, { seed: SEED, profile, params }, k);
    // Some families, such as zone outages, have no aimed moves, and some systems take no steps.
    return aimed || storm || { faults: nemesis.draw(profile, SEED, k) };
  });
}

const SEED = 'fast-check';

/** The shrink context. Examples that users give to fast-check have none. */
interface Shrinking extends Partial<Pick<AimedSchedule, 'times'> & Pick<StormSchedule, 'smaller'>> {
  /** Set for a weakened schedule. Removing faults has already failed for it, so that is tried last. */
  readonly isMilder?: boolean;
  /** Set during the detour, which `detourFrom` describes. */
  readonly detour?: Detour | undefined;
  readonly isDetourOver?: boolean;
}

interface Detour {
  /** The smallest schedule before the detour. */
  readonly smallest: FaultSchedule;
  /** The number of failing schedules with other random values that it may still visit. */
  readonly samples: number;
}

/** A detour visits this many failing schedules with other random values, and has this many tries to find each. */
const RESAMPLING = { samples: 8, tries: 12 } as const;

type Sample = Shrinking & { readonly faults: FaultSchedule };

/** A storm with more faults is searched again. */
const FEW_FAULTS = 6;

/** A counterexample prints as code to paste. It uses JSON, because a fault that waits for a step has a huge internal time. */
function scheduleValue(faults: FaultSchedule, context: Shrinking): fc.Value<FaultSchedule> {
  const value = (): string => `parseSchedule(${JSON.stringify(scheduleJson(faults))})`;
  return new fc.Value(Object.defineProperty([...faults], fc.toStringMethod, { value }), context);
}

export class FaultSchedules extends fc.Arbitrary<FaultSchedule> {
  private readonly nemesis: NemesisOf;
  private readonly sample: (random: fc.Random) => Sample;

  constructor(nemesis: NemesisOf, sample: (random: fc.Random) => Sample) {
    super();
    this.nemesis = nemesis;
    this.sample = sample;
  }

  override generate(random: fc.Random): fc.Value<FaultSchedule> {
    liftTestTimeout();
    const { faults, ...context } = this.sample(random);
    return scheduleValue(faults, context);
  }

  override canShrinkWithoutContext(value: unknown): value is FaultSchedule {
    try {
      parseSchedule(scheduleJson(value as FaultSchedule), knownTargets(this.nemesis.topology.nodes));
      return true;
    } catch {
      return false;
    }
  }

  override shrink(value: FaultSchedule, context: unknown): IteratorObject<fc.Value<FaultSchedule>> {
    return shrinksOf(this.smaller(value, (context ?? {}) as Shrinking));
  }

  private *smaller(
    value: FaultSchedule,
    { isMilder = false, detour, ...earlier }: Shrinking,
  ): Generator<fc.Value<FaultSchedule>> {
    const context = detour === undefined ? earlier : { ...earlier, isDetourOver: true };
    if (detour !== undefined) {
      yield* detourFrom(value, detour, earlier);
      yield scheduleValue(detour.smallest, context);
    }
    if (!isMilder) yield* shorter(value, context);
    if (!isMilder && value.length > FEW_FAULTS)
      for (const faults of context.smaller?.(value.length - 1) ?? []) yield scheduleValue(faults, context);
    for (const faults of milder(value, this.nemesis)) yield scheduleValue(faults, { ...context, isMilder: true });
    if (isMilder) yield* shorter(value, context);
    if (context.isDetourOver !== true)
      yield* detourFrom(value, { smallest: value, samples: RESAMPLING.samples }, context);
  }
}

/**
 * Yields schedules that are no smaller, but depend less on chance or have other random values. After each one that fails,
 * fast-check tries to shrink the property's other inputs again. The detour ends with the smallest schedule, if that still fails.
 */
function* detourFrom(value: FaultSchedule, detour: Detour, context: Shrinking): Generator<fc.Value<FaultSchedule>> {
  for (const faults of steadier(value)) yield scheduleValue(faults, { ...context, detour });
  if (detour.samples === 0) return;
  const next = { ...context, detour: { ...detour, samples: detour.samples - 1 } };
  for (const faults of resampled(value, RESAMPLING.tries)) yield scheduleValue(faults, next);
}

function* shorter(value: FaultSchedule, context: Shrinking): Generator<fc.Value<FaultSchedule>> {
  // Removing the last faults of a storm shifts no step of the others.
  if (context.smaller !== undefined)
    for (let cut = value.length >> 1; cut > 0; cut >>= 1) yield scheduleValue(value.slice(0, -cut), context);
  for (const faults of fewerFaults(value, context.times)) yield scheduleValue(faults, context);
}
