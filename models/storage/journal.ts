/**
 * State that is what its records make of it: each change is a record in a log on the node's disk, and a restart reads them again. One function applies
 * a record, when it is written and when it is read.
 *
 * What is damaged or missing ends the log: what stands behind it is cut off. After a failed sync nothing is written any more until a restart (sync-or-stop.ts).
 */
import { reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import type { LogFile } from './log-file.ts';
import { numberedFile } from './numbered-log.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface JournalledState {
  /** Its disk has failed to sync: it accepts nothing until it is restarted. */
  broken: boolean;
  /** Records in its journal; absent before the first. */
  journalled?: number;
}

export class Journal<S extends JournalledState, R> {
  readonly initial: () => S;
  private readonly log: LogFile<{ readonly n: number; readonly record: R }>;
  private readonly apply: (state: S, record: R) => void;

  constructor(file: string, initial: () => S, apply: (state: S, record: R) => void) {
    this.log = numberedFile(file);
    this.initial = initial;
    this.apply = apply;
  }

  /** For an actor's `recover`. */
  readonly recover = (disk: DiskView, ctx: Pick<Context<S>, 'disk'>): S => {
    const state = this.initial();
    const records = this.log.recovered(disk);
    this.log.cut(ctx.disk, records.length);
    for (const { record } of records) this.apply(state, record);
    state.journalled = records.length;
    return state;
  };

  /** In a step. Refused as `disk-failed` when the journal is broken. */
  write(state: S, ctx: Pick<Context<S>, 'disk'>, ...records: readonly R[]): void {
    if (state.broken) throw reject('disk-failed');
    for (const record of records) {
      const n = state.journalled ?? 0;
      this.log.append(ctx.disk, { n, record });
      state.journalled = n + 1;
      this.apply(state, record);
    }
  }

  /** Until everything that was written is on disk, by whomever: an answer may rest on it. */
  *sync(ctx: Context<S>): Flow {
    yield* syncOrStop(ctx, (state) => void (state.broken = true));
    // Somebody else's sync may have failed with what this answer rests on.
    if (ctx.state.broken) throw reject('disk-failed', 'disk-failed', undefined, false);
  }

  /** Writes what `decide` says, undefined being nothing, and waits until that is on disk. */
  *perform(ctx: Context<S>, decide: (state: S) => R | undefined): Flow {
    ctx.update((state) => {
      if (state.broken) throw reject('disk-failed');
      const record = decide(state);
      if (record !== undefined) this.write(state, ctx, record);
    });
    yield* this.sync(ctx);
  }
}
