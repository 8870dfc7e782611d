/**
 * Indexes of a node's own cells that visit only the cells that have changed. They are derived from the node's state and
 * are not part of it, so they are neither recorded nor digested. They must hold no object of the state.
 */
import type { NodeRef } from '../../sim/index.ts';
import type { CellState, Entry } from './cell-state.ts';
import { entryOf, OWN, ownEntries } from './cell-tables.ts';
import { keysWrittenAfter } from './written-keys.ts';

/** `written` is the last record that an index includes. A node belongs to one run, so runs share nothing. */
const indexes = new WeakMap<NodeRef, Map<unknown, { readonly written: number; readonly index: unknown }>>();

/** Starts to keep the indexes of a node. Each incarnation needs new ones. */
export const resetIndexes = (node: NodeRef): void => void indexes.set(node, new Map());

/** Returns a function that brings a node's index up to date and returns it. `update` gets no entry for a deleted key. */
export function cellIndex<T, Settings = void>(
  create: () => T,
  update: (index: T, key: string, entry: Entry | undefined, settings: Settings) => void,
): (node: NodeRef, state: CellState, settings: Settings) => T {
  return (node, state, settings) => {
    const known = indexes.get(node)?.get(update);
    const changed = known && keysWrittenAfter(known.written, node, state);
    const index = known && changed ? (known.index as T) : create();
    for (const key of changed ?? ownEntries(state).keys()) update(index, key, entryOf(state, OWN, key), settings);
    indexes.get(node)?.set(update, { written: state.written, index });
    return index;
  };
}
