/**
 * State that is derived from a write-ahead log. Each change is a record on the node's disk, and a restart replays the
 * records. The same function applies a record when it is written and when it is replayed.
 *
 * Recovery stops at the first damaged or missing record, and truncates the rest. After a failed fsync, the journal
 * rejects writes until a restart (base/sync-or-stop.ts).
 */
import { reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import type { LogFile } from './log-file.ts';
import { numberedFile } from './numbered-log.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface JournalledState {
  /** Whether an fsync has failed. The node then rejects requests until it restarts. */
  broken: boolean;
  /** The number of records in the journal. Absent before the first one. */
  journalled?: number;
}

/** A write-ahead log (WAL) for a custom actor, whose state is rebuilt after a crash by replaying its records. */
export class Journal<S extends JournalledState, R> {
  readonly initial: () => S;
  private readonly log: LogFile<{ readonly n: number; readonly record: R }>;
  private readonly apply: (state: S, record: R) => void;

  constructor(file: string, initial: () => S, apply: (state: S, record: R) => void) {
    this.log = numberedFile(file);
    this.initial = initial;
    this.apply = apply;
  }

  /** Replays the journal. Use it as an actor's `recover`. */
  readonly recover = (disk: DiskView, ctx: Pick<Context<S>, 'disk'>): S => {
    const state = this.initial();
    const records = this.log.recovered(disk);
    this.log.cut(ctx.disk, records.length);
    for (const { record } of records) this.apply(state, record);
    state.journalled = records.length;
    return state;
  };

  /** Appends and applies records, inside a handler or `ctx.update`. Rejects with `disk-failed` after a failed fsync. */
  write(state: S, ctx: Pick<Context<S>, 'disk'>, ...records: readonly R[]): void {
    if (state.broken) throw reject('disk-failed');
    for (const record of records) {
      const n = state.journalled ?? 0;
      this.log.append(ctx.disk, { n, record });
      state.journalled = n + 1;
      this.apply(state, record);
    }
  }

  /** Waits until all records are durable, including those of other requests, because a response may depend on them. */
  *sync(ctx: Context<S>): Flow {
    yield* syncOrStop(ctx, (state) => void (state.broken = true));
    // Another request's fsync may have failed and lost data that this response depends on.
    if (ctx.state.broken) throw reject('disk-failed', 'disk-failed', undefined, false);
  }

  /** Writes the record that `decide` returns, if any, and waits until the journal is durable. */
  *perform(ctx: Context<S>, decide: (state: S) => R | undefined): Flow {
    ctx.update((state) => {
      if (state.broken) throw reject('disk-failed');
      const record = decide(state);
      if (record !== undefined) this.write(state, ctx, record);
    });
    yield* this.sync(ctx);
  }
}
