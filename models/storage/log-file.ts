/**
 * One file of a write-ahead log. A store that never cuts its log has one; a storage engine has one for each segment (engines/write-ahead-log.ts).
 *
 * 1. A record is appended before it takes effect, so a full disk changes nothing.
 * 2. An answer waits until the log is durable. A failed sync is final, also for answers whose own sync succeeds later: their records lie behind a gap.
 * 3. Recovery ends at the first record that is damaged or does not follow from the one before: a crash keeps any part of what was not synced.
 * 4. What recovery leaves out is cut off before anything is appended. Otherwise it would hide new records, or come back behind them.
 */
import { reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

/** Whether no record is missing between `before` and `record`. The first record has none before it. */
type Follows<R> = (record: R, before: R | undefined) => boolean;

/** Holds options only. */
export class LogFile<R> {
  private readonly name: string;
  private readonly follows: Follows<R>;

  /** Without `follows` only damage ends the log. */
  constructor(name: string, follows: Follows<R> = () => true) {
    this.name = name;
    this.follows = follows;
  }

  /** Durable after the next sync. Throws CallError when the disk is full. */
  append(disk: Pick<Context['disk'], 'append'>, record: R): void {
    disk.append(this.name, record);
  }

  /** All records before the first damaged one, gaps or not. */
  readable(disk: Pick<DiskView, 'log'>): R[] {
    return disk.log<R>(this.name);
  }

  /** The records that count after a crash. */
  recovered(disk: Pick<DiskView, 'log'>): R[] {
    const records = this.readable(disk);
    const gap = records.findIndex((record, at) => !this.follows(record, records[at - 1]));
    return gap < 0 ? records : records.slice(0, gap);
  }

  /** Keeps the first `kept` records. */
  cut(disk: Pick<Context['disk'], 'truncate'>, kept: number): void {
    disk.truncate(this.name, kept);
  }
}

/** Waits until the log is durable. The state's field `stopped` notes a failed sync; from then on the wait ends in an indefinite `storage-failed`. */
export function* logSynced<K extends string, S extends Record<K, boolean>>(ctx: Context<S>, stopped: K): Flow {
  yield* syncOrStop(ctx, (state: Record<K, boolean>) => void (state[stopped] = true));
  if ((ctx.state as S)[stopped])
    throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync`, undefined, false);
}
