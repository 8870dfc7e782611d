/** Fault schedules for property-based testing with fast-check. The scenario's nemesis generates them. */
import fc from 'fast-check';
import { ConfigError } from '../base/errors.ts';
import { oneOf } from '../base/one-of.ts';
import type { NemesisProfile } from '../faults/nemesis/profile.ts';
import { profileNamed } from '../faults/nemesis/profiles.ts';
import { knownTargets } from '../faults/core/targets.ts';
import { parseSchedule, scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import type { Scenario } from '../run/scenario.ts';
import { nemesisOf, type NemesisOf } from '../run/topology-of.ts';
import { reactiveTurns } from '../search/strategies/mixed-search.ts';
import { aimedSchedule, type AimedSchedule } from './aimed-schedule.ts';
import type { Arbitrary } from './arbitrary.ts';
import { fewerFaults, milder } from './shrink-schedule.ts';

const STRATEGIES = ['alternate', 'random', 'reactive'] as const;

/** The options of `faultSchedules` and `scenarioRuns`. */
export interface FaultSchedulesOptions {
  /**
   * The fault profile, or its name.
   * @defaultValue A random one of the scenario's profiles for each schedule.
   */
  readonly profile?: string | NemesisProfile;
  /**
   * The scenario's parameters, which determine its nodes.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * How schedules are generated: `random` puts faults at random times, `reactive` aims them at rare steps of nodes, and
   * `alternate` does each for half of the schedules. Faults on programs are always at random times.
   * @defaultValue `'alternate'`
   */
  readonly strategy?: (typeof STRATEGIES)[number];
}

/**
 * Creates a fast-check arbitrary for fault schedules within the scenario's limits. In half of them, faults start and
 * end at steps of nodes (`after`, `until`), and are left out if the step does not occur. It shrinks to fewer faults, then
 * to shorter and weaker ones.
 * @throws ConfigError if the profile or the strategy is unknown, or a parameter is invalid.
 */
export function faultSchedules(scenario: Scenario, options: FaultSchedulesOptions = {}): Arbitrary<FaultSchedule> {
  const { profile, params = {}, strategy = 'alternate' } = options;
  const nemesis = nemesisOf(scenario, params);
  const profiles =
    profile === undefined ? nemesis.profiles : [typeof profile === 'string' ? profileNamed(profile) : profile];
  if (profiles.length === 0) {
    throw new ConfigError('profile', profile, `a profile, because scenario ${scenario.name} lists none`);
  }
  oneOf(strategy, STRATEGIES, 'strategy');
  // A pilot run of programs needs Node flags and its own turn of the event loop, which an arbitrary does not have.
  const hasPrograms = nemesis.topology.nodes.some(({ hasSockets }) => hasSockets === true);
  if (hasPrograms && strategy === 'reactive')
    throw new ConfigError(
      'strategy',
      strategy,
      `random, because ${scenario.name} has programs; use assertHolds to aim faults`,
    );
  const turns = reactiveTurns(profiles);
  return new FaultSchedules(nemesis, (random) => {
    const isAimed = !hasPrograms && (strategy === 'alternate' ? random.nextBoolean() : strategy === 'reactive');
    const choices = isAimed ? turns : profiles;
    const chosen = choices[random.nextInt(0, choices.length - 1)] as NemesisProfile;
    const k = random.nextInt(0, 2 ** 31 - 1);
    const aimed = isAimed
      ? aimedSchedule(scenario, { nemesis, params, profile: chosen, seed: `${SEED}/${k}` })
      : undefined;
    // Some families, such as zone outages, have no aimed moves, and some systems take no steps.
    return aimed ?? { faults: nemesis.draw(chosen, SEED, k), times: new Map() };
  });
}

const SEED = 'fast-check';

/** The shrink context. Examples that users give to fast-check have none. */
interface Shrinking extends Partial<Pick<AimedSchedule, 'times'>> {
  /** Set for a weakened schedule. Removing faults has already failed for it, so that is tried last. */
  readonly isMilder?: boolean;
}

class FaultSchedules extends fc.Arbitrary<FaultSchedule> {
  private readonly nemesis: NemesisOf;
  private readonly sample: (random: fc.Random) => AimedSchedule;

  constructor(nemesis: NemesisOf, sample: (random: fc.Random) => AimedSchedule) {
    super();
    this.nemesis = nemesis;
    this.sample = sample;
  }

  override generate(random: fc.Random): fc.Value<FaultSchedule> {
    const { faults, times } = this.sample(random);
    return new fc.Value(faults, { times });
  }

  override canShrinkWithoutContext(value: unknown): value is FaultSchedule {
    try {
      parseSchedule(scheduleJson(value as FaultSchedule), knownTargets(this.nemesis.topology.nodes));
      return true;
    } catch {
      return false;
    }
  }

  override shrink(value: FaultSchedule, context: unknown): fc.Stream<fc.Value<FaultSchedule>> {
    return fc.stream(this.smaller(value, (context ?? {}) as Shrinking));
  }

  private *smaller(value: FaultSchedule, { times, isMilder = false }: Shrinking): Generator<fc.Value<FaultSchedule>> {
    const shorter = [...fewerFaults(value, times)].map((faults) => new fc.Value(faults, { times }));
    if (!isMilder) yield* shorter;
    for (const faults of milder(value, this.nemesis)) yield new fc.Value(faults, { times, isMilder: true });
    if (isMilder) yield* shorter;
  }
}
