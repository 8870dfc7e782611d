/** The background work of an LSM tree: memtable flushes and compactions. */
import { bloomFilter } from '../storage/bloom-filter.ts';
import { sortedTable } from '../storage/sorted-table.ts';
import type { CompactionSettings, Merge } from './compaction.ts';
import { writeCurrent } from './current-record.ts';
import { rowsText, type EngineHost, type EngineWork } from './engine.ts';
import { optimalBitsPerKey } from './filter-bits.ts';
import {
  MANIFEST,
  tableFile,
  type Cell,
  type Levels,
  type LsmState,
  type Manifest,
  type StoredTable,
  type Table,
} from './lsm-state.ts';
import { mergedRows, type MergedRows } from './merged-rows.ts';
import type { UniversalOptions } from './universal-compaction.ts';
import { windowsAfter, type WindowSettings } from './time-window-compaction.ts';
import { beginSegment, dropSegments, type LogRecovery } from './write-ahead-log.ts';

/** The options of `lsm`, with defaults applied. */
export interface LsmSettings extends CompactionSettings, WindowSettings {
  readonly universal: Required<UniversalOptions>;
  readonly dropsTables: 'after-manifest' | 'before-manifest';
  readonly dropsTombstones: 'oldest-table' | 'any-merge';
  readonly slowFrom: number;
  readonly stopFrom: number;
  readonly bitsPerKey: number;
  readonly filters: 'even' | 'shared';
  readonly blockRows: number;
  readonly cacheBlocks: number;
  readonly recovery: LogRecovery;
}

type Host = EngineHost<LsmState>;

/** A compaction pauses after this many rows, so that a full memtable can be flushed. */
const TURN = 1_000;

/** Returns whether the memtable must be flushed. */
export const isFull = (
  { memory, removed = [] }: Pick<LsmState, 'memory' | 'removed'>,
  { memoryRows }: LsmSettings,
): boolean => memory.size + removed.length >= memoryRows;

/** Shares are rounded down to this fraction of a bit, so that a large filter is not rebuilt after every flush. */
const BIT_STEP = 1 / 256;

/**
 * With `filters: 'shared'`, divides `bitsPerKey` among the tables, and rebuilds each filter whose share has changed. A new small
 * table can only get more bits per key if the large ones give up some. Rebuilding takes no simulated time.
 */
export function withFilters(levels: Levels, { bitsPerKey, filters }: LsmSettings): Levels {
  if (filters === 'even') return levels;
  const sizes = levels.flat().map(({ keys }) => keys.length);
  const shares = optimalBitsPerKey(sizes, bitsPerKey);
  let next = 0;
  return levels.map((tables) =>
    tables.map((table) => {
      // A filter needs at least one bit.
      const bits = Math.max(1e-3, Math.floor((shares[next++] as number) / BIT_STEP) * BIT_STEP);
      const isCurrent = table.filter.size === Math.max(1, Math.ceil(table.keys.length * bits));
      return isCurrent ? table : { ...table, filter: bloomFilter(table.keys, { bitsPerKey: bits }) };
    }),
  );
}

/** Flushes the memtable to an SSTable. */
export function* flush(host: Host, settings: LsmSettings): EngineWork {
  if (host.state.frozen === undefined) {
    yield 'sync';
    host.update((state) => {
      beginSegment(host.disk, state.log);
      state.since = { segment: state.log.segment, after: state.log.last };
      state.frozen = state.memory;
      state.memory = new Map();
      if (state.removed === undefined) return;
      state.frozenRemoved = state.removed;
      state.removed = undefined;
    });
  }
  const { levels, since, frozenRemoved: removed = [] } = host.state;
  const frozen = [...(host.state.frozen as Map<string, Cell>)].sort(([a], [b]) => (a < b ? -1 : 1));
  const into = settings.compaction === 'levelled' && settings.compactionTrigger === 0 ? 1 : 0;
  const below = into === 1 ? (levels[1] ?? []) : [];
  const merged = mergedRows(below, { rows: frozen, removed });
  yield merged.rows.length;
  yield* replace(host, { ...merged, inputs: below, from: 0, into, log: since }, settings);
}

/** Compacts several sorted runs into one. */
export function* mergeRuns(host: Host, merge: Merge, settings: LsmSettings): EngineWork {
  const { from, runs, older = 0, also, into } = merge;
  const { levels } = host.state;
  const tables = levels[from] ?? [];
  const end = tables.length - older;
  const inputs = [...tables.slice(end - runs, end), ...(also === undefined ? [] : (levels[also] ?? []))];
  const merged = mergedRows(inputs);
  const mayFlush = settings.compaction !== 'levelled' || settings.compactionTrigger > 0;
  for (let left = merged.rows.length; left > 0; left -= TURN) {
    yield Math.min(left, TURN);
    while (mayFlush && isFull(host.state, settings)) yield* flush(host, settings);
  }
  yield* replace(host, { ...merged, inputs, from, into, older }, settings);
}

