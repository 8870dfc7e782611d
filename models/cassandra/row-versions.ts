/**
 * Cassandra's last-write-wins row versions. Timestamps come from the coordinator or the client and are not validated.
 * On a tie, a deletion beats a value, and the greater of two values wins, so all replicas choose the same version.
 * Cassandra compares bytes; this model compares the code units of canonical JSON. A write with an older timestamp than
 * the stored one is acknowledged but never visible.
 *
 * A deletion is stored as a version, called a *tombstone*; otherwise a replica that missed it would resurrect the row.
 * The coordinator's wall-clock time is stored too, and determines when the tombstone may be purged.
 *
 * Simplification: a row has one column.
 */
import { canonicalJson, type Micros } from '../../sim/index.ts';
import { ordered, type Order, type Versioning } from '../versioning/versioning.ts';

/** One version of a row: a value or a tombstone. */
export interface RowVersion {
  /** The timestamp that orders versions, in microseconds. */
  readonly at: Micros;
  /** The value, or null for a tombstone. */
  readonly value: unknown;
  /** The coordinator's wall-clock time when it accepted the write. */
  readonly takenAt: Micros;
}

/** The stored version of a row, or null if the row is unknown. */
export type RowCell = RowVersion | null;

/** Creates Cassandra's last-write-wins versioning policy, in which a deletion is stored as a tombstone. */
export function rowVersions(): Versioning<RowCell, null> {
  const merge = (a: RowCell, b: RowCell): RowCell => (compare(a, b) === 'before' ? b : a);
  return {
    name: 'last-write-wins',
    keepsConcurrent: false,
    empty: null,
    read: (cell) => ({ values: cell === null || cell.value === null ? [] : [cell.value], context: null }),
    write: (cell, value, _context, { at }) => merge(cell, { at, value, takenAt: at }),
    merge,
    compare,
    textOf,
  };
}

/** Returns a string that uniquely identifies a cell's contents. */
export const textOf = (cell: RowCell): string =>
  cell === null ? '' : `${cell.at} ${canonicalJson(cell.value)} ${cell.takenAt}`;

function compare(a: RowCell, b: RowCell): Order {
  if (a === null || b === null) return ordered(a === null ? 0 : 1, b === null ? 0 : 1);
  if (a.at !== b.at) return ordered(a.at, b.at);
  if ((a.value === null) !== (b.value === null)) return a.value === null ? 'after' : 'before';
  const one = canonicalJson(a.value);
  const other = canonicalJson(b.value);
  return one === other ? ordered(a.takenAt, b.takenAt) : ordered(one, other);
}
