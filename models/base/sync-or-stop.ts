/**
 * Waits until all writes are durable, or stops the node if the sync fails.
 *
 * After a failed fsync, the disk may have lost data that the in-memory state still holds, and the next fsync will not
 * report the error again ("fsyncgate", 2018). The only safe response, which databases have since adopted, is to stop
 * and recover from disk on restart.
 */
import { CallError, type Context, type Flow } from '../../sim/index.ts';

/** Syncs the disk. If the sync fails, calls `stop` to mark the state as unusable and rethrows the error. */
export function* syncOrStop<S>(ctx: Context<S>, stop: (state: S) => void): Flow {
  if (ctx.disk.unsynced === 0) return;
  try {
    yield* ctx.disk.fsync();
  } catch (error) {
    if (error instanceof CallError) ctx.update(stop);
    throw error;
  }
}
