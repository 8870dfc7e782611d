/**
 * Age-based compaction for data that is written once and expires together, such as metrics. All tables stay in level 0.
 *
 * - `time-window` (Cassandra's TimeWindowCompactionStrategy) only merges tables of the same time window. In the current
 *   window it merges tables of similar size, and in a finished window it merges all tables.
 * - `fifo` (RocksDB) never merges.
 *
 * Both delete their oldest tables when a limit is exceeded, including any rows that were not rewritten since. A table
 * belongs to the window in which it was flushed. A clock that jumps backwards does not reopen an older window.
 */
import type { Micros } from '../../sim/index.ts';
import { runToMerge } from '../storage/sorted-table.ts';
import type { Merge } from './compaction.ts';
import type { EngineHost } from './engine.ts';
import type { LsmState, Manifest, Table } from './lsm-state.ts';

export interface WindowSettings {
  readonly window: Micros;
  /** The number of windows to retain, including the current one. */
  readonly keepWindows: number;
  /** The number of rows that `fifo` retains. */
  readonly keepRows: number;
}

/** The size and time window of a level 0 table. */
export interface AgedRun {
  readonly rows: number;
  readonly window: number;
}

/** Returns the window of a table that is flushed now. */
export const windowNow = (
  now: Micros,
  { windows = [] }: Pick<Manifest, 'windows'>,
  { window }: Pick<WindowSettings, 'window'>,
): number => windows.reduce((latest, [, one]) => Math.max(latest, one), Math.floor(now / window));

/** Returns the manifest's `windows` field after some tables are replaced. */
export function windowsAfter(
  { now, state: { manifest } }: Pick<EngineHost<LsmState>, 'now' | 'state'>,
  replaced: ReadonlySet<number>,
  added: readonly Table[],
  settings: WindowSettings & { readonly compaction: string },
): Pick<Manifest, 'windows'> {
  if (settings.compaction !== 'time-window') return {};
  const { windows = [] } = manifest;
  const own = windows.filter(([table]) => replaced.has(table)).map(([, window]) => window);
  const window = own.length === 0 ? windowNow(now, manifest, settings) : Math.max(...own);
  return {
    windows: [
      ...windows.filter(([table]) => !replaced.has(table)),
      ...added.map(({ serial }) => [serial, window] as const),
    ],
  };
}

/** Returns the level 0 tables with their windows. */
export function agedRuns({ levels, manifest: { windows = [] } }: LsmState): readonly AgedRun[] {
  const windowOf = new Map(windows);
  return (levels[0] ?? []).map(({ serial, keys }) => ({ rows: keys.length, window: windowOf.get(serial) ?? 0 }));
}

/** Returns the next compaction within one window. `runs` is ordered newest first. */
export function nextWindowMerge(runs: readonly AgedRun[], present: number, ratio: number): Merge | undefined {
  const merge = (from: number, to: number): Merge => ({ from: 0, runs: to - from, older: runs.length - to, into: 0 });
  const isPast = runs.findIndex(({ window }, i) => window < present && runs[i + 1]?.window === window);
  if (isPast >= 0) {
    const { window } = runs[isPast] as AgedRun;
    return merge(isPast, runs.findLastIndex((run) => run.window === window) + 1);
  }
  const young = runs.filter(({ window }) => window === present);
  const alike = runToMerge(
    young.map(({ rows }) => rows),
    ratio,
  );
  return alike === undefined ? undefined : merge(alike.from, alike.to);
}

/** Returns how many of the oldest tables exceed the retention limit. */
export function expired(
  runs: readonly AgedRun[],
  present: number,
  { compaction, keepWindows, keepRows }: WindowSettings & { readonly compaction: string },
): number {
  if (compaction === 'time-window') return runs.filter(({ window }) => window <= present - keepWindows).length;
  let rows = 0;
  const kept = runs.findIndex((run) => (rows += run.rows) > keepRows);
  // The newest table is always kept, whatever its size.
  return kept < 0 ? 0 : runs.length - Math.max(1, kept);
}

/** Counts the tables that await compaction: all but one in each window. */
export const pendingCompactions = (runs: readonly AgedRun[]): number =>
  runs.length - new Set(runs.map(({ window }) => window)).size;
