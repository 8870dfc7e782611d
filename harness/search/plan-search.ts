/** Turns the options of `orrery search` into its plan. */
import { availableParallelism } from 'node:os';
import {
  canonicalJson,
  ConfigError,
  nemesisOf,
  profileNamed,
  type NemesisProfile,
  type Scenario,
  type SearchStrategy,
} from '../../sim/index.ts';
import { NO_FAULTS } from '../../sim/faults/nemesis/profiles.ts';
import { defaultBudget, hasPrograms } from '../../sim/search/trials/shrink-budget.ts';
import { minimiseRunsFrom, requireInteger, seedFrom, timeFrom } from '../host/parse-values.ts';
import { shareOf, type SavedRepro, type SearchPlan, type Shard } from './search-plan.ts';
import { isDesign, runsPrograms } from '../load/loaded-scenario.ts';
import { nameOfSearch } from '../pages/file-names.ts';
import { changedParams } from '../load/command-text.ts';
import { readKnownFindings } from '../load/known-file.ts';
import { optionName, type Caller } from '../host/option-names.ts';
import type { SearchSubject } from '../../sim/search/results/tally.ts';

export interface PlanArguments extends Caller {
  readonly seed?: string | undefined;
  readonly schedules?: number | undefined;
  readonly time?: string | undefined;
  readonly jobs?: number | undefined;
  readonly bail: boolean;
  readonly profile?: readonly string[] | undefined;
  readonly strategy?: SearchStrategy | undefined;
  readonly shard: string;
  readonly checkDeterminism: boolean;
  readonly shrink: boolean;
  readonly budget?: number | undefined;
  readonly futures: number;
  /** Whether known findings are accepted. They are if it is absent. */
  readonly known?: boolean;
}

export const DEFAULT_SCHEDULES = 1_000;
/** The events of a design's default search. An event takes about 4 to 12 µs. */
const DESIGN_EVENTS = 8_000_000;
/** The default time limit of a search of programs, which suits a pull request. */
const PROGRAMS_TIME = '5m';
/** The default number of schedules for each repro of `--from`. */
const PER_REPRO = { models: 200, programs: 30 };

/** The repro of an experiment needs no schedules: its routes get all their experiments again. */
export function planAround(
  from: readonly SavedRepro[],
  args: PlanArguments,
  { one, limit }: Pick<SearchPlan, 'one' | 'limit'>,
): SearchPlan {
  const proofs = from.filter(({ repro }) => repro.experiment !== undefined);
  const { params } = ((proofs[0] ?? from[0]) as SavedRepro).repro;
  const odd = proofs.find(({ repro }) => canonicalJson(repro.params) !== canonicalJson(params));
  if (odd !== undefined)
    throw new ConfigError(
      optionName(args, 'from'),
      odd.path,
      'the same parameters in all repros of experiments; search from it separately',
    );
  if (proofs.length > 0 && !canExperiment(one.scenario, params))
    throw new ConfigError(
      optionName(args, 'from'),
      proofs[0]?.path,
      `a repro of ${one.scenario.name}, which has no load for its experiment`,
    );
  const count = from.length - proofs.length;
  const usual =
    args.time !== undefined && count > 0 ? Infinity : count * PER_REPRO[runsPrograms(one) ? 'programs' : 'models'];
  const { schedules = usual } = args;
  if (schedules < count || (count === 0 && schedules > 0))
    throw new ConfigError(
      optionName(args, 'schedules'),
      schedules,
      count === 0 ? '0 for repros of experiments' : `at least ${count}, one for each repro`,
    );
  // The repros choose the faults, so the scenario need not claim any profile.
  const plan = planOf({ ...args, schedules, bail: true }, { one, params, limit }, [profileNamed('mixed')]);
  return { ...plan, from, hasExperiments: proofs.length > 0 };
}

export function planOf(
  args: PlanArguments,
  { one, params, limit }: Pick<SearchPlan, 'one' | 'params' | 'limit'>,
  fixedProfiles?: readonly NemesisProfile[],
): SearchPlan {
  const isUnsized = args.schedules === undefined && args.strategy !== 'systematic';
  const { seed, time = isUnsized && runsPrograms(one) ? PROGRAMS_TIME : undefined } = args;
  const schedules = schedulesFrom(args);
  const shard = shardOf(args.shard);
  const { profiles, topology } = nemesisOf(one.scenario, params);
  const strategy = args.strategy ?? 'alternate';
  const hasExperiments = !skipsExperiments(args) && canExperiment(one.scenario, params);
  if (schedules === 0 && !hasExperiments)
    throw nothingToRun(args, `${one.scenario.name} has none: they need programs with a load of HTTP sessions`);
  // A shard cannot know what the others have run or found.
  const choosesSize = isUnsized && args.time === undefined && shard.of === 1;
  const stopsEarly = choosesSize && !args.bail;
  // A merge needs the whole analyses of the shards.
  const isTimed = args.time !== undefined && shard.of === 1 && !args.bail;
  return {
    one,
    seed: seedFrom(seed),
    params,
    profiles: fixedProfiles ?? profilesOf(one.scenario, profiles, args),
    strategy,
    hasExperiments,
    schedules,
    shard,
    time: timeFrom(time),
    jobs: jobsFrom(args.jobs, hasExperiments ? Infinity : shareOf(shard, schedules)),
    bail: args.bail,
    stopsEarly,
    isTimed,
    maxEvents: choosesSize && isDesign(one) ? DESIGN_EVENTS : undefined,
    known: args.known === false ? undefined : readKnownFindings(one, topology.nodes),
    needsDigests: args.checkDeterminism,
    countsEvents: (stopsEarly || isTimed) && args.budget === undefined,
    followsCost: args.budget === undefined && hasPrograms(topology),
    minimiseRuns: minimiseRunsFrom(args, defaultBudget(topology)),
    futures: requireInteger('--futures', args.futures, 0),
    limit,
  };
}

