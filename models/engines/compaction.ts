/**
 * Which sorted tables of a log-structured merge-tree are merged next. Level 0 has what memory tables were flushed to; each level holds `ratio`
 * times as much as the one before it.
 *
 * - `levelled` (LevelDB, RocksDB): one run a level from level 1 on. What is gathered in level 0 is merged with level 1; a level that is full is merged
 *   with the next. Few tables to read, many rewritten.
 * - `tiered` (Cassandra's size-tiered): `ratio` runs of a level become one of the next. The opposite.
 * - `lazy-levelled` (Dayan and Idreos, "Dostoevsky", SIGMOD 2018): tiered, with one run in the last level, where most of the rows are.
 *
 * Whole levels are merged, not ranges of keys. `time-window` and `fifo` go by age: windows.ts. `universal`: universal-compaction.ts.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';

/** The policies. */
export type Compaction = 'levelled' | 'tiered' | 'lazy-levelled' | 'universal' | 'time-window' | 'fifo';

export interface CompactionSettings {
  readonly compaction: Compaction;
  /** T, by which each level is larger than the one before. */
  readonly ratio: number;
  /** Rows of a memory table. */
  readonly memoryRows: number;
  /** Runs in level 0 that are merged with level 1; 0: memory tables are merged with level 1 as they are flushed. `levelled` only. */
  readonly gather: number;
  /** What a level may hold: `staticTargets` or `dynamicTargets`. `levelled` only. */
  readonly targets: 'static' | 'dynamic';
}

/** Makes one run of several. */
export interface Merge {
  /** Their level. */
  readonly from: number;
  /** How many, the oldest of the level. */
  readonly runs: number;
  /** Of the level, so many that are older still and stay as they are. Default 0. */
  readonly older?: number;
  /** A level whose runs are all merged with them. */
  readonly also?: number;
  /** Level of the new run: it is the newest there, or has the place of the others if it is theirs. */
  readonly into: number;
}

/** The next merge, given the rows of each run by level, newest first; undefined: none is due. */
export function nextMerge(levels: readonly (readonly number[])[], settings: CompactionSettings): Merge | undefined {
  const { compaction, ratio, gather } = settings;
  const targets = compaction === 'levelled' ? levelTargets(levels, settings) : [];
  for (const [from, runs] of levels.entries()) {
    if (runs.length === 0) continue;
    const into = from + 1;
    if (compaction === 'levelled') {
      const isFull = from === 0 ? runs.length >= gather : sum(runs) >= (targets[from - 1] as number);
      if (isFull) return { from, runs: runs.length, also: into, into };
    } else if (runs.length >= ratio) {
      const oldest = { from, runs: ratio, into };
      return compaction === 'tiered' ? oldest : lazily(oldest, levels, settings);
    }
  }
  return undefined;
}

/** Rows from which levels 1, 2, … are full. The last one has its static target either way: beyond that the tree gets another level. */
function levelTargets(
  levels: readonly (readonly number[])[],
  { targets, ratio, memoryRows }: CompactionSettings,
): readonly (number | undefined)[] {
  const last = levels.findLastIndex((runs) => runs.length > 0);
  const shape = { base: memoryRows * ratio, ratio, sizes: levels.slice(1, last + 1).map(sum) };
  const fixed = fromFirstLevel(shape);
  return targets === 'static' ? fixed : [...fromLastLevel(shape).slice(0, -1), fixed.at(-1)];
}

/** The last level has one run; once that is as large as one of the level after it, it goes there. */
function lazily(merge: Merge, levels: readonly (readonly number[])[], settings: CompactionSettings): Merge {
  const last = levels.findLastIndex((runs) => runs.length > 0);
  if (merge.into !== last) return merge;
  const rows = sum(levels[last] ?? []) + sum((levels[merge.from] ?? []).slice(-merge.runs));
  const isLarge = rows >= settings.memoryRows * power(settings.ratio, last + 1);
  return { ...merge, also: last, into: isLarge ? last + 1 : last };
}

/** Exact while the result is. */
const power = (base: number, exponent: number): number => (exponent <= 0 ? 1 : base * power(base, exponent - 1));

const sum = (rows: readonly number[]): number => rows.reduce((total, n) => total + n, 0);

export interface LevelTargetOptions {
  /** Most that the first level that is used may hold, in any unit. */
  readonly base: number;
  /** By which each level is larger. */
  readonly ratio: number;
  /** What levels 1, 2, … hold; as many as there can be. */
  readonly sizes: readonly number[];
}

const LEVEL_TARGET_OPTIONS: OptionFields<LevelTargetOptions> = {
  base: 'a number above 0',
  ratio: 'a number above 1',
  sizes: 'a list of what the levels hold',
};

/** How much levels 1, 2, … may hold, where each is `ratio` times the one before. */
export function staticTargets(options: LevelTargetOptions): readonly number[] {
  checkOptions(options, LEVEL_TARGET_OPTIONS, 'staticTargets');
  return fromFirstLevel(options);
}

const fromFirstLevel = ({ base, ratio, sizes }: LevelTargetOptions): readonly number[] =>
  sizes.map((_, i) => base * power(ratio, i));

/**
 * How much levels 1, 2, … may hold when that follows from what the last one has (RocksDB's `level_compaction_dynamic_level_bytes`), so that the levels
 * above it have a tenth of the rows, whatever there is; undefined: the level is not used yet.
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

/** Rows or bytes on disk for each that the last level has: that one has nearly all that is there. */
export const levelSpace = (sizes: readonly number[]): number => sum(sizes) / (sizes.at(-1) ?? 0);
