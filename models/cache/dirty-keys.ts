/**
 * The dirty (unflushed) keys of a write-behind cache, and their optional journal.
 *
 * The journal is a log with a record for each write and a marker for each write that has been flushed. Recovery
 * restores each key's last write that has no marker. A marker lost in a crash only causes one redundant flush.
 *
 * Compaction alternates between two files. It copies the dirty keys to the other file and appends a marker with their
 * count, which commits the copy. The old file is deleted once the new one is durable.
 */
import { assert, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import type { KvValue } from '../storage/kv-protocol.ts';

export interface Dirty {
  readonly value: KvValue;
  /** The sequence number of the write. */
  readonly number: number;
  /** The value that the store currently holds, wrapped in a tuple. It is absent if unknown. */
  readonly stored?: readonly [KvValue];
}

export interface DirtyState {
  /** The dirty keys, oldest first. */
  dirty: Map<string, Dirty>;
  /** The sequence number of the next write. */
  next: number;
  /** The number of compactions. Its parity selects the journal file. */
  generation: number;
  records: number;
  compacting: boolean;
}

type JournalRecord =
  | { readonly key: string; readonly value: KvValue; readonly number: number }
  | { readonly key: string; readonly flushed: number }
  /** Commits the copy at the start of a generation. */
  | { readonly generation: number; readonly copied: number };

/** The journal is compacted when it has this many more records than there are dirty keys. */
const COMPACT_AFTER = 1_000;

const journalName = (generation: number): string => `journal-${generation % 2}`;

/** Holds configuration only, no simulation state. */
export class DirtyKeys {
  private readonly journal: boolean;

  constructor(journal: boolean) {
    this.journal = journal;
  }

  /**
   * Records a write. `stored` is the store's value if the key was clean. The journal is written first, so a full disk
   * leaves the state unchanged.
   */
  mark<S extends DirtyState>(
    state: S,
    key: string,
    value: KvValue,
    stored: readonly [KvValue] | undefined,
    ctx: Context<S>,
  ): void {
    const number = state.next;
    this.log(state, { key, value, number }, ctx);
    state.next++;
    const known = state.dirty.get(key)?.stored ?? stored;
    state.dirty.set(key, { value, number, ...(known === undefined ? {} : { stored: known }) });
  }

  /** Records that a write has reached the store. Returns true if there is no later write, so that the key is clean. */
  flushed<S extends DirtyState>(state: S, key: string, number: number, value: KvValue, ctx: Context<S>): boolean {
    const dirty = state.dirty.get(key);
    assert(dirty !== undefined, 'a key stays dirty until its flush ends');
    if (dirty.number !== number) {
      state.dirty.set(key, { value: dirty.value, number: dirty.number, stored: [value] });
      return false;
    }
    try {
      this.log(state, { key, flushed: number }, ctx);
    } catch {
      // The disk is full. Without the marker, a crash could flush this write again over a newer one, so the key stays
      // dirty.
      state.dirty.set(key, { value: dirty.value, number, stored: [value] });
      return false;
    }
    state.dirty.delete(key);
    return true;
  }

  forgetStored(state: DirtyState, key: string): void {
    const { value, number } = state.dirty.get(key) as Dirty;
    state.dirty.set(key, { value, number });
  }

  private log<S extends DirtyState>(state: S, record: JournalRecord, ctx: Context<S>): void {
    if (!this.journal) return;
    ctx.disk.append(journalName(state.generation), record);
    state.records++;
  }

  compact<S extends DirtyState>(state: S, ctx: Context<S>): void {
    if (state.compacting || state.records <= state.dirty.size + COMPACT_AFTER) return;
    const name = journalName(state.generation + 1);
    try {
      for (const [key, { value, number }] of state.dirty) ctx.disk.append(name, { key, value, number });
      ctx.disk.append(name, { generation: state.generation + 1, copied: state.dirty.size });
    } catch {
      ctx.disk.remove(name); // the disk is full, so try again later
      return;
    }
    state.generation++;
    state.records = state.dirty.size + 1;
    state.compacting = true;
    ctx.spawn(dropOther(state.generation, ctx));
  }

  /**
   * Runs after a boot. Truncates torn records, which would hide later appends, and resumes an interrupted compaction.
   */
  booted<S extends DirtyState>(state: S, ctx: Context<S>): void {
    if (ctx.disk.damage().length > 0)
      for (const name of [journalName(0), journalName(1)]) ctx.disk.truncate(name, ctx.disk.log(name).length);
    if (state.compacting) ctx.spawn(dropOther(state.generation, ctx));
  }

  recovered(disk: DiskView): DirtyState {
    const logs = [disk.log<JournalRecord>(journalName(0)), disk.log<JournalRecord>(journalName(1))] as const;
    // Generation 0 has no commit marker. It is used unless a later generation is complete.
    let best: readonly JournalRecord[] = logs[0];
    let generation = 0;
    for (const log of logs) {
      const at = log.findIndex((record) => 'copied' in record);
      const mark = log[at];
      if (mark === undefined || !('copied' in mark) || mark.copied !== at || mark.generation <= generation) continue;
      best = log;
      generation = mark.generation;
    }
    const dirty = new Map<string, Dirty>();
    let next = 1;
    for (const record of best) {
      if ('copied' in record) continue;
      if ('flushed' in record) {
        if (dirty.get(record.key)?.number === record.flushed) dirty.delete(record.key);
      } else {
        dirty.set(record.key, { value: record.value, number: record.number });
        // A compaction copies the keys in the order in which they became dirty, so the last number need not be the highest.
        next = Math.max(next, record.number + 1);
      }
    }
    const other = best === logs[0] ? logs[1] : logs[0];
    return { dirty, next, generation, records: best.length, compacting: other.length > 0 };
  }
}

function* dropOther<S extends DirtyState>(generation: number, ctx: Context<S>): Flow {
  try {
    yield* ctx.disk.fsync();
    ctx.disk.remove(journalName(generation + 1));
    yield* ctx.disk.fsync();
  } catch {
    return; // both files remain, and the next recovery picks one
  }
  ctx.update((state) => (state.compacting = false));
}
