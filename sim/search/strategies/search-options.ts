/** The options that decide which schedules a search generates. */
import type { OptionFields } from '../../base/options.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { SearchStrategy } from './strategy.ts';

/** The options of a fault search. */
export interface SearchOptions {
  /** The seed from which every schedule and every run's seed derive. */
  readonly seed: string;
  /** The fault profile from which schedules are generated. */
  readonly profile: NemesisProfile;
  /**
   * How schedules are generated: `random` without looking at the run, `reactive` just after rare steps of the run,
   * `storm` for the whole run, or each in turn, with fault-free schedules for async nodes and programs, and drills for
   * programs. With `random`, a seed gives the schedules of versions before 0.3.0. `systematic` fails each distinct call once in each way that the profile's families allow, and then ends.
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
  /**
   * Set if another profile of the same search has clock faults. The schedules of this one can then have a standing skew too.
   * @internal
   */
  readonly skewsClocks?: boolean;
  /**
   * The families of the single failures to try: those of all healing profiles of the same search. With `false`, the SLOs
   * apply under all faults, whatever the scenario's limits say.
   * @internal
   */
  readonly singleFamilies?: readonly FaultFamily[] | false;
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
  skewsClocks: true,
  singleFamilies: true,
};
