/** Finds the single fault profile that needs the fewest schedules for a bug. */
import { median } from '../base/statistics.ts';
import type { Measurement, Search } from './search.ts';

export interface BestProfile {
  readonly profile: string;
  /** The median over the seeds. */
  readonly schedules: number;
}

interface Candidates {
  readonly profiles: readonly string[];
  readonly seeds: readonly string[];
  readonly most: number;
}

/** Returns undefined if no profile finds the bug with most seeds. A profile stops once it cannot beat the best so far. */
export function bestProfile(
  { profiles, seeds, most }: Candidates,
  measure: (search: Required<Pick<Search, 'profile' | 'seed' | 'most'>>) => Measurement,
): BestProfile | undefined {
  let best: BestProfile | undefined;
  for (const profile of profiles) {
    // The median of an even number of seeds is the mean of two, and one of them may exceed it.
    const budget = Math.min(most, (best?.schedules ?? most) * (seeds.length % 2 === 0 ? 2 : 1));
    const counts: number[] = [];
    for (const seed of seeds) {
      const { found, schedules } = measure({ profile, seed, most: budget });
      counts.push(found === undefined ? Infinity : schedules);
      if (2 * counts.filter((count) => count === Infinity).length >= seeds.length) break;
    }
    const schedules = median(counts);
    if (schedules < (best?.schedules ?? Infinity)) best = { profile, schedules };
  }
  return best;
}
