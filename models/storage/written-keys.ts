/**
 * Lists the keys of a node's log records, so that periodic work can visit the changed cells instead of all cells. The
 * list is derived from the node's state and is not part of it, so it is neither recorded nor digested.
 */
import type { NodeRef } from '../../sim/index.ts';
import type { CellState } from './cell-state.ts';

interface WrittenKeys {
  /** The key of each record of this incarnation. It is undefined for the record of a hint. */
  readonly keys: (string | undefined)[];
  /** Increases in the order in which the keys last entered the memtable. */
  readonly ranks: Map<string, number>;
}

/** A node belongs to one run, so runs share nothing. */
const lists = new WeakMap<NodeRef, WrittenKeys>();

/** Notes the key of the next record, before the record is counted and applied. */
export function noteWrite(node: NodeRef, { written, cells }: CellState, key: string | undefined): void {
  if (written === 0) {
    const ranks = new Map(Object.keys(cells).map((recovered, i, all) => [recovered, i - all.length]));
    lists.set(node, { keys: [], ranks });
  }
  const list = lists.get(node);
  list?.keys.push(key);
  if (key !== undefined && cells[key] === undefined) list?.ranks.set(key, written);
}

/**
 * Returns the node's own keys that were written or deleted after a record of this incarnation, in the order of the
 * memtable. Returns undefined if they are unknown, so that any key may have changed.
 */
export function keysWrittenAfter(record: number, node: NodeRef, { written }: CellState): readonly string[] | undefined {
  if (record === written) return [];
  const list = lists.get(node);
  if (list?.keys.length !== written) return undefined;
  const rankOf = (key: string): number => list.ranks.get(key) as number;
  const keys = [...new Set(list.keys.slice(record))].filter((key) => key !== undefined);
  return keys.sort((a, b) => rankOf(a) - rankOf(b));
}
