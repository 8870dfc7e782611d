/**
 * One file of a write-ahead log (WAL). A store that never truncates its log has one file; a storage engine has one per
 * segment (engines/write-ahead-log.ts).
 *
 * 1. A record is appended before it takes effect, so a full disk changes nothing.
 * 2. A response waits until the log is durable. A failed fsync is final, even for requests whose own fsync succeeds
 *    later, because their records follow a gap.
 * 3. Recovery stops at the first record that is damaged or follows a gap, because a crash can preserve any subset of
 *    the unsynced records.
 * 4. Discarded records are truncated before the next append. Otherwise they would hide new records, or reappear after
 *    them.
 */
import { reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

/** Returns whether `record` directly follows `before`, which is undefined for the first record. */
type Follows<R> = (record: R, before: R | undefined) => boolean;

/** A handle to a log file. It holds only options, no state. */
export class LogFile<R> {
  private readonly name: string;
  private readonly follows: Follows<R>;

  /** Without `follows`, recovery only stops at a damaged record. */
  constructor(name: string, follows: Follows<R> = () => true) {
    this.name = name;
    this.follows = follows;
  }

  /**
   * Appends a record, which is durable after the next fsync.
   * @throws CallError if the disk is full.
   */
  append(disk: Pick<Context['disk'], 'append'>, record: R): void {
    disk.append(this.name, record);
  }

  /** Returns all records before the first damaged one, ignoring gaps. */
  readable(disk: Pick<DiskView, 'log'>): R[] {
    return disk.log<R>(this.name);
  }

  /** Returns the records that are valid after a crash: those before the first damage or gap. */
  recovered(disk: Pick<DiskView, 'log'>): R[] {
    const records = this.readable(disk);
    const gap = records.findIndex((record, at) => !this.follows(record, records[at - 1]));
    return gap < 0 ? records : records.slice(0, gap);
  }

  /** Truncates the log to its first `kept` records. */
  cut(disk: Pick<Context['disk'], 'truncate'>, kept: number): void {
    disk.truncate(this.name, kept);
  }
}

/**
 * Waits until the log is durable. A failed fsync sets the state field named by `stopped`, and from then on every wait
 * fails with an indefinite `storage-failed`.
 */
export function* logSynced<K extends string, S extends Record<K, boolean>>(ctx: Context<S>, stopped: K): Flow {
  yield* syncOrStop(ctx, (state: Record<K, boolean>) => void (state[stopped] = true));
  if ((ctx.state as S)[stopped])
    throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync`, undefined, false);
}
