/** What a log-structured merge-tree holds, in memory and on disk. */
import type { SortedTable } from '../storage/sorted-table.ts';
import type { EngineRow, EngineState, EngineValue } from './engine.ts';
import { isRemoved, joined, type RemovedRange } from './removed-ranges.ts';
import type { LogEnd, LoggedChange, LogStart } from './write-ahead-log.ts';

/** Wrapped, since null is a value too; null: the key was removed. */
export type Cell = { readonly value: EngineValue } | null;

/** A sorted table, and what was removed before its rows were written. */
export interface Table extends SortedTable<{ readonly value: EngineValue }> {
  readonly removed?: readonly RemovedRange[];
}

/** Runs of level 0, 1, …; in each the newest first. */
export type Levels = readonly (readonly Table[])[];

/** Plain data. */
export interface LsmState extends EngineState {
  /** The memory table: what has been written since it was last flushed. */
  memory: Map<string, Cell>;
  /** Ranges that were removed since. */
  removed?: readonly RemovedRange[] | undefined;
  /** The one before it, which is being flushed, and its ranges. */
  frozen: Map<string, Cell> | undefined;
  frozenRemoved?: readonly RemovedRange[] | undefined;
  levels: Levels;
  /** Blocks of tables that are in memory, those that were read last at the end. */
  cached: Set<number>;
  /** Where the log of the memory table begins. */
  since: LogStart;
  /** The log's end, and how much of the segment counts that a crash has left. */
  log: LogEnd;
  kept: number;
  /** What the disk's manifest says. */
  manifest: Manifest;
  /** Number of the latest sorted table. */
  table: number;
}

/** Names all that counts on the disk. */
export interface Manifest {
  readonly serial: number;
  /** Numbers of the sorted tables. */
  readonly levels: readonly (readonly number[])[];
  /** What is in no table begins here. */
  readonly log: LogStart;
  readonly table: number;
  /** Windows of the tables, where they are kept by age. */
  readonly windows?: readonly (readonly [table: number, window: number])[];
  /** What the manifest before named, and this one does not: a crash may have left it on the disk. */
  readonly dropped: { readonly tables: readonly number[]; readonly segment: number };
}

/** The manifest's name. */
export const MANIFEST = 'manifest';

/** The file of a sorted table, which has its rows in order. */
export const tableFile = (table: number): string => `table-${table}`;

/** As it lies in the file. */
export type StoredRow = readonly [key: string, cell: Cell];

/** A file of a sorted table: its rows in order, and the ranges where there are any. */
export type StoredTable =
  | readonly StoredRow[]
  | { readonly rows: readonly StoredRow[]; readonly removed: readonly RemovedRange[] };

/** What has been written since tables were: a record of the log. */
export type LsmRecord = readonly LoggedChange[] | { readonly removed: RemovedRange };

/** Makes the changes of a record to a memory table. */
export function applyRecord(state: Pick<LsmState, 'memory' | 'removed'>, record: LsmRecord): void {
  const { memory } = state;
  if (!('removed' in record)) {
    for (const change of record) memory.set(change[0], change.length === 1 ? null : { value: change[1] });
    return;
  }
  const range = [record.removed];
  for (const key of [...memory.keys()]) if (isRemoved(range, key)) memory.delete(key);
  state.removed = joined(state.removed ?? [], range);
}

/** Of an empty disk. */
export const FIRST_MANIFEST: Manifest = {
  serial: 0,
  levels: [],
  log: { segment: 1, after: 0 },
  table: 0,
  dropped: { tables: [], segment: 1 },
};

/** Where rows can be. */
export type Tables = Pick<LsmState, 'memory' | 'removed' | 'frozen' | 'frozenRemoved' | 'levels'>;

/** All rows that are there: the newest of each key counts. */
export function rowsOf({ memory, removed, frozen, frozenRemoved, levels }: Tables): readonly EngineRow[] {
  const rows = new Map<string, Cell>();
  const hide = (ranges: readonly RemovedRange[] | undefined): void => {
    if (ranges !== undefined) for (const key of [...rows.keys()]) if (isRemoved(ranges, key)) rows.delete(key);
  };
  for (const table of levels.flat().reverse()) {
    hide(table.removed);
    table.keys.forEach((key, i) => rows.set(key, table.values[i] as Cell));
  }
  hide(frozenRemoved);
  for (const [key, cell] of frozen ?? []) rows.set(key, cell);
  hide(removed);
  for (const [key, cell] of memory) rows.set(key, cell);
  return [...rows].flatMap(([key, cell]) => (cell === null ? [] : [[key, cell.value] as const]));
}
