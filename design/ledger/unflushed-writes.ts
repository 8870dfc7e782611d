/** A write that only the memory of a write-back cache holds is still on its way to the store. */
import type { DirtyState } from '../../models/cache/dirty-keys.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import { parseDuration, s, type Micros, type RunView } from '../../sim/index.ts';
import type { Account, TableHolding } from './account.ts';
import type { Entry } from './entry.ts';
import { writesOf, type Held, type HeldKeyReader } from './holdings.ts';
import { requireFullHistory } from './settlement.ts';

/** The time that a flush may take before its writes are overdue. */
const FLUSH_TIME = s(1);

type Entries = ReadonlyMap<string, Entry>;

/** Returns, for each dirty key, the time at which the cache accepted the value that the store has. */
function flushedUntil(
  { node, stored }: NonNullable<TableHolding['writeBack']>,
  view: RunView,
  entries: Entries,
): ReadonlyMap<string, Micros> {
  const dirty = [...(view.state<DirtyState>(node)?.dirty.keys() ?? [])];
  if (dirty.length === 0) return new Map();
  // Otherwise the ledger may have forgotten writes once they were acknowledged.
  requireFullHistory(view);
  const values = new Map(stored.flatMap((rows) => [...(rows(view) ?? [])]));
  return new Map(
    dirty.map((key) => {
      const value = values.get(key);
      const entry = entries.get(requestIdOf(String(value)));
      const write = entry && writesOf(entry, [node]).find((one) => one.key === key && one.value === value);
      return [key, write?.repliedAt ?? -1];
    }),
  );
}

/** Marks a kept write as pending if the store has neither its value nor a later one. */
export function withPendingFlushes(
  holdings: HeldKeyReader,
  account: Account,
  view: RunView,
  entries: Entries,
): HeldKeyReader {
  if (!('shards' in account) || account.writeBack === undefined) return holdings;
  const { node, every } = account.writeBack;
  const flushed = flushedUntil(account.writeBack, view, entries);
  const dueBefore = view.end - parseDuration(every, 'writeBack.every') - FLUSH_TIME;
  const source = { kind: 'write-back', node } as const;
  const message = `the flushes of ${node.id} fail or fall behind, so its writes exist only in memory`;
  const risk = diagnostic('stuck-work', node.id, message, { cause: 'stalled' });
  return (entry) =>
    holdings(entry).map((held): Held => {
      const write = writesOf(entry, [node]).find(({ id }) => id === held.key);
      if (held.times !== 1 || write === undefined || write.repliedAt <= (flushed.get(write.key) ?? Infinity))
        return held;
      const isOverdue = write.repliedAt < dueBefore;
      return { ...held, times: 0, status: { id: held.key, source, state: 'pending', ...(isOverdue && { risk }) } };
    });
}
