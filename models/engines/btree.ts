/**
 * A B+ tree on pages (Comer, "The ubiquitous B-tree", 1979) with a write-ahead log (WAL). Changes are made in memory,
 * and a checkpoint periodically writes all dirty pages to disk. Recovery replays the log on the pages of the last
 * checkpoint.
 *
 * A crash during a checkpoint leaves a mix of old, new and torn pages. `protection` selects how recovery repairs them.
 * With `none`, the tree can lose data silently.
 *
 * Dirty pages stay in memory until their checkpoint (no-steal policy), and a snapshot is a full copy. Not modelled:
 * latches, bulk loads, and reclaiming free pages at the end of the file.
 */
import { checkOptions, oneOf, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { TreeChange } from './btree-change.ts';
import { leafFor, leavesFrom, rowsWithin, type Leaf, type Page } from './btree-pages.ts';
import { checkpoint, install, recovered, settle } from './btree-recovery.ts';
import {
  pageReader,
  type BtreeRecord,
  type BtreeSettings,
  type BtreeState,
  type PageProtection,
} from './btree-state.ts';
import { removeEach, rowsText, scanned, type EngineMetrics, type EngineHost, type StorageEngine } from './engine.ts';
import { lowerBound } from './sorted-keys.ts';
import { appendToLog, checkRecovery, logged, type LogRecovery } from './write-ahead-log.ts';

export interface BtreeOptions {
  /**
   * The maximum number of rows in a leaf. At least 2.
   * @defaultValue `64`
   */
  readonly leafRows?: number;
  /**
   * The maximum number of children of a branch. At least 3.
   * @defaultValue `64`
   */
  readonly fanOut?: number;
  /**
   * The size of the buffer pool, in pages. Writes stall while all pages are dirty.
   * @defaultValue `1_000`
   */
  readonly poolPages?: number;
  /**
   * The number of log records that triggers a checkpoint.
   * @defaultValue `1_000`
   */
  readonly checkpointAfter?: number;
  /**
   * The protection against torn pages.
   * @defaultValue `'page-images'`
   */
  readonly protection?: PageProtection;
  /**
   * Where the last leaf is split when keys arrive in ascending order. `end` leaves it full, so the tree needs half as
   * many pages.
   * @defaultValue `'middle'`
   */
  readonly splitLast?: 'middle' | 'end';
  /**
   * How leaves are split. `beside` is atomic. `in-place` truncates the leaf before disk space is allocated, so a full
   * disk loses the leaf's upper half.
   * @defaultValue `'beside'`
   */
  readonly splits?: 'beside' | 'in-place';
  /**
   * The recovery mode for a damaged WAL.
   * @defaultValue `'point-in-time'`
   */
  readonly recovery?: LogRecovery;
}

const BTREE_OPTIONS: OptionFields<BtreeOptions> = {
  leafRows: true,
  fanOut: true,
  poolPages: true,
  checkpointAfter: true,
  protection: true,
  splitLast: true,
  splits: true,
  recovery: true,
};

type Host = EngineHost<BtreeState>;

/**
 * Creates a B+ tree storage engine with a write-ahead log (WAL), a buffer pool and checkpoints.
 *
 * @throws ConfigError if an option is invalid.
 */
export function btree(options: BtreeOptions = {}): StorageEngine<BtreeState> {
  const settings = settingsFrom(options);
  const isFull = ({ changed, writing }: BtreeState): boolean =>
    changed.size + (writing?.pages.length ?? 0) >= settings.poolPages;
  const isDue = ({ changed, writing, checkpoint: { log }, log: { last } }: BtreeState): boolean =>
    writing !== undefined ||
    (changed.size > 0 &&
      last > log.after &&
      (last - log.after >= settings.checkpointAfter || changed.size * 2 >= settings.poolPages));
  const engine: StorageEngine<BtreeState> = {
    name: 'btree',
    recovered: (disk) => recovered(disk, settings),
    settle,
    get: (host, key) =>
      reading(host, settings, (read) => {
        const { keys, values } = leafFor(read, host.state.tree.root, key);
        const at = lowerBound(keys, key);
        return keys[at] === key ? values[at] : undefined;
      }),
    write: (host, changes) => {
      const loaded = new Map<number, Page>();
      const read = pageReader(host.state, host.disk, { loaded });
      const change = new TreeChange(read, host.state.tree, settings).make(changes);
      const record: BtreeRecord = { changes: logged(changes), ...imagesFor(host.state, change, loaded, settings) };
      if (settings.splits === 'in-place') host.update((state) => cutLeaves(state, change));
      try {
        host.update((state) => {
          appendToLog(host.disk, state.log, record);
          install(state, change);
          state.reads += loaded.size;
          state.work.put += changes.length;
          evict(state, settings);
        });
      } catch (error) {
        if (settings.splits === 'in-place') noteSplits(host, change, false);
        throw error;
      }
      noteSplits(host, change, true);
    },
    scan: (host, range) => reading(host, settings, (read) => rowsWithin(read, host.state.tree.root, range)),
    snapshot: (host) => {
      const rows = new Map(rowsWithin(pageReader(host.state, host.disk), host.state.tree.root));
      return { get: (key) => rows.get(key), scan: (range) => scanned(rows, range) };
    },
    due: (host) => (isDue(host.state) ? checkpoint(host, settings) : undefined),
    pressure: (state) => (isFull(state) ? 'stop' : 'none'),
    figures: (host) => figures(host, settings),
    removeRange: (host, range) => removeEach(engine, host, range),
  };
  return engine;
}

function settingsFrom(options: BtreeOptions): BtreeSettings {
  checkOptions(options, BTREE_OPTIONS, 'btree');
  const { leafRows = 64, fanOut = 64, poolPages = 1_000, checkpointAfter = 1_000 } = options;
  const { protection = 'page-images', splitLast = 'middle', recovery = 'point-in-time' } = options;
  return {
    leafRows: wholeNumber(leafRows, 'btree.leafRows', { min: 2 }),
    fanOut: wholeNumber(fanOut, 'btree.fanOut', { min: 3 }),
    poolPages: wholeNumber(poolPages, 'btree.poolPages', { min: 2 }),
    checkpointAfter: wholeNumber(checkpointAfter, 'btree.checkpointAfter'),
    protection: oneOf(protection, ['page-images', 'double-write', 'none'], 'btree.protection'),
    splitLast: oneOf(splitLast, ['middle', 'end'], 'btree.splitLast'),
    splits: oneOf(options.splits ?? 'beside', ['beside', 'in-place'], 'btree.splits'),
    recovery: checkRecovery(recovery, 'btree.recovery'),
  };
}

/** Performs the first step of an in-place split: truncates each full leaf to its lower half. */
function cutLeaves({ pool, changed }: BtreeState, { pages, splitLeaves }: TreeChange): void {
  for (const page of splitLeaves) {
    const lower = pages.get(page);
    if (lower?.kind !== 'leaf') continue;
    pool.set(page, lower);
    changed.add(page);
  }
}

/** Logs the leaves that a write has split. If the write failed after an in-place split, their upper halves are lost. */
function noteSplits(host: Host, { pages, splitLeaves }: TreeChange, isLogged: boolean): void {
  for (const page of splitLeaves) {
    const lower = pages.get(page);
    const upper = lower?.kind === 'leaf' ? pages.get(lower.after) : undefined;
    if (upper?.kind !== 'leaf') continue;
    const moved = rowsText(upper.keys.map((key, i) => [key, upper.values[i]]));
    const outcome = isLogged
      ? `and moves ${moved} to page-${(lower as Leaf).after}`
      : `in place, and then finds the disk full: ${moved} is in no page`;
    host.note?.(`splits page-${page} ${outcome}`);
  }
}

/**
 * Returns the images to log: the old contents of each page that changes for the first time since the last checkpoint
 * began.
 */
function imagesFor(
  { pool, changed }: BtreeState,
  { pages }: TreeChange,
  loaded: ReadonlyMap<number, Page>,
  { protection }: BtreeSettings,
): Pick<BtreeRecord, 'images'> {
  if (protection !== 'page-images') return {};
  const images: (readonly [number, Page])[] = [];
  for (const page of pages.keys()) {
    const contents = changed.has(page) ? undefined : (pool.get(page) ?? loaded.get(page));
    if (contents !== undefined) images.push([page, contents]);
  }
  return images.length === 0 ? {} : { images };
}

/** Runs a read, and caches the pages that it touched in the buffer pool. */
function reading<R>(host: Host, settings: BtreeSettings, act: (read: (page: number) => Page) => R): R {
  const used = new Set<number>();
  const loaded = new Map<number, Page>();
  const result = act(pageReader(host.state, host.disk, { used, loaded }));
  host.update((state) => {
    for (const page of used) {
      const contents = loaded.get(page) ?? (state.pool.get(page) as Page);
      state.pool.delete(page);
      state.pool.set(page, contents);
    }
    state.reads += loaded.size;
    state.work.gets++;
    evict(state, settings);
  });
  return result;
}

/** Evicts the least recently used clean pages until the pool fits its limit. */
function evict({ pool, changed, writing }: BtreeState, { poolPages }: BtreeSettings): void {
  if (pool.size <= poolPages) return;
  const underWay = new Set(writing?.pages.map(([page]) => page));
  for (const page of [...pool.keys()]) {
    if (pool.size <= poolPages) return;
    if (!changed.has(page) && !underWay.has(page)) pool.delete(page);
  }
}

function figures({ state, disk }: Host, { leafRows }: BtreeSettings): EngineMetrics {
  const { put, written, gets } = state.work;
  const read = pageReader(state, disk);
  let leaves = 0;
  let rows = 0;
  for (const { keys } of leavesFrom(read, leafFor(read, state.tree.root, ''))) {
    leaves++;
    rows += keys.length;
  }
  return {
    writeAmplification: written / Math.max(1, put),
    readAmplification: state.reads / Math.max(1, gets),
    spaceAmplification: (leaves * leafRows) / Math.max(1, rows),
  };
}
