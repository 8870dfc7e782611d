/** The in-memory and on-disk state of the time-series engine. Times are integer milliseconds. */
import type { EngineState } from './engine.ts';
import { decodeSamples, type SampleChunk } from './time-series-chunk.ts';
import type { SampleChange } from './time-series-key.ts';
import type { LogEnd, LogRecovery, LogStart } from './write-ahead-log.ts';

/** The options of `timeSeries`, with defaults applied. */
export interface TimeSeriesSettings {
  readonly interval: number;
  /** The time ranges of blocks: the interval, followed by the larger ranges that compaction produces. */
  readonly ranges: readonly number[];
  readonly retention: number;
  readonly keepBytes: number;
  readonly outOfOrder: number;
  readonly duplicates: 'refuse' | 'replace';
  readonly maxSeries: number;
  readonly recovery: LogRecovery;
}

/** The samples of a series by timestamp. Null is a tombstone for a sample in a block. */
export type Samples = Map<number, number | null>;

/** A series in the in-memory head. */
export interface HeadSeries {
  /** The timestamp of the newest sample. */
  last: number;
  samples: Samples;
}

/** The samples on disk for the time range from `from` (inclusive) to `before` (exclusive). */
export interface Block {
  /** The number of the block's file. */
  readonly file: number;
  readonly from: number;
  readonly before: number;
  /** The total size of the chunks, in bytes. */
  readonly bytes: number;
  /** The chunks of each series in time order, one per interval. */
  readonly series: ReadonlyMap<string, readonly SampleChunk[]>;
}

/** The state of a `timeSeries` engine, as plain data. */
export interface TimeSeriesState extends EngineState {
  /** The head: the samples that are not in a block yet. */
  head: Map<string, HeadSeries>;
  /** The samples that were cut from the head and are being written to blocks. */
  frozen: ReadonlyMap<string, HeadSeries> | undefined;
  /** The blocks, in time order and without overlaps. */
  blocks: readonly Block[];
  /** The time at which the head was last cut. Older samples have left the head, unless they arrived late. */
  cut: number;
  /** The timestamp of the newest sample so far, or -1 if there is none. */
  newest: number;
  /** The start of the head's records in the WAL. */
  since: LogStart;
  /** The end of the log. `kept` is the number of valid entries that recovery found in the last segment. */
  log: LogEnd;
  kept: number;
  manifest: BlockManifest;
  /** Counts since the last start: samples appended, samples written to blocks, and lookups. */
  work: { put: number; written: number; gets: number };
}

/** The list of the live files on disk. */
export interface BlockManifest {
  readonly serial: number;
  /** The file numbers of the blocks. */
  readonly blocks: readonly number[];
  /** The start of the WAL records that are not in any block yet. */
  readonly log: LogStart;
  /** The highest file number used so far. */
  readonly file: number;
  readonly cut: number;
  /** The files that the previous manifest listed and this one does not. A crash may have left them on disk. */
  readonly dropped: { readonly blocks: readonly number[]; readonly segment: number };
}

/** The base name of the manifest files. */
export const MANIFEST = 'manifest';

export const blockFile = (file: number): string => `block-${file}`;

/** The manifest of an empty disk. */
export const FIRST_MANIFEST: BlockManifest = {
  serial: 0,
  blocks: [],
  log: { segment: 1, after: 0 },
  file: 0,
  cut: 0,
  dropped: { blocks: [], segment: 1 },
};

type Stored = Pick<TimeSeriesState, 'head' | 'frozen' | 'blocks'>;

/** Returns the value of a sample (undefined if it does not exist), and the number of chunks that were read. */
export function lookUpSample(
  { head, frozen, blocks }: Stored,
  series: string,
  time: number,
): { readonly value: number | undefined; readonly read: number } {
  const recent = head.get(series)?.samples.get(time);
  const value = recent === undefined ? frozen?.get(series)?.samples.get(time) : recent;
  if (value !== undefined) return { value: value ?? undefined, read: 0 };
  const chunks = blocks.find(({ from, before }) => time >= from && time < before)?.series.get(series);
  const chunk = chunks?.findLast(({ start }) => start <= time);
  if (chunk === undefined) return { value: undefined, read: 0 };
  return { value: decodeSamples(chunk).find(([at]) => at === time)?.[1], read: 1 };
}

/** Returns the newest timestamp among the samples. */
export function newestOf(samples: ReadonlyMap<number, unknown>): number {
  let newest = -1;
  for (const time of samples.keys()) newest = Math.max(newest, time);
  return newest;
}

/** Applies a change that was accepted or is replayed from the log. */
export function applyChange(state: TimeSeriesState, { series, time, value }: SampleChange): void {
  const known = state.head.get(series);
  if (value !== undefined) {
    state.newest = Math.max(state.newest, time);
    if (known === undefined) state.head.set(series, { last: time, samples: new Map([[time, value]]) });
    else {
      known.samples.set(time, value);
      known.last = Math.max(known.last, time);
    }
    return;
  }
  const samples: Samples = known?.samples ?? new Map();
  samples.delete(time);
  const below = { ...state, head: new Map<string, HeadSeries>() };
  if (lookUpSample(below, series, time).value !== undefined) samples.set(time, null);
  if (samples.size === 0) state.head.delete(series);
  else if (known === undefined) state.head.set(series, { last: time, samples });
  else known.last = newestOf(samples);
}

/** A time range from `from` (inclusive) to `before` (exclusive). */
export interface TimeRange {
  readonly from?: number;
  readonly before?: number;
}

/** Returns the samples of a series in time order, and the number of chunks that were read. */
export function samplesWithin(
  { head, frozen, blocks }: Stored,
  series: string,
  { from = 0, before = Infinity }: TimeRange = {},
): { readonly samples: readonly (readonly [time: number, value: number])[]; readonly read: number } {
  const found = new Map<number, number | null>();
  let read = 0;
  for (const block of blocks) {
    if (block.before <= from || block.from >= before) continue;
    const chunks = block.series.get(series) ?? [];
    for (const [i, chunk] of chunks.entries()) {
      if (chunk.start >= before || (chunks[i + 1]?.start ?? block.before) <= from) continue;
      for (const [time, value] of decodeSamples(chunk)) found.set(time, value);
      read++;
    }
  }
  for (const newer of [frozen, head])
    for (const [time, value] of newer?.get(series)?.samples ?? []) found.set(time, value);
  const samples = [...found].flatMap(([time, value]) =>
    value === null || time < from || time >= before ? [] : [[time, value] as const],
  );
  return { samples: samples.sort(([a], [b]) => a - b), read };
}

/**
 * Returns the names of all series in the head and the blocks, including those whose samples were deleted, in no
 * particular order.
 */
export const seriesIn = ({ head, frozen, blocks }: Stored): ReadonlySet<string> =>
  new Set([...blocks.flatMap(({ series }) => [...series.keys()]), ...(frozen?.keys() ?? []), ...head.keys()]);
