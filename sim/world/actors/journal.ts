/** A minimal write-ahead log for custom actors. */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import type { Flow } from './actor.ts';
import type { Context } from './context.ts';
import type { Disk, DiskView } from '../disk/disk.ts';
import type { Op } from '../flows/op.ts';

/** The options of `defineJournal`. */
export interface JournalOptions<S, R> {
  /** Returns the state without any records. */
  readonly init: (ctx: Context<S>) => S;
  /** Changes the state by one record, both when it is written and when it is replayed. */
  readonly apply: (state: S, record: R) => unknown;
  /**
   * The name of the file.
   * @defaultValue `'journal'`
   */
  readonly file?: string;
}

/** The result of `defineJournal`. It has no state of its own, so all nodes can use the same one. */
export interface ActorJournal<S, R> {
  /** The option `init`. Use it as the actor's `init`. */
  readonly init: (ctx: Context<S>) => S;
  /** Replays the records, and removes a torn one, which would hide later ones. Use it as the actor's `recover`. */
  readonly recover: (disk: DiskView, ctx: Context<S>) => S;
  /** Appends a record, applies it, and waits until it is durable. Other handlers see the change during that wait. */
  readonly write: (ctx: Context<S>, record: R) => Op<void>;
  /** Appends a record, waits until it is durable, and only then applies it. */
  readonly commit: (ctx: Context<S>, record: R) => Op<void>;
}

const OPTIONS: OptionFields<JournalOptions<unknown, unknown>> = {
  init: 'a function that returns the initial state',
  apply: 'a function that changes the state by one record',
  file: true,
};

/**
 * Defines a write-ahead log (WAL) from which an actor rebuilds its state after a crash. A disk error is thrown as a
 * `CallError`. `Journal` of `orrery/models/storage` also detects missing records and stops after a failed fsync.
 */
export function defineJournal<S, R>(options: JournalOptions<S, R>): ActorJournal<S, R> {
  checkOptions(options as JournalOptions<unknown, unknown>, OPTIONS, 'defineJournal');
  const { init, apply, file = 'journal' } = options;
  function* append(ctx: Context<S>, record: R, syncsFirst: boolean): Flow {
    ctx.disk.append(file, record);
    if (syncsFirst) yield* ctx.disk.fsync();
    ctx.update((state) => void apply(state, record));
    if (!syncsFirst) yield* ctx.disk.fsync();
  }
  return {
    init,
    recover(disk, ctx): S {
      const state = init(ctx);
      const records = disk.log<R>(file);
      for (const record of records) apply(state, record);
      ctx.disk.truncate(file, records.length);
      return state;
    },
    write: (ctx, record) => ctx.operation('journal.write', append(ctx, (ctx.disk as Disk).copy(record), false)),
    commit: (ctx, record) => ctx.operation('journal.commit', append(ctx, (ctx.disk as Disk).copy(record), true)),
  };
}
