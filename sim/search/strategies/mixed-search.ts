/** A search under several fault profiles, which take turns. */
import { movesOf, type Move } from '../../faults/nemesis/moves.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Scenario } from '../../run/scenario.ts';
import { drillTurns } from './drills.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import type { SearchOptions } from './search-options.ts';
import { SearchSpace } from './search.ts';
import type { Turn } from './strategy.ts';
import { combinedProfile } from './systematic.ts';

export interface MixedSearchOptions extends Pick<SearchOptions, 'seed' | 'params' | 'strategy'> {
  readonly profiles: readonly NemesisProfile[];
}

export class MixedSearch {
  private readonly scenario: Scenario;
  private readonly options: MixedSearchOptions;
  private readonly turns: Readonly<Record<Turn['source'], readonly NemesisProfile[]>>;
  private readonly spaces = new Map<NemesisProfile, SearchSpace>();

  constructor(scenario: Scenario, options: MixedSearchOptions) {
    this.scenario = scenario;
    this.options =
      options.strategy === 'systematic' ? { ...options, profiles: [combinedProfile(options.profiles)] } : options;
    const { profiles } = this.options;
    const drill = drillTurns(profiles);
    const reactive = reactiveTurns(profiles);
    const single = profiles.filter(({ unrestricted }) => !unrestricted);
    this.turns = { random: profiles, reactive, storm: reactive, drill, timer: drill, faultless: drill, single };
  }

  /** Returns the space of the profile whose turn it is at this index. */
  spaceAt(index: number): SearchSpace {
    const { profiles, ...rest } = this.options;
    const skewsClocks = profiles.some(({ families }) => families.includes('clock'));
    const singleFamilies = this.turns.single.flatMap(({ families }) => families);
    const spaceOf = (profile: NemesisProfile): SearchSpace =>
      this.spaces.getOrInsertComputed(
        profile,
        () => new SearchSpace(this.scenario, { ...rest, profile, skewsClocks, singleFamilies }),
      );
    const { source, k } = spaceOf(profiles[0] as NemesisProfile).turnAt(index);
    const turns = this.turns[source];
    return spaceOf(turns[k % turns.length] as NemesisProfile);
  }

  outcome(index: number): SearchOutcome {
    return this.spaceAt(index).outcome(index);
  }
}

/**
 * Returns the cycle of profiles for reactive schedules and storms. A chain can combine only the faults of one profile, so the
 * widest comes first. Another one has turns for the moves that it adds.
 */
export function reactiveTurns(profiles: readonly NemesisProfile[]): readonly NemesisProfile[] {
  const widest = profiles.toSorted((a, b) => movesOf(b).length - movesOf(a).length);
  const turns = [false, true].flatMap((unrestricted) => {
    const covered = new Set<Move>();
    return widest.flatMap((profile) => {
      if (profile.unrestricted !== unrestricted) return [];
      const before = covered.size;
      for (const move of movesOf(profile)) covered.add(move);
      return Array<NemesisProfile>(Math.ceil((covered.size - before) / 2)).fill(profile);
    });
  });
  return turns.length > 0 ? turns : profiles;
}
