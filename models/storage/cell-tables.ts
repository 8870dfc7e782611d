/**
 * Reads and writes a node's tables: its own cells, and its hints for other nodes. The owner '' stands for the node
 * itself.
 *
 * Every change is logged first. The node's own cells then go to the memtable, which shadows the SSTables that it is
 * periodically flushed to (sorted-cells.ts). A new version of a cell derives from the current one, so the newest table
 * that has a key holds its complete value. A cell is only deleted after a handoff if it has not changed since the other
 * node acknowledged it.
 */
import { copyOf, type Flow, byName } from '../../sim/index.ts';
import { lookUp, mergedRows } from './sorted-table.ts';
import { cutHints, durable, log } from './commit-log.ts';
import type { CellSettings, CellContext, CellState, Entries, Entry, Tables } from './cell-state.ts';

/** The owner name for the node's own cells. */
export const OWN = '';

export function entryOf(tables: Tables, owner: string, key: string): Entry | undefined {
  if (owner !== OWN) return tables.hints[owner]?.[key];
  const known = tables.cells[key];
  if (known !== undefined || tables.sorted.length === 0 || tables.deleted[key] !== undefined) return known;
  const { value } = lookUp(tables.sorted, key);
  return value === null || value === undefined ? undefined : { ...value, durable: value.cell };
}

/**
 * Caches the merged contents of each list of SSTables. This is safe because tables are immutable and a list is replaced
 * as a whole.
 */
const sortedEntries = new WeakMap<Tables['sorted'], ReadonlyMap<string, Entry>>();

function entriesIn(sorted: Tables['sorted']): ReadonlyMap<string, Entry> {
  const known = sortedEntries.get(sorted);
  if (known !== undefined) return known;
  const entries = new Map<string, Entry>();
  for (const [key, value] of mergedRows(sorted, true))
    if (value !== null) entries.set(key, { ...value, durable: value.cell });
  sortedEntries.set(sorted, entries);
  return entries;
}

/** Returns all of the node's own cells. */
export function ownEntries({ cells, deleted, sorted }: Tables): ReadonlyMap<string, Entry> {
  const entries = new Map(entriesIn(sorted));
  for (const key in deleted) entries.delete(key);
  for (const key in cells) entries.set(key, cells[key] as Entry);
  return entries;
}

/** Spends the time to read a key from each SSTable whose Bloom filter matches. */
export function* consult(key: string, { tableRead }: CellSettings, ctx: CellContext): Flow {
  const { cells, deleted, sorted } = ctx.state;
  if (sorted.length === 0 || cells[key] !== undefined || deleted[key] !== undefined) return;
  const { read } = lookUp(sorted, key);
  if (read === 0) return;
  ctx.count('sorted tables read', read);
  // Use CPU work rather than a sleep, so that a node whose clock has stopped can still read.
  yield* ctx.work(read * tableRead);
}

/** Returns the node's cell for a key, merged with its hints. */
export function knownCell(state: Tables, key: string, { versioning }: CellSettings): unknown {
  let known = entryOf(state, OWN, key)?.cell ?? versioning.empty;
  for (const owner in state.hints) {
    const hint = state.hints[owner]?.[key];
    if (hint !== undefined) known = versioning.merge(known, hint.cell);
  }
  return known;
}

/**
 * Merges a cell into the stored one.
 * @throws CallError if the disk is full.
 */
export function keep(
  state: CellState,
  owner: string,
  key: string,
  cell: unknown,
  settings: CellSettings,
  ctx: CellContext,
): void {
  const { versioning } = settings;
  const known = entryOf(state, owner, key)?.cell ?? versioning.empty;
  const order = versioning.compare(cell, known);
  if (order === 'before' || order === 'equal') return;
  replace(state, owner, key, versioning.merge(known, copyOf(cell)), settings, ctx);
}

/**
 * Merges a cell and waits until it is durable.
 * @throws CallError if the disk is full or has failed.
 */
export function* keepDurably(
  owner: string,
  { key, cell }: { readonly key: string; readonly cell: unknown },
  settings: CellSettings,
  ctx: CellContext,
): Flow<void> {
  if (owner === OWN) yield* consult(key, settings, ctx);
  ctx.update((state) => keep(state, owner, key, cell, settings, ctx));
  // Sync even if nothing changed, because the existing version may not be durable yet.
  yield* durable(settings, ctx);
}

/**
 * Stores a cell that supersedes the current one.
 * @throws CallError if the disk is full.
 */
export function replace(
  state: CellState,
  owner: string,
  key: string,
  cell: unknown,
  settings: CellSettings,
  ctx: CellContext,
): Entry {
  const known = entryOf(state, owner, key) ?? { cell, record: 0, durable: null, actor: '' };
  const record = log(state, { event: owner === OWN ? 'cell' : 'hint', owner, key, cell }, settings, ctx);
  if (settings.fsync !== 'never') state.unsynced.push({ record, owner, key, cell });
  const table = owner === OWN ? state.cells : (state.hints[owner] ??= byName());
  const entry = (table[key] = known);
  entry.cell = cell;
  entry.record = record;
  if (owner === OWN) delete state.deleted[key];
  return entry;
}

/**
 * Deletes a cell that was handed off, unless it has changed since `record`.
 * @throws CallError if the disk is full.
 */
export function handedOver(
  state: CellState,
  owner: string,
  key: string,
  record: number,
  settings: CellSettings,
  ctx: CellContext,
): void {
  if (entryOf(state, owner, key)?.record !== record) return;
  const last = log(state, { event: 'handed-over', owner, key }, settings, ctx);
  if (owner === OWN) {
    delete state.cells[key];
    // Keep a tombstone, because an SSTable, or the one being written, may contain the key.
    state.deleted[key] = last;
    return;
  }
  const table = state.hints[owner] ?? {};
  delete table[key];
  if (isEmpty(table)) delete state.hints[owner];
  cutHints(state, ctx);
}

/** The last key that each table of hints had when it was listed. Hints leave in order, so it is usually still there. */
const lastHints = new WeakMap<Entries, string>();

function isEmpty(hints: Entries): boolean {
  const known = lastHints.get(hints);
  if (known !== undefined && known in hints) return false;
  const last = Object.keys(hints).at(-1);
  if (last !== undefined) lastHints.set(hints, last);
  return last === undefined;
}
