/**
 * Memtable flushes and compaction for a Dynamo-style node. Dynamo has a pluggable storage engine; this one follows
 * Bigtable and Cassandra. A full memtable is flushed to an SSTable, and SSTables of similar size are compacted into
 * one. Both run in the background, one at a time.
 *
 * Each step waits until its prerequisites are durable. A new commit log segment starts once the manifest lists it, the
 * manifest lists a new table once that table is durable, and old segments and tables are deleted once no manifest lists
 * them. After a crash at any point, the tables and segments therefore hold all durable data.
 */
import { CallError, ms, reject, type Flow } from '../../sim/index.ts';
import { mergedRows, runToMerge, sortedTable, type SortedTable } from './sorted-table.ts';
import { MEMORY_FULL, segmentFile, synced } from './commit-log.ts';
import type { CellSettings, CellContext, CellState, SortedCell } from './cell-state.ts';
import { tableFile, writeManifest, writeTable } from './manifest.ts';

/** The delay before a retry after the disk was full. */
const AGAIN = ms(500);

/** Runs flushes and compactions while the node is up. */
export function* keepSorted(settings: CellSettings, ctx: CellContext): Flow {
  for (;;) {
    try {
      while (ctx.state.logged < settings.memoryRecords) yield* ctx.wait(MEMORY_FULL);
      yield* flushMemory(settings, ctx);
      while (yield* mergeSome(settings, ctx));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (ctx.state.broken) return;
      yield* ctx.sleep(AGAIN);
    }
  }
}

/** Starts a new commit log segment, then flushes the current contents of the memtable. */
function* flushMemory(settings: CellSettings, ctx: CellContext): Flow {
  const { sorted, segments } = ctx.state;
  const { first } = segments;
  const last = segments.last + 1;
  writeManifest(sorted, { first, last }, ctx);
  yield* onDisk(settings, ctx);
  const upTo = ctx.state.written;
  const rows = memoryRows(ctx.state);
  const logged = ctx.update((state) => {
    const { logged: before } = state;
    state.segments = { first, last };
    state.logged = 0;
    return before;
  });
  try {
    const table = yield* newTable(rows, settings, ctx);
    writeManifest([table, ...sorted], { first: last, last }, ctx);
    yield* onDisk(settings, ctx);
    ctx.update((state) => {
      state.sorted = [table, ...sorted];
      state.segments = { first: last, last };
      forget(state, upTo);
    });
  } catch (error) {
    // Restore the count, so that the flush is retried.
    ctx.update((state) => void (state.logged += logged));
    throw error;
  }
  for (let segment = first; segment < last; segment++) ctx.disk.remove(segmentFile(segment));
  ctx.count('memory tables flushed');
}

/** Returns the rows of the memtable. Tombstones are omitted if there is no older table. */
function memoryRows({ cells, deleted, sorted }: CellState): ReadonlyMap<string, SortedCell | null> {
  const rows = new Map<string, SortedCell | null>();
  for (const [key, { cell, record, actor }] of Object.entries(cells)) rows.set(key, { cell, record, actor });
  if (sorted.length > 0) for (const key in deleted) rows.set(key, null);
  return rows;
}

/** Removes the entries from the memtable that have not changed since record `upTo`. */
function forget({ cells, deleted }: CellState, upTo: number): void {
  for (const [key, { record }] of Object.entries(cells)) if (record <= upTo) delete cells[key];
  for (const [key, record] of Object.entries(deleted)) if (record <= upTo) delete deleted[key];
}

/** Compacts adjacent tables of one size tier. Returns false if there are none to compact. */
function* mergeSome(settings: CellSettings, ctx: CellContext): Flow<boolean> {
  const { sorted, segments } = ctx.state;
  const run = runToMerge(
    sorted.map(({ keys }) => keys.length),
    settings.compactionFanIn,
  );
  if (run === undefined) return false;
  const merged = sorted.slice(run.from, run.to);
  const table = yield* newTable(mergedRows(merged, run.to === sorted.length), settings, ctx);
  const kept = [...sorted.slice(0, run.from), table, ...sorted.slice(run.to)];
  writeManifest(kept, segments, ctx);
  yield* onDisk(settings, ctx);
  ctx.update((state) => void (state.sorted = kept));
  for (const { serial } of merged) ctx.disk.remove(tableFile(serial));
  ctx.count('sorted tables merged', merged.length);
  return true;
}

/** Writes an SSTable and waits until it is durable. */
function* newTable(
  rows: ReadonlyMap<string, SortedCell | null>,
  settings: CellSettings,
  ctx: CellContext,
): Flow<SortedTable<SortedCell>> {
  const serial = ctx.update((state) => ++state.serials.table);
  const table = sortedTable(serial, rows, { bitsPerKey: settings.bloomBitsPerKey });
  writeTable(table, ctx);
  yield* onDisk(settings, ctx);
  return table;
}

/**
 * Syncs the disk.
 * @throws CallError `disk-failed` if the fsync fails.
 */
function* onDisk(settings: CellSettings, ctx: CellContext): Flow {
  yield* synced(settings, ctx);
  if (ctx.state.broken) throw reject('disk-failed');
}
