/**
 * The background work of the time-series engine: cutting old samples from the head, merging blocks and deleting expired
 * blocks.
 */
import { writeCurrent } from './current-record.ts';
import type { EngineHost, EngineWork } from './engine.ts';
import { blockFrom, chunksOf, expiredBlocks, nextBlockMerge, samplesIn } from './time-series-blocks.ts';
import type { SampleChunk } from './time-series-chunk.ts';
import { sampleKey } from './time-series-key.ts';
import {
  blockFile,
  MANIFEST,
  newestOf,
  samplesWithin,
  type Block,
  type BlockManifest,
  type HeadSeries,
  type TimeSeriesSettings,
  type TimeSeriesState,
} from './time-series-state.ts';
import { appendToLog, beginSegment, dropSegments, type LoggedChange } from './write-ahead-log.ts';

type Host = EngineHost<TimeSeriesState>;

/**
 * Returns the time at which to cut the head. The head keeps the last half interval, extended back to an interval
 * boundary.
 */
const cutFor = ({ newest }: TimeSeriesState, { interval }: TimeSeriesSettings): number =>
  Math.max(0, Math.floor((newest - interval / 2) / interval) * interval);

/**
 * Returns whether the head contains a finished interval. Late samples for an interval that was already cut wait for the
 * next cut.
 */
export const isCutDue = (state: TimeSeriesState, settings: TimeSeriesSettings): boolean =>
  cutFor(state, settings) > state.cut;

/** Returns the next background task, or undefined if none is due. */
export function dueWork(host: Host, settings: TimeSeriesSettings): EngineWork | undefined {
  const { state } = host;
  if (state.frozen !== undefined || isCutDue(state, settings)) return cutHead(host, settings);
  const expired = expiredBlocks(state.blocks, settings);
  if (expired.length > 0) return replaceBlocks(host, { removed: expired, added: [] });
  const merged = nextBlockMerge(state.blocks, settings.ranges);
  return merged === undefined ? undefined : mergeBlocks(host, merged);
}

/** Moves the samples before the cut from the head to blocks. The head spans at most one and a half intervals. */
function* cutHead(host: Host, settings: TimeSeriesSettings): EngineWork {
  if (host.state.frozen === undefined) {
    yield 'sync';
    host.update((state) => {
      const cut = cutFor(state, settings);
      const recent = partOf(state.head, (time) => time >= cut);
      beginSegment(host.disk, state.log);
      const since = { segment: state.log.segment, after: state.log.last };
      // Log the remaining head again, so that the new segment holds everything that the blocks do not.
      if (recent.size > 0) appendToLog(host.disk, state.log, logOf(recent));
      state.since = since;
      state.frozen = partOf(state.head, (time) => time < cut);
      state.head = recent;
      state.cut = cut;
    });
  }
  const { state } = host;
  const removed = new Set<Block>();
  const added: NewBlock[] = [];
  let written = 0;
  for (const span of spansOf(state, settings.interval)) {
    const block = cutBlock(state, span, settings.interval);
    if (block.series.size > 0) added.push(block);
    if (span.base !== undefined) removed.add(span.base);
    written += samplesIn(block);
  }
  yield written;
  yield* replaceBlocks(host, { removed: [...removed], added, since: state.since });
}

/** Returns the samples whose timestamps match a predicate. */
function partOf(head: ReadonlyMap<string, HeadSeries>, has: (time: number) => boolean): Map<string, HeadSeries> {
  const part = new Map<string, HeadSeries>();
  for (const [series, { samples }] of head) {
    const some = new Map([...samples].filter(([time]) => has(time)));
    if (some.size > 0) part.set(series, { last: newestOf(some), samples: some });
  }
  return part;
}

/** Converts the head to WAL changes. */
const logOf = (head: ReadonlyMap<string, HeadSeries>): readonly LoggedChange[] =>
  [...head].flatMap(([series, { samples }]) =>
    [...samples].map(([time, value]): LoggedChange => {
      const key = sampleKey(series, time);
      return value === null ? [key] : [key, value];
    }),
  );

type NewBlock = Omit<Block, 'file'>;

/** The time range of a block to write. `base` is the existing block that it replaces. */
interface Span {
  readonly from: number;
  readonly before: number;
  readonly base: Block | undefined;
}

/** Returns the time ranges that contain frozen samples. */
function spansOf({ frozen, blocks }: TimeSeriesState, interval: number): Iterable<Span> {
  const spans = new Map<number, Span>();
  for (const { samples } of frozen?.values() ?? [])
    for (const time of samples.keys()) {
      const start = time - (time % interval);
      if (spans.has(start)) continue;
      const base = blocks.find(({ from, before }) => start >= from && start < before);
      const span = base === undefined ? { from: start, before: start + interval, base } : { ...base, base };
      spans.set(span.from, span);
    }
  return spans.values();
}

/** Builds the block for a time range, including its frozen samples. */
function cutBlock({ frozen, blocks }: TimeSeriesState, { from, before, base }: Span, interval: number): NewBlock {
  const series = new Map(base?.series);
  for (const [name, { samples }] of frozen ?? []) {
    if (![...samples.keys()].some((time) => time >= from && time < before)) continue;
    const all = samplesWithin({ head: new Map(), frozen, blocks }, name, { from, before }).samples;
    if (all.length > 0) series.set(name, chunksOf(all, interval));
    else series.delete(name);
  }
  return blockFrom({ from, before, series });
}

/** Merges adjacent blocks into one. */
function* mergeBlocks(host: Host, blocks: readonly Block[]): EngineWork {
  const series = new Map<string, readonly SampleChunk[]>();
  for (const block of blocks)
    for (const [name, chunks] of block.series) series.set(name, [...(series.get(name) ?? []), ...chunks]);
  const from = (blocks[0] as Block).from;
  const before = (blocks.at(-1) as Block).before;
  const block = blockFrom({ from, before, series });
  yield samplesIn(block);
  yield* replaceBlocks(host, { removed: blocks, added: [block] });
}

interface Replacement {
  readonly removed: readonly Block[];
  readonly added: readonly NewBlock[];
  /** The new start of the WAL, if the added blocks contain the frozen samples. */
  readonly since?: BlockManifest['log'];
}

/** Replaces blocks with others. The new blocks are durable before the manifest refers to them. */
function* replaceBlocks(host: Host, { removed, added, since }: Replacement): EngineWork {
  const { disk, state } = host;
  const before = state.manifest;
  // A retry after a full disk reuses the same file names.
  const written = added.map((block, i): Block => ({ ...block, file: before.file + 1 + i }));
  for (const block of written) disk.write(blockFile(block.file), block);
  if (written.length > 0 || since !== undefined) yield 'sync';
  const gone = new Set(removed.map(({ file }) => file));
  const blocks = [...state.blocks.filter(({ file }) => !gone.has(file)), ...written].sort((a, b) => a.from - b.from);
  const manifest: BlockManifest = {
    serial: before.serial + 1,
    blocks: blocks.map(({ file }) => file),
    log: since ?? before.log,
    file: before.file + written.length,
    cut: since === undefined ? before.cut : state.cut,
    dropped: { blocks: [...gone], segment: before.log.segment },
  };
  writeCurrent(disk, MANIFEST, manifest);
  yield 'sync';
  host.update((now) => {
    now.blocks = blocks;
    now.manifest = manifest;
    for (const block of written) now.work.written += samplesIn(block);
    if (since !== undefined) now.frozen = undefined;
  });
  for (const file of gone) disk.remove(blockFile(file));
  dropSegments(disk, before.log.segment, manifest.log.segment);
}
