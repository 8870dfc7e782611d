/**
 * Priority levels, as in Envoy: requests go to the first level while it is healthy enough, and spill over to the next
 * as it degrades.
 *
 * A level's health is its available fraction of backends times `overProvisioning`, capped at 1. With 1.4, a level can
 * lose two sevenths of its backends before any traffic leaves it. Each level takes as much of the remaining load as its
 * health allows. If the total health is below 1, the load is split in proportion to health, and only then can a level
 * enter panic mode.
 */
import {
  ConfigError,
  checkOptions,
  numberWithin,
  wholeNumber,
  type OptionFields,
  type RandomStream,
} from '../../sim/index.ts';
import { sum } from '../../sim/base/collections.ts';

export interface PriorityOptions {
  /** The priority level of each backend. Level 0 is preferred. */
  readonly levels: readonly number[];
  /**
   * The overprovisioning factor by which a level's healthy fraction is multiplied, at least 1.
   * @defaultValue `1.4`
   */
  readonly overProvisioning?: number;
}

const PRIORITY_OPTIONS: OptionFields<PriorityOptions> = {
  levels: 'a list with one level for each backend',
  overProvisioning: true,
};

/** The priority level selected for an attempt. */
export interface ChosenLevel<B> {
  readonly members: readonly B[];
  /** True if all levels together are not healthy enough for the whole load. */
  readonly mayPanic: boolean;
}

/** Validated priority options. */
export interface PriorityLevels {
  /** Selects the level for the next attempt, preferring levels that have an available, untried backend. */
  choose<B extends { readonly index: number }>(
    backends: readonly B[],
    isUsable: (backend: B) => boolean,
    isTried: (backend: B) => boolean,
    random: RandomStream,
  ): ChosenLevel<B>;
}

/**
 * Validates the priority options.
 * @throws ConfigError if an option is invalid.
 */
export function priorityLevels(
  options: PriorityOptions,
  backends: number,
  field = 'balancer.priorities',
): PriorityLevels {
  checkOptions(options, PRIORITY_OPTIONS, field);
  const { levels, overProvisioning = 1.4 } = options;
  if (!Array.isArray(levels) || levels.length !== backends)
    throw new ConfigError(`${field}.levels`, levels, `${backends} levels, one for each backend`);
  for (const [i, level] of levels.entries()) wholeNumber(level, `${field}.levels[${i}]`, { min: 0 });
  numberWithin(overProvisioning, `${field}.overProvisioning`, { min: 1 });
  const ascending = [...new Set(levels)].toSorted((a, b) => a - b);
  return {
    choose(all, isUsable, isTried, random) {
      const groups = ascending
        .map((level) => all.filter(({ index }) => levels[index] === level))
        .filter(({ length }) => length > 0);
      const health = groups.map((group) =>
        Math.min(1, (overProvisioning * group.filter(isUsable).length) / group.length),
      );
      const mayPanic = sum(health) < 1;
      const isOpen = (group: typeof all): boolean => group.some((one) => isUsable(one) && !isTried(one));
      const loads = levelLoads(health).map((load, i) => (isOpen(groups[i] as typeof all) ? load : 0));
      const members =
        drawn(groups, loads, random) ?? groups.find(isOpen) ?? groups.find((group) => !group.every(isTried)) ?? all;
      return { members, mayPanic };
    },
  };
}

/** Returns the fraction of the load for each level. The fractions sum to 1 unless no level is healthy. */
function levelLoads(health: readonly number[]): number[] {
  const total = Math.min(1, sum(health));
  let left = total === 0 ? 0 : 1;
  return health.map((one) => {
    const load = Math.min(left, one / (total || 1));
    left -= load;
    return load;
  });
}

/** Samples a group with probability proportional to its load. Uses no random number if only one group has load. */
function drawn<T>(groups: readonly T[], loads: readonly number[], random: RandomStream): T | undefined {
  const loaded = groups.flatMap((group, i) => ((loads[i] as number) > 0 ? [{ group, load: loads[i] as number }] : []));
  if (loaded.length < 2) return loaded[0]?.group;
  let at = random.next() * sum(loaded.map(({ load }) => load));
  return (loaded.find(({ load }) => (at -= load) < 0) ?? loaded.at(-1))?.group;
}
