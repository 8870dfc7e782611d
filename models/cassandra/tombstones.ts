/**
 * Tombstone expiry. Compaction purges a tombstone older than gc_grace, on the assumption that it has reached all
 * replicas by then. Only a repair can confirm this. Hints of the same age are dropped, because a hint older than a
 * purged tombstone would resurrect its row.
 *
 * An age is the difference between two wall clocks: the coordinator's and the purging node's. gc_grace must therefore
 * be well above the clock skew, and above the longest message delay.
 */
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { cellIndex } from '../storage/cell-index.ts';
import { entryOf, handedOver, OWN, ownEntries } from '../storage/cell-tables.ts';
import type { CassandraSettings } from './cassandra-settings.ts';
import type { CassandraContext, CassandraState } from './cassandra-state.ts';
import { textOf, type RowCell, type RowVersion } from './row-versions.ts';

/** Purges the tombstones and drops the hints that are older than gc_grace. */
export function compact(state: CassandraState, settings: CassandraSettings, ctx: CassandraContext): void {
  unlessDiskFull(() => {
    purge(state, settings, ctx);
    dropOldHints(state, settings, ctx);
  });
}

/** Returns this node's version of the row if it is a tombstone. */
export function tombstoneOf(state: CassandraState, key: string): RowVersion | undefined {
  const cell = entryOf(state, OWN, key)?.cell as RowCell | undefined;
  return cell?.value === null ? cell : undefined;
}

/** Returns the keys whose version on a node is a tombstone. */
export const deletedKeys = cellIndex<Set<string>>(
  () => new Set(),
  (keys, key, entry) => void ((entry?.cell as RowCell | undefined)?.value === null ? keys.add(key) : keys.delete(key)),
);

const isOld = ({ takenAt }: RowVersion, { gcGrace }: CassandraSettings, ctx: CassandraContext): boolean =>
  ctx.clock.wall - takenAt > gcGrace;

function purge(state: CassandraState, settings: CassandraSettings, ctx: CassandraContext): void {
  const isDue = (key: string): boolean => isOld(tombstoneOf(state, key) as RowVersion, settings, ctx);
  if (![...deletedKeys(ctx.self, state)].some(isDue)) return;
  for (const [key, { cell, record }] of ownEntries(state)) {
    const tombstone = cell as RowVersion;
    if (tombstone.value !== null || !isOld(tombstone, settings, ctx)) continue;
    if (settings.purgeRepairedOnly && state.repaired[key] !== textOf(tombstone)) continue;
    handedOver(state, OWN, key, record, settings, ctx);
    delete state.repaired[key];
    ctx.count('tombstones purged');
  }
}

function dropOldHints(state: CassandraState, settings: CassandraSettings, ctx: CassandraContext): void {
  for (const owner of Object.keys(state.hints)) {
    for (const [key, { cell, record }] of Object.entries(state.hints[owner] ?? {})) {
      if (isOld(cell as RowVersion, settings, ctx)) handedOver(state, owner, key, record, settings, ctx);
    }
  }
}
