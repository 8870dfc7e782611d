/**
 * Merges sorted runs so that the newest version of each key wins. The inputs are sorted, so the merge takes linear
 * time.
 */
import type { Cell, StoredRow, Table } from './lsm-state.ts';
import { isRemoved, joined, type RemovedRange } from './range-tombstones.ts';

export interface MergedRows {
  /** The rows, in key order. */
  readonly rows: readonly StoredRow[];
  /** The range tombstones, which still hide rows of older tables. */
  readonly removed: readonly RemovedRange[];
}

const NOTHING: MergedRows = { rows: [], removed: [] };

/** Merges tables that are given newest first. `recent` holds the even newer contents of a memtable. */
export const mergedRows = (tables: readonly Table[], recent = NOTHING): MergedRows =>
  tables.reduce<MergedRows>(
    (newer, table) => ({ rows: merged(newer, table), removed: joined(newer.removed, table.removed) }),
    recent,
  );

function merged({ rows: newer, removed }: MergedRows, { keys, values }: Table): readonly StoredRow[] {
  const rows: StoredRow[] = [];
  let at = 0;
  const take = (): void => {
    const key = keys[at] as string;
    if (removed.length === 0 || !isRemoved(removed, key)) rows.push([key, values[at] as Cell]);
    at++;
  };
  for (const row of newer) {
    const [key] = row;
    while (at < keys.length && (keys[at] as string) < key) take();
    if (keys[at] === key) at++;
    rows.push(row);
  }
  while (at < keys.length) take();
  return rows;
}
