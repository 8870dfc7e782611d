/**
 * RocksDB's universal compaction. All sorted runs form one list, newest first, and only adjacent runs are merged.
 * Compaction starts at `compactionTrigger` runs. The first of three rules that applies picks the inputs: size
 * amplification, size ratio, then run count.
 */
import { checkOptions, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Merge } from './compaction.ts';

/** The options of universal compaction. The names and defaults are RocksDB's. */
export interface UniversalOptions {
  /**
   * A run is merged with the newer runs if it is at most this many per cent larger than their total.
   * @defaultValue `1`
   */
  readonly sizeRatio?: number;
  /**
   * The minimum number of runs that the size ratio rule merges. At least 2.
   * @defaultValue `2`
   */
  readonly minMergeWidth?: number;
  /**
   * All runs are merged when the total size of the newer runs reaches this percentage of the oldest run.
   * @defaultValue `200`
   */
  readonly maxSizeAmplificationPercent?: number;
}

const OPTIONS: OptionFields<UniversalOptions> = {
  sizeRatio: true,
  minMergeWidth: true,
  maxSizeAmplificationPercent: true,
};

/**
 * Applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function universalSettings(options: UniversalOptions = {}): Required<UniversalOptions> {
  checkOptions(options, OPTIONS, 'lsm.universal');
  const { sizeRatio = 1, minMergeWidth = 2, maxSizeAmplificationPercent: percent = 200 } = options;
  return {
    sizeRatio: numberWithin(sizeRatio, 'lsm.universal.sizeRatio', { min: 0 }),
    minMergeWidth: wholeNumber(minMergeWidth, 'lsm.universal.minMergeWidth', { min: 2 }),
    maxSizeAmplificationPercent: numberWithin(percent, 'lsm.universal.maxSizeAmplificationPercent', { min: 0 }),
  };
}

/** Returns the next compaction, or undefined if none is due. `sizes` lists the row count of each run, newest first. */
export function nextUniversalMerge(
  sizes: readonly number[],
  compactionTrigger: number,
  { sizeRatio, minMergeWidth, maxSizeAmplificationPercent }: Required<UniversalOptions>,
): Merge | undefined {
  if (sizes.length < Math.max(2, compactionTrigger)) return undefined;
  const merge = (first: number, runs: number): Merge => ({
    from: 0,
    into: 0,
    runs,
    older: sizes.length - first - runs,
  });
  const newer = sizes.slice(0, -1).reduce((sum, rows) => sum + rows, 0);
  if (100 * newer >= maxSizeAmplificationPercent * (sizes.at(-1) as number)) return merge(0, sizes.length);
  for (let first = 0; first < sizes.length; first++) {
    const runs = alikeRuns(sizes.slice(first), sizeRatio);
    if (runs >= minMergeWidth) return merge(first, runs);
  }
  const surplus = sizes.length - Math.max(1, compactionTrigger);
  return surplus > 0 ? merge(0, surplus + 1) : undefined;
}

/** Counts the leading runs that are each at most `sizeRatio` per cent larger than the total of the runs before them. */
function alikeRuns(sizes: readonly number[], sizeRatio: number): number {
  let together = 0;
  for (const [at, rows] of sizes.entries()) {
    if (at > 0 && 100 * rows > (100 + sizeRatio) * together) return at;
    together += rows;
  }
  return sizes.length;
}
