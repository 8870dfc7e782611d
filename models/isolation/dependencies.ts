/**
 * Serializable snapshot isolation (SSI). A transaction that reads a row which another one overwrites must come first in
 * the serial order: an rw-antidependency. Under snapshot isolation, every dependency cycle contains two consecutive
 * ones, X → P → Y, where Y commits first. When this structure arises, one of the active transactions in it is aborted.
 *
 * From Cahill, Röhm and Fekete, SIGMOD 2008, and Ports and Grittner, VLDB 2012. It has false positives. Not modelled:
 * PostgreSQL's optimisations for read-only transactions, and its promotion of row locks to page locks.
 */
import { satisfies } from './statement.ts';
import { committedValue, isActive, type IsolationState, type TransactionRecord } from './table-state.ts';

const isConcurrent = (txn: TransactionRecord, other: TransactionRecord): boolean =>
  other.id !== txn.id &&
  other.aborted === undefined &&
  (other.committed === undefined || other.committed > (txn.snapshot ?? Infinity));

/**
 * Returns whether `writer` changes a row that `reader` read, or one that matches a predicate of `reader` before or
 * after the change.
 */
function overwrites(state: IsolationState, writer: TransactionRecord, reader: TransactionRecord): boolean {
  for (const [key, value] of writer.writes) {
    if (reader.read.has(key)) return true;
    if (reader.readBy.length === 0) continue;
    const before = committedValue(state, key, (writer.committed ?? Infinity) - 1);
    if (reader.readBy.some((where) => satisfies(key, value, where) || satisfies(key, before, where))) return true;
  }
  return false;
}

/**
 * Records the dependencies that the last statement of `txn` created, and returns the transactions that must be aborted.
 */
export function dependenciesOf(state: IsolationState, txn: TransactionRecord): TransactionRecord[] {
  const victims: TransactionRecord[] = [];
  for (const other of state.transactions.values()) {
    if (!isConcurrent(txn, other)) continue;
    if (!txn.after.includes(other.id) && overwrites(state, other, txn)) depend(state, txn, other, victims);
    if (!txn.before.includes(other.id) && overwrites(state, txn, other)) depend(state, other, txn, victims);
  }
  return victims;
}

function depend(
  state: IsolationState,
  reader: TransactionRecord,
  writer: TransactionRecord,
  victims: TransactionRecord[],
): void {
  reader.after.push(writer.id);
  writer.before.push(reader.id);
  if (writer.committed !== undefined) noteFirstAfter(reader, writer.committed);
  const { committed: end = Infinity } = reader;
  const { committed, firstAfter = Infinity } = writer;
  // The reader is the pivot, and the writer was the first of the three to commit.
  const isMiddle =
    committed !== undefined && knownOf(state, reader.before).some((x) => (x.committed ?? Infinity) >= committed);
  // The writer is the pivot. The reader itself may be the transaction that committed first.
  const isMiddleOther = firstAfter < (committed ?? Infinity) && firstAfter <= end && firstAfter !== Infinity;
  if (isMiddle || isMiddleOther) victims.push(isActive(writer) ? writer : reader);
}

/** The commit number is stored with the reader, because the writer's record may be discarded while it still matters. */
function noteFirstAfter(reader: TransactionRecord, committed: number): void {
  reader.firstAfter = Math.min(reader.firstAfter ?? Infinity, committed);
}

/** Returns the pivots that must be aborted if `txn` commits now, as the first of the three. */
export function atRiskFrom(state: IsolationState, txn: TransactionRecord): TransactionRecord[] {
  return knownOf(state, txn.before).filter(
    (middle) => isActive(middle) && knownOf(state, middle.before).some((x) => x.id === txn.id || isActive(x)),
  );
}

/** Records the commit of `txn` in the transactions that must precede it. */
export function noteCommit(state: IsolationState, txn: TransactionRecord, committed: number): void {
  for (const reader of knownOf(state, txn.before)) noteFirstAfter(reader, committed);
}

function knownOf(state: IsolationState, ids: readonly number[]): TransactionRecord[] {
  const known: TransactionRecord[] = [];
  for (const id of ids) {
    const txn = state.transactions.get(id);
    if (txn !== undefined && txn.aborted === undefined) known.push(txn);
  }
  return known;
}
