/** The ways in which a search generates its schedules. */
import { NO_FAULTS } from '../../faults/nemesis/profiles.ts';
import { mix } from '../../random/mix.ts';

/**
 * - `random` draws each schedule without looking at the run.
 * - `reactive` watches a pilot run and injects faults just after rare steps.
 * - `storm` injects faults for the whole run: a bad network, many short faults, and faults after certain kinds of step.
 *   Every second one is a slow world, in which messages and writes are late.
 * - `alternate` uses these three in turn. For async nodes and programs, it inserts schedules without faults. Programs
 *   also get drills, which are sequences of faults on their calls. The faults of a timer drill outlast a timer that the
 *   run has shown.
 * - `systematic` fails each distinct call of a run once in each way, and then ends.
 */
export const SEARCH_STRATEGIES = ['alternate', 'random', 'reactive', 'systematic', 'storm'] as const;

/** The name of a strategy that generates fault schedules. */
export type SearchStrategy = (typeof SEARCH_STRATEGIES)[number];

/** A strategy, or `faultless` if the profile has no faults, so that the schedules differ only in their seeds. */
export type EffectiveStrategy = SearchStrategy | 'faultless';

export const effectiveStrategy = (strategy: SearchStrategy, profiles: readonly string[]): EffectiveStrategy =>
  strategy === 'alternate' && profiles.includes(NO_FAULTS.name) ? 'faultless' : strategy;

/** How a schedule is generated, and its number among those that are generated that way. */
export interface Turn {
  readonly source: 'random' | 'reactive' | 'storm' | 'drill' | 'timer' | 'faultless' | 'single';
  readonly k: number;
}

type Source = Turn['source'];

/** A part of a search, in which the sources take turns for a number of rounds. */
interface Phase {
  readonly sources: readonly Source[];
  readonly rounds: number;
}

/**
 * The kinds of scenario whose schedules take turns differently. `objectives` has only SLOs, which a storm does not evaluate.
 * In `recovery`, the recovery check is the only one that a storm evaluates.
 */
const SUBJECTS = ['actors', 'async', 'objectives', 'recovery', 'programs'] as const;
export type Subject = (typeof SUBJECTS)[number];

/** The first schedules have few faults, because a shallow bug is then quick to shrink. */
const FIRST_ACTOR_PHASES: readonly Phase[] = [
  { sources: ['random', 'reactive'], rounds: 1 },
  { sources: ['storm', 'storm', 'random', 'reactive'], rounds: 1 },
];

const STORMS: readonly Source[] = Array<Source>(5).fill('storm');
const ACTOR_ROUND: readonly Source[] = [...STORMS, 'random', ...STORMS, 'reactive'];

/** Many bugs of async code need only another timing, so schedules without faults come first. */
const ASYNC_PHASES: readonly Phase[] = [
  { sources: ['faultless'], rounds: 3 },
  ...FIRST_ACTOR_PHASES,
  { sources: [...ACTOR_ROUND, 'faultless'], rounds: Infinity },
];

const LATE_ROUND: readonly Source[] = [
  'storm',
  'reactive',
  'timer',
  'storm',
  'random',
  'timer',
  'storm',
  'reactive',
  'timer',
  'drill',
];

/**
 * Schedules without faults come first. They alternate with the first drills, which find most shallow bugs. The drills
 * then give way, after 22 turns. That is one for each, except with sessions, whose own drills take some of the turns.
 * Timer drills precede most random schedules, whose turns are spread over all profiles.
 */
const PROGRAM_PHASES: readonly Phase[] = [
  { sources: ['faultless', 'drill'], rounds: 2 },
  { sources: ['drill'], rounds: 6 },
  { sources: ['random', 'reactive', 'faultless'], rounds: 1 },
  { sources: ['drill', 'reactive', 'drill', 'timer'], rounds: 7 },
  { sources: ['timer', 'random', 'reactive'], rounds: 7 },
  { sources: ['faultless', ...LATE_ROUND, ...LATE_ROUND], rounds: Infinity },
];

const PHASES: Readonly<Record<Subject, readonly Phase[]>> = {
  actors: [...FIRST_ACTOR_PHASES, { sources: ACTOR_ROUND, rounds: Infinity }],
  async: ASYNC_PHASES,
  objectives: [{ sources: ['random', 'reactive'], rounds: Infinity }],
  recovery: [{ sources: ['random', 'reactive', 'random', 'reactive', 'storm'], rounds: Infinity }],
  programs: PROGRAM_PHASES,
};

/** Every second turn tries one of the `singles` single failures, until none is left. */
export function turnOf(strategy: EffectiveStrategy, index: number, subject: Subject, singles = 0): Turn {
  if (strategy !== 'alternate') return { source: strategy === 'systematic' ? 'random' : strategy, k: index };
  if (index < 2 * singles && index % 2 === 0) return { source: 'single', k: index / 2 };
  return phaseTurnOf(index - Math.min(singles, Math.ceil(index / 2)), subject);
}

function phaseTurnOf(index: number, subject: Subject): Turn {
  const earlier: Source[] = [];
  for (const { sources, rounds } of PHASES[subject]) {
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

/** The number of schedules of each source that come before its first extended run. */
const UNEXTENDED: Readonly<Record<Source, number>> = {
  storm: 0,
  random: 4,
  reactive: 4,
  drill: 22,
  timer: 4,
  faultless: Infinity,
  single: Infinity,
};

/**
 * Returns whether the faults of this turn may cover the whole workload. The other runs keep a quiet start and end, so that
 * recovery can be measured under the scenario's own load. A hash decides, because profiles take turns by `k`.
 */
export function isExtended(strategy: EffectiveStrategy, { source, k }: Turn, measuresRecovery: boolean): boolean {
  if (strategy === 'random' || strategy === 'systematic') return strategy === 'systematic';
  if (source === 'storm' && !measuresRecovery) return true;
  return k >= UNEXTENDED[source] && (mix(k) & 3) < (source === 'storm' ? 3 : 2);
}

const PREFIXES: Readonly<Record<Source, string>> = {
  random: '',
  reactive: 'r',
  storm: 'storm',
  drill: 'd',
  timer: 'e',
  faultless: 'n',
  single: 'one',
};

/**
 * Returns the seed of the run with this index, without its extension: `<seed>/k` for random schedule k, `<seed>/rk` for
 * reactive schedule k, and so on. Every systematic schedule has `<seed>/s`. A `t` after the slash varies the timing.
 */
export function runSeedOf(
  seed: string,
  strategy: EffectiveStrategy,
  index: number,
  subject: Subject,
  singles = 0,
): string {
  if (strategy === 'systematic') return `${seed}/s`;
  const { source, k } = turnOf(strategy, index, subject, singles);
  const mayVary = subject === 'programs' && (source !== 'drill' || k > 0);
  const isVaried = mayVary && (source === 'faultless' || (strategy === 'alternate' && k % 2 === 0));
  return `${seed}/${isVaried ? 't' : ''}${PREFIXES[source]}${k}`;
}

/** Returns whether the search of some scenario gives this seed to the run with this index. */
export function isRunSeed(given: string, seed: string, strategy: EffectiveStrategy, index: number): boolean {
  // Further single failures would come after this run.
  for (let singles = 0; singles <= index / 2 + 1; singles++)
    if (SUBJECTS.some((subject) => runSeedOf(seed, strategy, index, subject, singles) === given)) return true;
  return false;
}
