/**
 * The read path of an LSM tree, in which the newest version of a key wins. SSTables are read in blocks through an LRU
 * block cache.
 */
import { mayContain } from '../storage/bloom-filter.ts';
import type { EngineRow, ScanRange } from './engine.ts';
import type { Cell, LsmState, Table, Tables } from './lsm-state.ts';
import { isRemoved, type RemovedRange } from './range-tombstones.ts';
import { lowerBound } from './sorted-keys.ts';

/** The result of a read, and the blocks that it touched. */
export interface Read<T> {
  readonly found: T;
  readonly blocks: ReadonlySet<number>;
}

/** The number of block ids reserved for each table. A table's ids start at its `serial` times this value. */
const MAX_BLOCKS = 0x100_0000;

/** Returns the newest cell of a key, or undefined if the key was never written. */
export function cellOf(tables: Tables, key: string, blockRows: number): Read<Cell | undefined> {
  const blocks = new Set<number>();
  const recent = recentCell(tables, key);
  if (recent !== undefined) return { found: recent, blocks };
  for (const level of tables.levels) {
    for (const table of level) {
      if (table.keys.length > 0 && mayContain(table.filter, key)) {
        const at = lowerBound(table.keys, key);
        blocks.add(blockOf(table, Math.min(at, table.keys.length - 1), blockRows));
        if (table.keys[at] === key) return { found: table.values[at] as Cell, blocks };
      }
      if (isRemoved(table.removed, key)) return { found: null, blocks };
    }
  }
  return { found: undefined, blocks };
}

/** Looks a key up in the memtables. */
function recentCell({ memory, removed, frozen, frozenRemoved }: Tables, key: string): Cell | undefined {
  const cell = memory.get(key);
  if (cell !== undefined) return cell;
  if (isRemoved(removed, key)) return null;
  const flushing = frozen?.get(key);
  if (flushing !== undefined) return flushing;
  return isRemoved(frozenRemoved, key) ? null : undefined;
}

const blockOf = ({ serial }: Table, row: number, blockRows: number): number =>
  serial * MAX_BLOCKS + Math.floor(row / blockRows);

/** The position of a scan in one sorted run. */
interface Cursor {
  readonly keys: readonly string[];
  readonly cellAt: (at: number) => Cell;
  /** The SSTable that is scanned. Absent for a memtable. */
  readonly table?: Table;
  /** The run's range tombstones, which hide rows of older runs. */
  readonly removed?: readonly RemovedRange[] | undefined;
  at: number;
  /** The first index outside the range. */
  readonly end: number;
}

/** Scans a range by merging all runs. Each step takes the next key from the newest run that has it. */
export function rowsIn(
  { memory, removed, frozen, frozenRemoved, levels }: Tables,
  range: ScanRange,
  blockRows: number,
): Read<readonly EngineRow[]> {
  const { backwards = false, most = Infinity } = range;
  const step = backwards ? -1 : 1;
  const recent = [{ cells: memory, removed }, ...(frozen ? [{ cells: frozen, removed: frozenRemoved }] : [])];
  const cursors: Cursor[] = recent.map(({ cells, removed: hidden }) => {
    const keys = [...cells.keys()].sort();
    return { ...cursorIn(keys, range, (at) => cells.get(keys[at] as string) as Cell), removed: hidden };
  });
  for (const table of levels.flat()) {
    const cursor = cursorIn(table.keys, range, (at) => table.values[at] as Cell);
    cursors.push({ ...cursor, table, removed: table.removed });
  }
  const hasRemoved = cursors.some((cursor) => cursor.removed !== undefined);
  const rows: EngineRow[] = [];
  const blocks = new Set<number>();
  while (rows.length < most) {
    let next: string | undefined;
    let cell: Cell = null;
    let newer = 0;
    for (const [i, { keys, at, end, cellAt }] of cursors.entries()) {
      if (at === end) continue;
      const key = keys[at] as string;
      if (next !== undefined && (backwards ? key <= next : key >= next)) continue;
      next = key;
      cell = cellAt(at);
      newer = i;
    }
    if (next === undefined) break;
    for (const cursor of cursors) {
      const { keys, at, end, table } = cursor;
      if (at === end) continue;
      // The merge reads the next key of every run, whichever run has the smallest.
      if (table !== undefined) blocks.add(blockOf(table, at, blockRows));
      if (keys[at] === next) cursor.at += step;
    }
    const key = next;
    const isHidden = hasRemoved && cursors.slice(0, newer).some((cursor) => isRemoved(cursor.removed, key));
    if (cell !== null && !isHidden) rows.push([key, cell.value]);
  }
  return { found: rows, blocks };
}

function cursorIn(
  keys: readonly string[],
  { from, before, backwards = false }: ScanRange,
  cellAt: Cursor['cellAt'],
): Cursor {
  const first = from === undefined ? 0 : lowerBound(keys, from);
  const behind = Math.max(first, before === undefined ? keys.length : lowerBound(keys, before));
  const ends = backwards ? { at: behind - 1, end: first - 1 } : { at: first, end: behind };
  return { keys, cellAt, ...ends };
}

/** Records a read in the block cache. Each miss counts as a disk read and evicts the least recently used block. */
export function noteRead(state: LsmState, blocks: ReadonlySet<number>, cacheBlocks: number): void {
  state.work.gets++;
  const { cached } = state;
  for (const block of blocks) {
    if (!cached.delete(block)) state.reads++;
    cached.add(block);
  }
  for (const block of cached) {
    if (cached.size <= cacheBlocks) return;
    cached.delete(block);
  }
}
