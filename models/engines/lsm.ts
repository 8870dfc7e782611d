/**
 * A log-structured merge-tree (O'Neil et al., Acta Informatica 1996; Chang et al., "Bigtable", OSDI 2006). Writes go to
 * a WAL and a memtable. A full memtable is flushed to an SSTable, and SSTables are compacted in the background (see
 * compaction.ts).
 *
 * The manifest only refers to a table once that table is durable, and a table is only deleted once no manifest refers
 * to it. After a crash at any point, the tables and the WAL together therefore hold all durable data. Tables are
 * immutable, so a snapshot keeps the tables that it started with.
 *
 * Not modelled: compression, and key ranges within a level (a level is merged as a whole).
 */
import {
  checkOptions,
  numberWithin,
  oneOf,
  parsePeriod,
  s,
  wholeNumber,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { nextMerge, type Compaction } from './compaction.ts';
import {
  scanned,
  type EngineMetrics,
  type EngineHost,
  type EngineSnapshot,
  type EngineWork,
  type StorageEngine,
} from './engine.ts';
import { cellOf, noteRead, rowsIn, type Read } from './lsm-read.ts';
import { recovered, settle } from './lsm-recovery.ts';
import { applyRecord, rowsOf, type LsmRecord, type LsmState } from './lsm-state.ts';
import { expire, flush, isFull, mergeRuns, type LsmSettings } from './lsm-background.ts';
import { removedRange } from './range-tombstones.ts';
import { nextUniversalMerge, universalSettings, type UniversalOptions } from './universal-compaction.ts';
import { agedRuns, pendingCompactions, expired, nextWindowMerge, windowNow } from './time-window-compaction.ts';
import { appendToLog, checkRecovery, logged, type LogRecovery } from './write-ahead-log.ts';

export interface LsmOptions {
  /**
   * The compaction strategy.
   * @defaultValue `'levelled'`
   */
  readonly compaction?: Compaction;
  /**
   * The size ratio between adjacent levels. At least 2. For strategies other than `levelled`, it is also the number of
   * runs that are merged at a time.
   * @defaultValue `10` for `levelled`, otherwise `4`.
   */
  readonly ratio?: number;
  /**
   * The options of `universal` compaction.
   * @defaultValue RocksDB's defaults.
   */
  readonly universal?: UniversalOptions;
  /**
   * The length of a window in `time-window` compaction.
   * @defaultValue `'1h'`
   */
  readonly window?: Duration;
  /**
   * The number of windows that `time-window` compaction retains, including the current one. Older rows are deleted.
   * @defaultValue No limit.
   */
  readonly keepWindows?: number;
  /**
   * The number of rows that `fifo` compaction retains on disk. Beyond that, the oldest tables are deleted.
   * @defaultValue `1_000_000`
   */
  readonly keepRows?: number;
  /**
   * The number of rows at which the memtable is flushed.
   * @defaultValue `1_000`
   */
  readonly memoryRows?: number;
  /**
   * The number of level 0 tables that triggers a compaction into level 1. With 0, memtables are flushed directly into
   * level 1. For `universal`, it is the number of runs at which compaction starts.
   * @defaultValue `4`
   */
  readonly compactionTrigger?: number;
  /**
   * The size limits of the levels in `levelled` compaction. `static`: each is `ratio` times the previous one.
   * `dynamic`: each is a fraction of the last level's actual size, which saves space.
   * @defaultValue `'static'`
   */
  readonly targets?: 'static' | 'dynamic';
  /**
   * When compacted tables are deleted. `before-manifest` frees space sooner, but a crash before the manifest is written
   * loses their data.
   * @defaultValue `'after-manifest'`
   */
  readonly dropsTables?: 'after-manifest' | 'before-manifest';
  /**
   * The compactions that drop tombstones. With `any-merge`, a deleted row can reappear from an older table.
   * @defaultValue `'oldest-table'`
   */
  readonly dropsTombstones?: 'oldest-table' | 'any-merge';
  /**
   * The number of level 0 tables at which writes are throttled, or Infinity for never.
   * @defaultValue `20`
   */
  readonly slowFrom?: number;
  /**
   * The number of level 0 tables at which writes stall, or Infinity for never.
   * @defaultValue `36`
   */
  readonly stopFrom?: number;
  /**
   * The number of Bloom filter bits per key.
   * @defaultValue `10`
   */
  readonly bitsPerKey?: number;
  /**
   * The allocation of Bloom filter bits. `even` gives every table `bitsPerKey`. `shared` minimises false positives by
   * giving small tables more bits per key and large ones fewer, within the same total. It rebuilds existing filters
   * after each flush and compaction, which takes no simulated time.
   * @defaultValue `'even'`
   */
  readonly filters?: 'even' | 'shared';
  /**
   * The number of rows in a block, the unit in which tables are read.
   * @defaultValue `64`
   */
  readonly blockRows?: number;
  /**
   * The size of the block cache, in blocks.
   * @defaultValue `1_000`
   */
  readonly cacheBlocks?: number;
  /**
   * The recovery mode for a damaged WAL.
   * @defaultValue `'point-in-time'`
   */
  readonly recovery?: LogRecovery;
}

const LSM_OPTIONS: OptionFields<LsmOptions> = {
  compaction: true,
  ratio: true,
  universal: true,
  window: true,
  keepWindows: true,
  keepRows: true,
  memoryRows: true,
  compactionTrigger: true,
  targets: true,
  dropsTables: true,
  dropsTombstones: true,
  slowFrom: true,
  stopFrom: true,
  bitsPerKey: true,
  filters: true,
  blockRows: true,
  cacheBlocks: true,
  recovery: true,
};

type Host = EngineHost<LsmState>;

/**
 * Creates an LSM tree storage engine with a write-ahead log (WAL), a memtable, SSTables, Bloom filters and background
 * compaction.
 *
 * @throws ConfigError if an option is invalid.
 */
export function lsm(options: LsmOptions = {}): StorageEngine<LsmState> {
  const settings = settingsFrom(options);
  return {
    name: 'lsm',
    recovered: (disk) => recovered(disk, settings),
    settle,
    get: (host, key) => reading(host, settings, cellOf(host.state, key, settings.blockRows))?.value,
    write: (host, changes) => {
      host.update((state) => {
        appendToLog(host.disk, state.log, logged(changes));
        for (const [key, value] of changes) state.memory.set(key, value === undefined ? null : { value });
        state.work.put += changes.length;
      });
    },
    removeRange: (host, range) => {
      const record = { removed: removedRange(range) } satisfies LsmRecord;
      host.update((state) => {
        appendToLog(host.disk, state.log, record);
        applyRecord(state, record);
        state.work.put++;
      });
    },
    scan: (host, range = {}) => reading(host, settings, rowsIn(host.state, range, settings.blockRows)),
    snapshot: ({ state }) => snapshotOf(state),
    due: (host) => due(host, settings),
    pressure: (state) => pressure(state, settings),
    figures,
  };
}

function settingsFrom(options: LsmOptions): LsmSettings {
  checkOptions(options, LSM_OPTIONS, 'lsm');
  const { compaction = 'levelled', memoryRows = 1_000, compactionTrigger = 4, slowFrom = 20, stopFrom = 36 } = options;
  const { bitsPerKey = 10, filters = 'even', recovery = 'point-in-time' } = options;
  const { targets = 'static', dropsTables = 'after-manifest', dropsTombstones = 'oldest-table' } = options;
  const { blockRows = 64, cacheBlocks = 1_000 } = options;
  const { window = s(3_600), keepWindows = Infinity, keepRows = 1_000_000 } = options;
  oneOf(compaction, ['levelled', 'tiered', 'lazy-levelled', 'universal', 'time-window', 'fifo'], 'lsm.compaction');
  oneOf(filters, ['even', 'shared'], 'lsm.filters');
  const { ratio = compaction === 'levelled' ? 10 : 4 } = options;
  // If writes stalled at fewer tables than a compaction needs, they would wait forever.
  const merging =
    compaction === 'universal'
      ? Math.max(2, compactionTrigger + 1)
      : compaction === 'levelled' || compaction === 'fifo'
        ? 0
        : ratio;
  return {
    compaction,
    ratio: wholeNumber(ratio, 'lsm.ratio', { min: 2, max: 1_000 }),
    universal: universalSettings(options.universal),
    window: parsePeriod(window, 'lsm.window'),
    keepWindows: wholeNumber(keepWindows, 'lsm.keepWindows', { max: Infinity }),
    keepRows: wholeNumber(keepRows, 'lsm.keepRows'),
    memoryRows: wholeNumber(memoryRows, 'lsm.memoryRows'),
    compactionTrigger: wholeNumber(compactionTrigger, 'lsm.compactionTrigger', { min: 0 }),
    targets: oneOf(targets, ['static', 'dynamic'], 'lsm.targets'),
    dropsTables: oneOf(dropsTables, ['after-manifest', 'before-manifest'], 'lsm.dropsTables'),
    dropsTombstones: oneOf(dropsTombstones, ['oldest-table', 'any-merge'], 'lsm.dropsTombstones'),
    slowFrom: wholeNumber(slowFrom, 'lsm.slowFrom', { max: Infinity }),
    stopFrom: wholeNumber(stopFrom, 'lsm.stopFrom', { min: Math.max(1, compactionTrigger, merging), max: Infinity }),
    bitsPerKey: numberWithin(bitsPerKey, 'lsm.bitsPerKey', { above: 0, max: 1_000 }),
    filters,
    blockRows: wholeNumber(blockRows, 'lsm.blockRows'),
    cacheBlocks: wholeNumber(cacheBlocks, 'lsm.cacheBlocks', { min: 0 }),
    recovery: checkRecovery(recovery, 'lsm.recovery'),
  };
}

function reading<T>(host: Host, { cacheBlocks }: LsmSettings, { found, blocks }: Read<T>): T {
  host.update((state) => noteRead(state, blocks, cacheBlocks));
  return found;
}

function snapshotOf({ memory, removed, frozen, frozenRemoved, levels }: LsmState): EngineSnapshot {
  const then = { memory: new Map(memory), removed, frozen: frozen && new Map(frozen), frozenRemoved, levels };
  const rows = new Map(rowsOf(then));
  return { get: (key) => rows.get(key), scan: (range) => scanned(rows, range) };
}

function due(host: Host, settings: LsmSettings): EngineWork | undefined {
  const { state } = host;
  if (state.frozen !== undefined || isFull(state, settings)) return flush(host, settings);
  if (isByAge(settings)) return agedWork(host, settings);
  const sizes = state.levels.map((tables) => tables.map(({ keys }) => keys.length));
  const merge =
    settings.compaction === 'universal'
      ? nextUniversalMerge(sizes[0] ?? [], settings.compactionTrigger, settings.universal)
      : nextMerge(sizes, settings);
  return merge === undefined ? undefined : mergeRuns(host, merge, settings);
}

function agedWork(host: Host, settings: LsmSettings): EngineWork | undefined {
  const runs = agedRuns(host.state);
  const present = windowNow(host.now, host.state.manifest, settings);
  const gone = expired(runs, present, settings);
  if (gone > 0) return expire(host, gone, settings);
  const merge = settings.compaction === 'fifo' ? undefined : nextWindowMerge(runs, present, settings.ratio);
  return merge === undefined ? undefined : mergeRuns(host, merge, settings);
}

const isByAge = ({ compaction }: LsmSettings): boolean => compaction === 'time-window' || compaction === 'fifo';

function pressure(state: LsmState, settings: LsmSettings): 'none' | 'slow' | 'stop' {
  const { compaction, slowFrom, stopFrom } = settings;
  const gathered = state.levels[0]?.length ?? 0;
  const waiting =
    compaction === 'fifo' ? 0 : compaction === 'time-window' ? pendingCompactions(agedRuns(state)) : gathered;
  if ((state.frozen !== undefined && isFull(state, settings)) || waiting >= stopFrom) return 'stop';
  return waiting >= slowFrom ? 'slow' : 'none';
}

function figures({ state }: Host): EngineMetrics {
  const { put, written, gets } = state.work;
  const stored = state.levels.flat().reduce((sum, { keys }) => sum + keys.length, 0);
  // Exclude the memtables. Their rows are in no table yet, so counting them as live would push space amplification
  // below 1.
  const live = rowsOf({ memory: new Map(), frozen: undefined, levels: state.levels }).length;
  return {
    writeAmplification: written / Math.max(1, put),
    readAmplification: state.reads / Math.max(1, gets),
    spaceAmplification: stored === 0 ? 1 : stored / Math.max(1, live),
  };
}
