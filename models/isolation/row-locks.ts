/**
 * Row and predicate locks. A lock request waits for conflicting holders and for earlier conflicting requests, so that
 * readers cannot starve a writer. A transaction that already holds a lock on the row skips the queue.
 */
import { satisfies, type RowLock } from './statement.ts';
import { isActive, type IsolationState, type LockRequest, type TransactionRecord } from './table-state.ts';

const opposes = (a: RowLock, b: RowLock): boolean => a === 'exclusive' || b === 'exclusive';

/** Returns the ids of the transactions that block a lock request. An empty list means that the lock can be granted. */
export function blockersOf(state: IsolationState, txn: TransactionRecord, request: LockRequest): number[] {
  const holders = state.locks.get(request.key);
  const held = holders?.get(txn.id);
  const blockers: number[] = [];
  if (held !== 'exclusive' && held !== request.mode)
    for (const [id, mode] of holders ?? []) if (id !== txn.id && opposes(mode, request.mode)) blockers.push(id);
  if (held === undefined) {
    for (const id of state.waiting) {
      if (id === txn.id) break;
      const other = state.transactions.get(id)?.waiting?.wish;
      if (other?.key === request.key && opposes(other.mode, request.mode) && !blockers.includes(id)) blockers.push(id);
    }
  }
  const { becomes } = request;
  if (becomes === undefined) return blockers;
  for (const other of state.transactions.values()) {
    if (other === txn || other.id === txn.id || other.ranges.length === 0 || blockers.includes(other.id)) continue;
    if (other.ranges.some((range) => satisfies(request.key, becomes, range))) blockers.push(other.id);
  }
  return blockers;
}

/** Grants a lock. The request must have no blockers. */
export function take(state: IsolationState, txn: TransactionRecord, { key, mode }: LockRequest): void {
  const holders = state.locks.get(key);
  if (holders === undefined) state.locks.set(key, new Map([[txn.id, mode]]));
  else if (holders.get(txn.id) !== 'exclusive') holders.set(txn.id, mode);
  if (!txn.locked.includes(key)) txn.locked.push(key);
}

/** Releases all locks of a transaction. */
export function release(state: IsolationState, txn: TransactionRecord): void {
  for (const key of txn.locked) {
    const holders = state.locks.get(key);
    holders?.delete(txn.id);
    if (holders?.size === 0) state.locks.delete(key);
  }
  txn.locked = [];
  txn.ranges = [];
}

/** Returns a cycle of the wait-for graph that starts at `from`, or undefined if there is none. */
export function cycleFrom(state: IsolationState, from: number): readonly number[] | undefined {
  const seen = new Set<number>();
  const path: number[] = [];
  const search = (id: number): boolean => {
    const txn = state.transactions.get(id);
    if (txn?.waiting === undefined || seen.has(id)) return false;
    seen.add(id);
    path.push(id);
    for (const next of blockersOf(state, txn, txn.waiting.wish)) if (next === from || search(next)) return true;
    path.pop();
    return false;
  };
  return search(from) ? path : undefined;
}

/**
 * InnoDB's weight of a waiting transaction: its changed rows plus its lock structures. The table counts as one page, so all row
 * locks of one mode share a structure. Each mode also needs an intention lock on the table, and the waiting request has its own.
 */
export function weightOf(state: IsolationState, txn: TransactionRecord): number {
  const held = new Set(txn.locked.map((key) => state.locks.get(key)?.get(txn.id)));
  // A scan that matched no row still holds gap locks.
  if (held.size === 0 && txn.ranges.length > 0) held.add('shared');
  const intentions = new Set([...held, txn.waiting?.wish.mode]);
  return txn.writes.size + held.size + intentions.size + 1;
}

/** Returns the transaction other than `but` that has an uncommitted write to the row, if there is one. */
export function writerOf(state: IsolationState, key: string, but: number): TransactionRecord | undefined {
  for (const [id, mode] of state.locks.get(key) ?? []) {
    if (id === but || mode !== 'exclusive') continue;
    const txn = state.transactions.get(id);
    if (txn !== undefined && isActive(txn) && txn.writes.has(key)) return txn;
  }
  return undefined;
}

/** Returns whether the wait-for graph contains a cycle. */
export const isDeadlocked = (state: IsolationState): boolean =>
  state.waiting.some((id) => cycleFrom(state, id) !== undefined);
