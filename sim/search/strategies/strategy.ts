/** The ways in which a search generates its schedules. */

/**
 * - `random` draws each schedule without looking at the run.
 * - `reactive` watches a pilot run and injects faults just after rare steps.
 * - `alternate` uses them in turn: schedule 2k is random schedule k, and schedule 2k + 1 is reactive schedule k. For
 *   programs, it inserts drills, which are sequences of faults on their calls.
 * - `systematic` fails each distinct call of a run once in each way, and then ends.
 */
export const SEARCH_STRATEGIES = ['alternate', 'random', 'reactive', 'systematic'] as const;

/** The name of a strategy that generates fault schedules. */
export type SearchStrategy = (typeof SEARCH_STRATEGIES)[number];

/** How a schedule is generated, and its number among those that are generated that way. */
export interface Turn {
  readonly source: 'random' | 'reactive' | 'drill';
  readonly k: number;
}

/** A search of programs starts with this many drills. After them, every third schedule is one. */
const OPENING_DRILLS = 12;

export function turnOf(strategy: SearchStrategy, index: number, hasDrills: boolean): Turn {
  if (strategy !== 'alternate') return { source: strategy === 'reactive' ? strategy : 'random', k: index };
  const opening = hasDrills ? OPENING_DRILLS : 0;
  if (index < opening) return { source: 'drill', k: index };
  const period = hasDrills ? 3 : 2;
  const [k, place] = [Math.floor((index - opening) / period), (index - opening) % period];
  return place === 2 ? { source: 'drill', k: opening + k } : { source: place === 0 ? 'random' : 'reactive', k };
}

/**
 * Returns the seed of the run with this index: `<seed>/k` for random schedule k, `<seed>/rk` for reactive schedule k,
 * `<seed>/dk` for drill k, and `<seed>/s` for every systematic schedule.
 */
export function runSeedOf(seed: string, strategy: SearchStrategy, index: number, hasDrills: boolean): string {
  if (strategy === 'systematic') return `${seed}/s`;
  const { source, k } = turnOf(strategy, index, hasDrills);
  return `${seed}/${{ random: '', reactive: 'r', drill: 'd' }[source]}${k}`;
}
