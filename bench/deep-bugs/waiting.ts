/** Waits for calls, for the disk and for a time. */
import { CallError, type Context, type Flow, type Op } from '../../sim/index.ts';

/** Waits for an operation, and returns undefined if it fails with a CallError. */
export function* orUndefined<T>(operation: Op<T>): Flow<T | undefined> {
  try {
    return yield* operation;
  } catch (error) {
    if (error instanceof CallError) return undefined;
    throw error;
  }
}

/** Syncs the disk, then calls `action`. */
export function* syncThen<S>(ctx: Context<S>, action?: () => void): Flow {
  yield* ctx.disk.fsync();
  action?.();
}

/** Calls `action` when all earlier writes are durable, which may be at once. */
export function whenDurable<S>(ctx: Context<S>, action: () => void): void {
  if (ctx.disk.unsynced > 0) ctx.spawn(syncThen(ctx, action));
  else action();
}

/** Waits in an async node. */
export const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => void setTimeout(resolve, milliseconds));