export const skipsExperiments = ({ profile, strategy = 'alternate' }: PlanArguments): boolean =>
  profile !== undefined || strategy !== 'alternate';

export const nothingToRun = (args: Caller, reason: string): ConfigError =>
  new ConfigError(
    optionName(args, 'schedules'),
    0,
    `an integer of at least 1, because 0 runs only the experiments, and ${reason}`,
  );

export const canExperiment = (scenario: Scenario, params: SearchPlan['params']): boolean =>
  nemesisOf(scenario, params).topology.nodes.some(({ experiments }) => experiments);

export function schedulesFrom(args: Pick<PlanArguments, 'schedules' | 'time' | 'strategy' | 'isForTest'>): number {
  const { schedules, time, strategy } = args;
  if (schedules === undefined) return time === undefined && strategy !== 'systematic' ? DEFAULT_SCHEDULES : Infinity;
  return schedules === Infinity ? schedules : requireInteger(optionName(args, 'schedules'), schedules, 0);
}

/** Uses at most one worker per schedule, because starting a worker takes longer than most schedules. */
const jobsFrom = (given: number | undefined, schedules: number): number =>
  Math.max(1, Math.min(schedules, requireInteger('--jobs', given ?? availableParallelism())));

function profilesOf(
  scenario: Scenario,
  claimed: readonly NemesisProfile[],
  args: PlanArguments,
): readonly NemesisProfile[] {
  const { profile, strategy = 'alternate' } = args;
  if (profile?.some((name) => name !== NO_FAULTS.name)) rejectExercise(scenario, optionName(args, 'profile'), profile);
  if (strategy !== 'alternate') rejectExercise(scenario, optionName(args, 'strategy'), strategy);
  if (args.profile !== undefined) return profilesNamed(args.profile, optionName(args, 'profile'));
  if (claimed.length > 0) return alone(claimed, `scenario ${scenario.name}: nemesis.profiles`);
  if ((args.strategy ?? 'alternate') === 'alternate') return [NO_FAULTS];
  throw new ConfigError(
    optionName(args, 'profile'),
    undefined,
    `a profile name, because the strategy ${args.strategy} injects faults, and ${scenario.name} lists no profile`,
  );
}

export function profilesNamed(names: readonly string[], option: string): readonly NemesisProfile[] {
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice !== undefined) throw new ConfigError(option, twice, 'each profile only once');
  return alone(
    names.map((name) => profileNamed(name, option)),
    option,
  );
}

/** Rejects `none` beside other profiles, because it selects other schedules and cannot take turns with them. */
function alone(profiles: readonly NemesisProfile[], option: string): readonly NemesisProfile[] {
  if (profiles.length === 1 || !profiles.includes(NO_FAULTS)) return profiles;
  throw new ConfigError(
    option,
    profiles.map(({ name }) => name),
    `either ${NO_FAULTS.name} or profiles with faults`,
  );
}

/** Returns whether the search is meant to inject faults, but no fault of its profiles applies to any node. */
export function lacksTargets(plan: SearchPlan, { reach, restrictions }: SearchSubject): boolean {
  if (plan.schedules === 0 || plan.from !== undefined || searchesWorkload(plan)) return false;
  if (plan.profiles.includes(NO_FAULTS) && plan.strategy === 'alternate') return false;
  return [...Object.values(reach), restrictions?.sparedNodes ?? []].every(({ length }) => length === 0);
}

export const isExercise = ({ needs }: Scenario): boolean => needs?.report === 'exercise';

/** Rejects an option that chooses faults or event orders. */
export function rejectExercise(scenario: Scenario, option: string, value: unknown): void {
  if (!isExercise(scenario)) return;
  throw new ConfigError(
    option,
    value,
    `no such option, because ${scenario.name} is an exercise, which generates its own calls and failures`,
  );
}

export const searchesWorkload = ({ one }: SearchPlan): boolean => one.scenario.needs?.search === 'workload';

function shardOf(word: string): Shard {
  const [, number, of] = /^(\d+)\/(\d+)$/.exec(word) ?? [];
  const shard = { number: Number(number), of: Number(of) };
  if (shard.number >= 1 && shard.number <= shard.of) return shard;
  throw new ConfigError('--shard', word, 'i/n with 1 ≤ i ≤ n, such as 1/4');
}

/** Returns the base name of the files of a search. */
export function searchName({ one: { scenario }, seed, params, profiles, strategy, from }: SearchPlan): string {
  const names = profiles.map(({ name }) => name);
  const usual =
    nemesisOf(scenario, params)
      .profiles.map(({ name }) => name)
      .join() || NO_FAULTS.name;
  const choices = [...(names.join() === usual ? [] : names), ...(strategy === 'alternate' ? [] : [strategy])];
  return nameOfSearch(scenario.name, seed, from ? ['from'] : choices, changedParams(scenario, params));
}
