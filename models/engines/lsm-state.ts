/** The in-memory and on-disk state of an LSM tree. */
import type { SortedTable } from '../storage/sorted-table.ts';
import type { EngineRow, EngineState, EngineValue } from './engine.ts';
import { isRemoved, joined, type RemovedRange } from './range-tombstones.ts';
import type { LogEnd, LoggedChange, LogStart } from './write-ahead-log.ts';

/** A stored value, or null for a tombstone. The value is wrapped because it may itself be null. */
export type Cell = { readonly value: EngineValue } | null;

/** An SSTable with its range tombstones, which hide rows of older tables. */
export interface Table extends SortedTable<{ readonly value: EngineValue }> {
  readonly removed?: readonly RemovedRange[];
}

/** The sorted runs of levels 0, 1, …, newest first within each level. */
export type Levels = readonly (readonly Table[])[];

/** The state of an `lsm` engine, as plain data. */
export interface LsmState extends EngineState {
  /** The memtable, which holds the writes since the last flush. */
  memory: Map<string, Cell>;
  /** The range tombstones of the memtable. */
  removed?: readonly RemovedRange[] | undefined;
  /** The immutable memtable that is being flushed. `frozenRemoved` holds its range tombstones. */
  frozen: Map<string, Cell> | undefined;
  frozenRemoved?: readonly RemovedRange[] | undefined;
  levels: Levels;
  /** The block cache, ordered from least to most recently used. */
  cached: Set<number>;
  /** The start of the memtable's records in the WAL. */
  since: LogStart;
  /** The end of the log. `kept` is the number of valid entries that recovery found in the last segment. */
  log: LogEnd;
  kept: number;
  /** The current manifest on disk. */
  manifest: Manifest;
  /** The number of the newest SSTable. */
  table: number;
}

/** The list of the live files on disk. */
export interface Manifest {
  readonly serial: number;
  /** The numbers of the SSTables in each level. */
  readonly levels: readonly (readonly number[])[];
  /** The start of the WAL records that are not in any SSTable yet. */
  readonly log: LogStart;
  readonly table: number;
  /** The time window of each table, for `time-window` compaction. */
  readonly windows?: readonly (readonly [table: number, window: number])[];
  /** The files that the previous manifest listed and this one does not. A crash may have left them on disk. */
  readonly dropped: { readonly tables: readonly number[]; readonly segment: number };
}

/** The base name of the manifest files. */
export const MANIFEST = 'manifest';

/** Returns the file name of an SSTable. */
export const tableFile = (table: number): string => `table-${table}`;

/** A row in an SSTable file. */
export type StoredRow = readonly [key: string, cell: Cell];

/** The contents of an SSTable file: sorted rows, and range tombstones if it has any. */
export type StoredTable =
  | readonly StoredRow[]
  | { readonly rows: readonly StoredRow[]; readonly removed: readonly RemovedRange[] };

/** A WAL record: a batch of changes or a range deletion. */
export type LsmRecord = readonly LoggedChange[] | { readonly removed: RemovedRange };

/** Applies a WAL record to a memtable. */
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

/** The manifest of an empty disk. */
export const FIRST_MANIFEST: Manifest = {
  serial: 0,
  levels: [],
  log: { segment: 1, after: 0 },
  table: 0,
  dropped: { tables: [], segment: 1 },
};

/** All parts of the state that hold rows. */
export type Tables = Pick<LsmState, 'memory' | 'removed' | 'frozen' | 'frozenRemoved' | 'levels'>;

/** Returns the newest version of every live row. */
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
