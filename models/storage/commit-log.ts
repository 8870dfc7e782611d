/**
 * The logs of a node in a Dynamo-style store. Every change is appended before it is applied in memory, and is as
 * durable as the fsync policy requires before it is acknowledged. The node's own cells go to the commit log. A new
 * *segment* starts at each memtable flush, and older segments are deleted once the SSTable is durable
 * (sorted-cells.ts). Hints have their own log, which is truncated when all have been handed off. Recovery reads the
 * manifest, the SSTables, the remaining segments and the hints.
 *
 * Cells are merged, so any subset of unsynced records that survives a crash gives a valid state.
 */
import { CallError, copyOf, reject, type DiskView, type Flow, byName } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { lookUp } from './sorted-table.ts';
import type { Versioning } from '../versioning/versioning.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { CellSettings, CellContext, CellState, Entries, Entry, Recovered, Unsynced } from './cell-state.ts';
import { recoveredSorted } from './manifest.ts';
import { noteWrite } from './written-keys.ts';

export type LogRecord =
  | { readonly event: 'cell' | 'hint'; readonly owner: string; readonly key: string; readonly cell: unknown }
  | { readonly event: 'handed-over'; readonly owner: string; readonly key: string };

const HINTS = 'hints';
const FLUSHED = 'flushed';
/** The signal that the memtable has reached its record limit. */
export const MEMORY_FULL = 'memory table full';

export const segmentFile = (segment: number): string => `commit-log-${segment}`;

/**
 * Appends a record.
 * @throws CallError if the disk is full. Nothing has changed then.
 */
export function log(state: CellState, record: LogRecord, { memoryRecords }: CellSettings, ctx: CellContext): number {
  const isOwn = record.owner === '';
  ctx.disk.append(isOwn ? segmentFile(state.segments.last) : HINTS, record);
  if (isOwn && ++state.logged === memoryRecords) ctx.signal(MEMORY_FULL);
  noteWrite(ctx.self, state, isOwn ? record.key : undefined);
  return ++state.written;
}

/** Truncates the hint log if no hints remain. */
export function cutHints({ hints }: CellState, ctx: CellContext): void {
  if (Object.keys(hints).length === 0) ctx.disk.truncate(HINTS, 0);
}

/**
 * Waits until all writes so far are durable, if the fsync policy requires it.
 * @throws CallError `disk-failed` if an fsync has failed.
 */
export function* durable(settings: CellSettings, ctx: CellContext): Flow {
  const { fsync } = settings;
  if (fsync === 'always') yield* synced(settings, ctx);
  if (fsync === 'group') {
    const mine = ctx.state.written;
    while (ctx.state.synced < mine && !ctx.state.broken) yield* ctx.wait(FLUSHED);
  }
  if (ctx.state.broken) throw reject('disk-failed', 'the disk has failed to sync', undefined, false);
}

/** Syncs the records written so far. Records written during the fsync wait for the next one. */
export function* synced({ versioning }: CellSettings, ctx: CellContext): Flow {
  const { written } = ctx.state;
  try {
    yield* syncOrStop(ctx, (state) => void (state.broken = true));
    // After a failed fsync the disk reports nothing as pending, although the data is not durable.
    if (ctx.state.broken) return;
    ctx.update((state) => {
      state.synced = Math.max(state.synced, written);
      while (state.unsynced[0] !== undefined && state.unsynced[0].record <= written)
        nowDurable(state, state.unsynced.shift() as Unsynced, versioning);
    });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  } finally {
    ctx.signal(FLUSHED);
  }
}

/** Returns the timer for periodic group commits. */
export const groupFlush = (settings: CellSettings) => ({
  flush(_state: unknown, ctx: CellContext): void {
    ctx.setTimer('flush', settings.groupEvery);
    if (ctx.disk.unsynced > 0) ctx.spawn(synced(settings, ctx));
  },
});

function nowDurable(state: CellState, { owner, key, cell }: Unsynced, versioning: Versioning): void {
  const entry = owner === '' ? state.cells[key] : state.hints[owner]?.[key];
  if (entry !== undefined) entry.durable = entry.durable === null ? cell : versioning.merge(entry.durable, cell);
}

/** Recovers the tables from disk. */
export function recoveredTables(
  disk: DiskView,
  { versioning, ...settings }: CellSettings,
  ctx: CellContext,
): Recovered {
  const tables = recoveredSorted(disk, settings, ctx);
  const { cells, deleted, sorted, segments, hints } = tables;
  for (let segment = segments.first; segment <= segments.last; segment++) {
    const records = recoverLog<LogRecord>(segmentFile(segment), disk, ctx);
    for (const record of records) {
      const { key } = record;
      if (record.event === 'handed-over') {
        delete cells[key];
        deleted[key] = 0;
      } else {
        const older = deleted[key] === undefined ? lookUp(sorted, key).value : null;
        cells[key] ??= older ? { ...older, durable: older.cell } : fresh(record.cell);
        mergeInto(cells[key], record.cell, versioning);
        delete deleted[key];
      }
    }
    tables.logged += records.length;
  }
  for (const record of recoverLog<LogRecord>(HINTS, disk, ctx)) {
    const table: Entries = (hints[record.owner] ??= byName());
    if (record.event === 'handed-over') delete table[record.key];
    else mergeInto((table[record.key] ??= fresh(record.cell)), record.cell, versioning);
  }
  for (const owner of Object.keys(hints)) if (Object.keys(hints[owner] ?? {}).length === 0) delete hints[owner];
  return tables;
}

const fresh = (cell: unknown): Entry => ({ cell: copyOf(cell), record: 0, durable: cell, actor: '' });

function mergeInto(entry: Entry, cell: unknown, versioning: Versioning): void {
  entry.cell = entry.durable = versioning.merge(entry.cell, cell);
}
