/** Fault schedules for property-based testing with fast-check. The scenario's nemesis generates them. */
import fc from 'fast-check';
import { ConfigError } from '../base/errors.ts';
import type { NemesisProfile } from '../faults/nemesis/profile.ts';
import { profileNamed } from '../faults/nemesis/profiles.ts';
import { knownTargets } from '../faults/core/targets.ts';
import { parseSchedule, scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import type { Scenario } from '../run/scenario.ts';
import { nemesisOf, type NemesisOf } from '../run/topology-of.ts';
import type { Arbitrary } from './arbitrary.ts';
import { fewer, milder } from './shrink-schedule.ts';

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
}

/**
 * Creates a fast-check arbitrary for fault schedules within the scenario's limits. It shrinks to fewer faults, then to
 * shorter and weaker ones.
 * @throws ConfigError if the profile is unknown or a parameter is invalid.
 */
export function faultSchedules(scenario: Scenario, options: FaultSchedulesOptions = {}): Arbitrary<FaultSchedule> {
  const { profile, params } = options;
  const nemesis = nemesisOf(scenario, params);
  const profiles =
    profile === undefined ? nemesis.profiles : [typeof profile === 'string' ? profileNamed(profile) : profile];
  if (profiles.length === 0) {
    throw new ConfigError('profile', profile, `a profile, because scenario ${scenario.name} lists none`);
  }
  return new FaultSchedules(nemesis, profiles);
}

/** The shrink context of a weakened schedule. Removing faults has already been tried for it. */
const MILDER = 'milder';

class FaultSchedules extends fc.Arbitrary<FaultSchedule> {
  private readonly nemesis: NemesisOf;
  private readonly profiles: readonly NemesisProfile[];
  private readonly nodes: readonly string[];

  constructor(nemesis: NemesisOf, profiles: readonly NemesisProfile[]) {
    super();
    this.nemesis = nemesis;
    this.profiles = profiles;
    this.nodes = nemesis.topology.nodes.map(({ id }) => id);
  }

  override generate(random: fc.Random): fc.Value<FaultSchedule> {
    const profile = this.profiles[random.nextInt(0, this.profiles.length - 1)] as NemesisProfile;
    const k = random.nextInt(0, 2 ** 31 - 1);
    return new fc.Value(this.nemesis.draw(profile, 'fast-check', k), undefined);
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
    return fc.stream(this.smaller(value, context));
  }

  private *smaller(value: FaultSchedule, context: unknown): Generator<fc.Value<FaultSchedule>> {
    if (context !== MILDER) for (const planned of fewer(value)) yield new fc.Value(planned, undefined);
    for (const planned of milder(value, this.nodes)) yield new fc.Value(planned, MILDER);
  }
}
