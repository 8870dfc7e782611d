/**
 * The rule `seed-rows`. A program may fill a table once when it creates it, and remember that, so a restore must keep
 * those rows. They are the rows with `SEED_MARK` that follow the creation of their table before any other write.
 */
import { DDL_ENTRY, SEED_MARK, TABLE_ENTRY } from './undo-log.ts';

type Entry = readonly (string | null)[];

export function seedsAmong(entries: readonly Entry[]): ReadonlySet<Entry> {
  const seeds = new Set<Entry>();
  const created = new Set<unknown>();
  for (const entry of entries) {
    const [relation, removed] = entry;
    if (relation === TABLE_ENTRY) created.add(removed);
    else if (removed === SEED_MARK && created.has(relation)) seeds.add(entry);
    else if (relation !== DDL_ENTRY) created.clear();
  }
  return seeds;
}
