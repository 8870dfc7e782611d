/** The ways in which a search generates its schedules. */

/**
 * - `random` draws each schedule without looking at the run.
 * - `reactive` watches a pilot run and injects faults just after rare steps.
 * - `alternate` uses them in turn: schedule 2k is random schedule k, and schedule 2k + 1 is reactive schedule k. For
 *   programs, it inserts schedules without faults, and drills, which are sequences of faults on their calls.
 * - `systematic` fails each distinct call of a run once in each way, and then ends.
 */
export const SEARCH_STRATEGIES = ['alternate', 'random', 'reactive', 'systematic'] as const;

/** The name of a strategy that generates fault schedules. */
export type SearchStrategy = (typeof SEARCH_STRATEGIES)[number];

/** How a schedule is generated, and its number among those that are generated that way. */
export interface Turn {
  readonly source: 'random' | 'reactive' | 'drill' | 'faultless';
  readonly k: number;
}

type Source = Turn['source'];

/** A part of a search, in which the sources take turns for a number of rounds. */
interface Phase {
  readonly sources: readonly Source[];
  readonly rounds: number;
}

const MODEL_PHASES: readonly Phase[] = [{ sources: ['random', 'reactive'], rounds: Infinity }];

const LATE_ROUND: readonly Source[] = ['reactive', 'random', 'reactive', 'drill', 'reactive', 'random'];

/**
 * Schedules without faults come first. They alternate with the first drills, which find most shallow bugs. The drills
 * then give way, after 22 turns. That is one for each, except with sessions, whose own drills take some of the turns.
 */
const PROGRAM_PHASES: readonly Phase[] = [
  { sources: ['faultless', 'drill'], rounds: 2 },
  { sources: ['drill'], rounds: 6 },
  { sources: ['random', 'reactive', 'faultless'], rounds: 1 },
  { sources: ['drill', 'reactive', 'drill', 'random'], rounds: 7 },
  { sources: ['faultless', ...LATE_ROUND, ...LATE_ROUND], rounds: Infinity },
];

export function turnOf(strategy: SearchStrategy, index: number, hasPrograms: boolean): Turn {
  if (strategy !== 'alternate') return { source: strategy === 'reactive' ? strategy : 'random', k: index };
  const earlier: Source[] = [];
  for (const { sources, rounds } of hasPrograms ? PROGRAM_PHASES : MODEL_PHASES) {
    const offset = index - earlier.length;
    const round = Math.floor(offset / sources.length);
    if (round < rounds) {
      const place = offset % sources.length;
      const source = sources[place] as Source;
      const countIn = (list: readonly Source[]): number => list.filter((one) => one === source).length;
      return { source, k: countIn(earlier) + round * countIn(sources) + countIn(sources.slice(0, place)) };
    }
    for (let i = 0; i < rounds; i++) earlier.push(...sources);
  }
  throw new Error('the last phase has no end');
}

/**
 * Returns the seed of the run with this index: `<seed>/k` for random schedule k, `<seed>/rk` for reactive schedule k,
 * `<seed>/dk` for drill k, `<seed>/nk` for a schedule with no fault, and `<seed>/s` for every systematic schedule. A `t`
 * after the slash varies the timing of programs.
 */
export function runSeedOf(seed: string, strategy: SearchStrategy, index: number, hasPrograms: boolean): string {
  if (strategy === 'systematic') return `${seed}/s`;
  const { source, k } = turnOf(strategy, index, hasPrograms);
  const mayVary = hasPrograms && strategy === 'alternate' && (source !== 'drill' || k > 0);
  const isVaried = mayVary && (source === 'faultless' || k % 2 === 0);
  return `${seed}/${isVaried ? 't' : ''}${{ random: '', reactive: 'r', drill: 'd', faultless: 'n' }[source]}${k}`;
}
