/**
 * Compaction strategies, which choose the SSTables of an LSM tree to merge next. Memtables are flushed to level 0, and
 * each level holds `ratio` times as much as the previous one.
 *
 * - `levelled` (LevelDB, RocksDB): each level from 1 on has one sorted run. Level 0 is merged into level 1, and a full
 *   level into the next one. Read amplification is low and write amplification is high.
 * - `tiered` (Cassandra's size-tiered): `ratio` runs of one level become one run of the next. Write amplification is
 *   low and read amplification is high.
 * - `lazy-levelled` (Dayan and Idreos, "Dostoevsky", SIGMOD 2018): tiered, but with one run in the last level, which
 *   holds most rows.
 *
 * Compaction merges whole levels, not key ranges. See time-window-compaction.ts for `time-window` and `fifo`, and
 * universal-compaction.ts for `universal`.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { sum } from '../../sim/base/collections.ts';

/** The compaction strategies of an LSM tree. */
export type Compaction = 'levelled' | 'tiered' | 'lazy-levelled' | 'universal' | 'time-window' | 'fifo';

export interface CompactionSettings {
  readonly compaction: Compaction;
  /** The size ratio between adjacent levels (T in the literature). */
  readonly ratio: number;
  /** The number of rows in a full memtable. */
  readonly memoryRows: number;
  /**
   * The number of runs in level 0 that triggers a merge with level 1. With 0, memtables are flushed directly into level
   * 1. Only for `levelled`.
   */
  readonly compactionTrigger: number;
  /** Selects `staticTargets` or `dynamicTargets` as the level size limits. Only for `levelled`. */
  readonly targets: 'static' | 'dynamic';
}

/** A compaction that merges several sorted runs into one. */
export interface Merge {
  /** The level of the input runs. */
  readonly from: number;
  /** The number of input runs. They are the oldest of the level, apart from `older`. */
  readonly runs: number;
  /**
   * The number of even older runs in the level that are not merged.
   * @defaultValue `0`
   */
  readonly older?: number;
  /** A second level whose runs are all merged too. */
  readonly also?: number;
  /**
   * The level of the output run. The output becomes the newest run there, or replaces the inputs if this equals `from`.
   */
  readonly into: number;
}

/**
 * Returns the next compaction, or undefined if none is due. `levels` lists the row count of each run by level, newest
 * first.
 */
export function nextMerge(levels: readonly (readonly number[])[], settings: CompactionSettings): Merge | undefined {
  const { compaction, ratio, compactionTrigger } = settings;
  const targets = compaction === 'levelled' ? levelTargets(levels, settings) : [];
  for (const [from, runs] of levels.entries()) {
    if (runs.length === 0) continue;
    const into = from + 1;
    if (compaction === 'levelled') {
      const isFull = from === 0 ? runs.length >= compactionTrigger : sum(runs) >= (targets[from - 1] as number);
      if (isFull) return { from, runs: runs.length, also: into, into };
    } else if (runs.length >= ratio) {
      const oldest = { from, runs: ratio, into };
      return compaction === 'tiered' ? oldest : lazily(oldest, levels, settings);
    }
  }
  return undefined;
}

/**
 * Returns the row counts at which levels 1, 2, … are full. The last level always uses its static target; beyond that,
 * the tree gains a level.
 */
function levelTargets(
  levels: readonly (readonly number[])[],
  { targets, ratio, memoryRows }: CompactionSettings,
): readonly (number | undefined)[] {
  const last = levels.findLastIndex((runs) => runs.length > 0);
  const shape = { base: memoryRows * ratio, ratio, sizes: levels.slice(1, last + 1).map(sum) };
  const fixed = fromFirstLevel(shape);
  return targets === 'static' ? fixed : [...fromLastLevel(shape).slice(0, -1), fixed.at(-1)];
}

/** Keeps a single run in the last level, and moves it down a level once it is large enough for that level. */
function lazily(merge: Merge, levels: readonly (readonly number[])[], settings: CompactionSettings): Merge {
  const last = levels.findLastIndex((runs) => runs.length > 0);
  if (merge.into !== last) return merge;
  const rows = sum(levels[last] ?? []) + sum((levels[merge.from] ?? []).slice(-merge.runs));
  const isLarge = rows >= settings.memoryRows * power(settings.ratio, last + 1);
  return { ...merge, also: last, into: isLarge ? last + 1 : last };
}

/** Computes an integer power by multiplication, which is exact as long as the result is representable. */
const power = (base: number, exponent: number): number => (exponent <= 0 ? 1 : base * power(base, exponent - 1));

export interface LevelTargetOptions {
  /** The maximum size of the first level in use, in any unit. */
  readonly base: number;
  /** The size ratio between adjacent levels. */
  readonly ratio: number;
  /** The current sizes of levels 1, 2, …, with one entry for every possible level. */
  readonly sizes: readonly number[];
}

const LEVEL_TARGET_OPTIONS: OptionFields<LevelTargetOptions> = {
  base: 'a number above 0',
  ratio: 'a number above 1',
  sizes: 'a list of level sizes',
};

/** Returns the target sizes of levels 1, 2, … of an LSM tree, where each is `ratio` times the previous one. */
export function staticTargets(options: LevelTargetOptions): readonly number[] {
  checkOptions(options, LEVEL_TARGET_OPTIONS, 'staticTargets');
  return fromFirstLevel(options);
}

const fromFirstLevel = ({ base, ratio, sizes }: LevelTargetOptions): readonly number[] =>
  sizes.map((_, i) => base * power(ratio, i));

/**
 * Returns the target sizes of levels 1, 2, … derived from the size of the last level, like RocksDB's
 * `level_compaction_dynamic_level_bytes`. With a ratio of 10, the upper levels hold about a tenth of the rows at any
 * data size. Undefined marks a level that is not in use yet. Integer sizes are rounded as RocksDB rounds bytes.
 */
export function dynamicTargets(options: LevelTargetOptions): readonly (number | undefined)[] {
  checkOptions(options, LEVEL_TARGET_OPTIONS, 'dynamicTargets');
  return fromLastLevel(options);
}

function fromLastLevel({ base, ratio, sizes }: LevelTargetOptions): readonly (number | undefined)[] {
  const largest = Math.max(0, ...sizes);
  if (largest === 0) return sizes.map((_, i) => (i === sizes.length - 1 ? base : undefined));
  let first = sizes.findIndex((size) => size > 0);
  // RocksDB counts whole bytes. Fractional sizes are in a larger unit, in which its rounding does not show.
  const isWhole = [base, ...sizes].every((size) => Number.isInteger(size));
  const rounded = (size: number): number => (isWhole ? Math.floor(size) : size);
  let size = largest;
  for (let level = sizes.length - 1; level > first; level--) size = rounded(size / ratio);
  const smallest = rounded(base / ratio);
  if (size <= smallest) size = smallest + (isWhole ? 1 : 0);
  while (first > 0 && size > base) {
    first--;
    size = rounded(size / ratio);
  }
  const targets: (number | undefined)[] = sizes.slice(0, first).map(() => undefined);
  for (size = Math.min(size, base); targets.length < sizes.length; size = rounded(size * ratio))
    targets.push(Math.max(base, size));
  return targets;
}

/**
 * Estimates the space amplification of an LSM tree: the total size divided by the size of the last level, which holds
 * nearly all live data.
 */
export const levelSpace = (sizes: readonly number[]): number => sum(sizes) / (sizes.at(-1) ?? 0);
