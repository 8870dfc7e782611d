/**
 * Block compaction and retention for a time-series store. A new block covers one interval. Blocks are merged into
 * larger ones, so that a long query opens few files, and a block is deleted once all its samples have expired. The
 * block ranges follow Prometheus: each is three times the previous one, up to a tenth of the retention or 31 days. They
 * are aligned, so each interval belongs to one block of each size.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { encodeSamples, type Sample, type SampleChunk } from './time-series-chunk.ts';
import type { Block, TimeSeriesSettings } from './time-series-state.ts';

const LONGEST = 31 * 24 * 3_600_000;

export interface BlockRangeOptions {
  /** The time range of a new block, in milliseconds. */
  readonly interval: number;
  /** The retention period of samples, in milliseconds. */
  readonly retention: number;
}

const BLOCK_RANGE_OPTIONS: OptionFields<BlockRangeOptions> = {
  interval: 'an integer number of milliseconds',
  retention: 'an integer number of milliseconds',
};

/** Returns the time ranges that the blocks of a time-series store can cover, in milliseconds, smallest first. */
export function blockRanges(options: BlockRangeOptions): readonly number[] {
  checkOptions(options, BLOCK_RANGE_OPTIONS, 'blockRanges');
  const interval = wholeNumber(options.interval, 'blockRanges.interval', { max: 2 ** 31 });
  const retention = wholeNumber(options.retention, 'blockRanges.retention', { max: Infinity });
  const most = Math.min(LONGEST, retention / 10);
  const ranges = [interval];
  for (let range = 3 * interval; range <= most; range *= 3) ranges.push(range);
  return ranges;
}

/**
 * Returns the next blocks to merge, or undefined if none are due. It skips the newest block and the range that will
 * contain it.
 */
export function nextBlockMerge(blocks: readonly Block[], ranges: readonly number[]): readonly Block[] | undefined {
  const newest = blocks.at(-1)?.from ?? 0;
  for (const range of ranges.slice(1)) {
    const spanOf = (block: Block | undefined): number => Math.floor((block?.from ?? Infinity) / range);
    for (const [i, block] of blocks.entries()) {
      const span = spanOf(block);
      if (spanOf(blocks[i + 1]) === span && (span + 1) * range <= newest)
        return blocks.slice(i).filter((other) => spanOf(other) === span);
    }
  }
  return undefined;
}

/** Returns the blocks to delete: those that have fully expired, and the oldest ones beyond the size limit. */
export function expiredBlocks(
  blocks: readonly Block[],
  { retention, keepBytes }: Pick<TimeSeriesSettings, 'retention' | 'keepBytes'>,
): readonly Block[] {
  const end = blocks.at(-1)?.before ?? 0;
  let bytes = 0;
  let kept = blocks.length;
  while (kept > 0) {
    const block = blocks[kept - 1] as Block;
    bytes += block.bytes;
    if (end - block.before >= retention || bytes > keepBytes) break;
    kept--;
  }
  return blocks.slice(0, kept);
}

/** Adds the size in bytes to a block. */
export function blockFrom(block: Omit<Block, 'file' | 'bytes'>): Omit<Block, 'file'> {
  let bytes = 0;
  for (const chunks of block.series.values()) for (const { bits } of chunks) bytes += Math.ceil(bits / 8);
  return { ...block, bytes };
}

/** Counts the samples in a block. */
export function samplesIn({ series }: Pick<Block, 'series'>): number {
  let count = 0;
  for (const chunks of series.values()) for (const { samples } of chunks) count += samples;
  return count;
}

/** Encodes time-ordered samples as one chunk per non-empty interval. */
export function chunksOf(samples: readonly Sample[], interval: number): readonly SampleChunk[] {
  const byStart = Map.groupBy(samples, ([time]) => time - (time % interval));
  return [...byStart].map(([start, some]) => encodeSamples(start, some, interval));
}