/** Deletes the oldest tables of level 0, including their data. */
export function* expire(host: Host, runs: number, settings: LsmSettings): EngineWork {
  const inputs = (host.state.levels[0] ?? []).slice(-runs);
  yield* replace(host, { inputs, rows: [], removed: [], from: 0, into: 0 }, settings);
}

interface Replacement extends MergedRows {
  readonly inputs: readonly Table[];
  /** The level of the inputs. All other tables in deeper levels are older. */
  readonly from: number;
  readonly into: number;
  /**
   * The number of tables in `from` that are older than the inputs.
   * @defaultValue `0`
   */
  readonly older?: number;
  /** The new start of the WAL, if the output includes the immutable memtable. */
  readonly log?: Manifest['log'];
}

/** Replaces the input tables with one new run. The new table is durable before the manifest refers to it. */
function* replace(host: Host, replacement: Replacement, settings: LsmSettings): EngineWork {
  const { inputs, rows, removed, from, into, older = 0, log } = replacement;
  const replaced = new Set(inputs.map(({ serial }) => serial));
  const others = host.state.levels.map((tables) => tables.filter(({ serial }) => !replaced.has(serial)));
  const isOldest =
    older === 0 && others.every((tables, level) => tables.length === 0 || (level <= from && inputs.length > 0));
  // Tombstones can be dropped when no older table exists.
  const purges = isOldest || (settings.dropsTombstones === 'any-merge' && inputs.length > 0);
  const kept = purges ? rows.filter(([, cell]) => cell !== null) : rows;
  const hiding = purges ? [] : removed;
  if (purges && !isOldest) noteUncovered(host, rows, others.slice(from + 1).flat());
  while (others.length <= into) others.push([]);
  const isEmpty = kept.length + hiding.length === 0;
  const added = isEmpty ? [] : [writeTable(host, { rows: kept, removed: hiding }, settings.bitsPerKey)];
  if (settings.dropsTables === 'before-manifest' && replaced.size > 0) {
    host.note?.(`compaction deletes ${[...replaced].map(tableFile).join(', ')}, which the manifest still lists`);
    dropTables(host, replaced);
  }
  yield 'sync';
  const isInPlace = inputs.length > 0 && from === into;
  const levels: Levels = others.map((tables, level) => {
    if (level !== into) return tables;
    const newer = isInPlace ? tables.length - older : 0;
    return [...tables.slice(0, newer), ...added, ...tables.slice(newer)];
  });
  const before = host.state.manifest;
  const manifest: Manifest = {
    serial: before.serial + 1,
    levels: levels.map((tables) => tables.map(({ serial }) => serial)),
    log: log ?? before.log,
    table: host.state.table,
    ...windowsAfter(host, replaced, added, settings),
    dropped: { tables: [...replaced], segment: before.log.segment },
  };
  writeCurrent(host.disk, MANIFEST, manifest);
  yield 'sync';
  host.update((state) => {
    state.levels = withFilters(levels, settings);
    state.manifest = manifest;
    state.work.written += kept.length;
    if (log === undefined) return;
    state.frozen = undefined;
    if (state.frozenRemoved !== undefined) state.frozenRemoved = undefined;
  });
  if (settings.dropsTables === 'after-manifest') dropTables(host, replaced);
  dropSegments(host.disk, before.log.segment, manifest.log.segment);
}

/** Notes the rows of deeper tables that the tombstones among `rows` no longer hide. */
function noteUncovered(host: Host, rows: MergedRows['rows'], deeper: readonly Table[]): void {
  const deleted = new Set(rows.flatMap(([key, cell]) => (cell === null ? [key] : [])));
  const uncovered = deeper.flatMap(({ keys, values }) =>
    keys.flatMap((key, i) => (deleted.has(key) && values[i] !== null ? [[key, values[i]?.value] as const] : [])),
  );
  if (uncovered.length > 0)
    host.note?.(`compaction drops tombstones while a deeper level still has ${rowsText(uncovered)}`);
}

function dropTables({ disk }: Host, serials: Iterable<number>): void {
  for (const serial of serials) disk.remove(tableFile(serial));
}

function writeTable(host: Host, { rows, removed }: MergedRows, bitsPerKey: number): Table {
  const table = sortedTable(
    host.update((state) => ++state.table),
    rows,
    { bitsPerKey },
  );
  const hasRemoved = removed.length > 0;
  host.disk.write(tableFile(table.serial), (hasRemoved ? { rows, removed } : rows) satisfies StoredTable);
  return hasRemoved ? { ...table, removed } : table;
}
