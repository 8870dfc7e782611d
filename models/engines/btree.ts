/**
 * A B+ tree on pages (Comer, "The ubiquitous B-tree", 1979) with a write-ahead log: changes are made in memory, and now and then all changed pages are
 * written to their places (a checkpoint). After a crash the log is replayed on the pages of the last checkpoint.
 *
 * A crash during a checkpoint leaves pages of two instants, and torn ones. `protection` says what makes them good; with `none` the tree may have lost what
 * was in it, and not know it.
 *
 * Changed pages stay in memory until their checkpoint (no steal), and a snapshot is a copy. Left out: latches, bulk loads, free pages at the end of the file.
 */
import { checkOptions, oneOf, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { TreeChange } from './btree-change.ts';
import { leafFor, leavesFrom, rowsWithin, type Page } from './btree-pages.ts';
import { checkpoint, install, recovered, settle } from './btree-recovery.ts';
import {
  pageReader,
  type BtreeRecord,
  type BtreeSettings,
  type BtreeState,
  type PageProtection,
} from './btree-state.ts';
import { removeEach, scanned, type EngineFigures, type EngineHost, type StorageEngine } from './engine.ts';
import { placeOf } from './sorted-keys.ts';
import { appendToLog, checkRecovery, logged, type LogRecovery } from './write-ahead-log.ts';

export interface BtreeOptions {
  /** Most rows of a leaf, from 2 on. Default 64. */
  readonly leafRows?: number;
  /** Most children of a branch, from 3 on. Default 64. */
  readonly fanOut?: number;
  /** Pages in memory. Writes wait while all of them are changed. Default 1,000. */
  readonly poolPages?: number;
  /** Records of the log after which changed pages are written. Default 1,000. */
  readonly checkpointAfter?: number;
  /** What makes torn pages good. Default `page-images`. */
  readonly protection?: PageProtection;
  /** Where the last leaf is split when keys come in ascending order: `end` leaves it full, so that the tree takes half the pages. Default `middle`. */
  readonly splitLast?: 'middle' | 'end';
  /** `beside`: a split takes effect as a whole. `in-place`: the leaf is cut before the disk is asked for room, and a full disk loses its upper half. Default `beside`. */
  readonly splits?: 'beside' | 'in-place';
  /** What to do about a damaged log. Default `point-in-time`. */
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

/** The engine. Throws ConfigError naming the option. */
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
        const at = placeOf(keys, key);
        return keys[at] === key ? values[at] : undefined;
      }),
    write: (host, changes) => {
      const loaded = new Map<number, Page>();
      const read = pageReader(host.state, host.disk, { loaded });
      const change = new TreeChange(read, host.state.tree, settings).make(changes);
      const record: BtreeRecord = { changes: logged(changes), ...imagesFor(host.state, change, loaded, settings) };
      if (settings.splits === 'in-place') host.update((state) => cutLeaves(state, change));
      host.update((state) => {
        appendToLog(host.disk, state.log, record);
        install(state, change);
        state.reads += loaded.size;
        state.work.put += changes.length;
        evict(state, settings);
      });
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
    leafRows: wholeNumber(leafRows, 'btree.leafRows', { least: 2 }),
    fanOut: wholeNumber(fanOut, 'btree.fanOut', { least: 3 }),
    poolPages: wholeNumber(poolPages, 'btree.poolPages', { least: 2 }),
    checkpointAfter: wholeNumber(checkpointAfter, 'btree.checkpointAfter'),
    protection: oneOf(protection, ['page-images', 'double-write', 'none'], 'btree.protection'),
    splitLast: oneOf(splitLast, ['middle', 'end'], 'btree.splitLast'),
    splits: oneOf(options.splits ?? 'beside', ['beside', 'in-place'], 'btree.splits'),
    recovery: checkRecovery(recovery, 'btree.recovery'),
  };
}

/** The first step of a split in place: a full leaf keeps its lower half. */
function cutLeaves({ pool, changed }: BtreeState, { pages, splitLeaves }: TreeChange): void {
  for (const page of splitLeaves) {
    const lower = pages.get(page);
    if (lower?.kind !== 'leaf') continue;
    pool.set(page, lower);
    changed.add(page);
  }
}

/** Pages as they were before their first change since the last checkpoint began. */
function imagesFor(
  { pool, changed }: BtreeState,
  { pages }: TreeChange,
  loaded: ReadonlyMap<number, Page>,
  { protection }: BtreeSettings,
): Pick<BtreeRecord, 'images'> {
  if (protection !== 'page-images') return {};
  const images = [...pages.keys()].flatMap((page) => {
    const contents = changed.has(page) ? undefined : (pool.get(page) ?? loaded.get(page));
    return contents === undefined ? [] : [[page, contents] as const];
  });
  return images.length === 0 ? {} : { images };
}

/** Reads, and keeps in memory what was read. */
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

/** Forgets the pages that have not been used for longest, of those that are on disk as they are. */
function evict({ pool, changed, writing }: BtreeState, { poolPages }: BtreeSettings): void {
  if (pool.size <= poolPages) return;
  const underWay = new Set(writing?.pages.map(([page]) => page));
  for (const page of [...pool.keys()]) {
    if (pool.size <= poolPages) return;
    if (!changed.has(page) && !underWay.has(page)) pool.delete(page);
  }
}

function figures({ state, disk }: Host, { leafRows }: BtreeSettings): EngineFigures {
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
