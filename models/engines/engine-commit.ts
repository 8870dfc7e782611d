/** The commit path of a store: fsync policies, group commit and the handling of failed fsyncs. */
import { CallError, reject, type Context, type Flow, type Micros } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';

/** The part of a store's state that tracks commits. */
export interface CommitState {
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  failed: boolean;
  /** The number of writes so far. `synced` counts those that are known to be durable. */
  written: number;
  synced: number;
  /** The number of writes that will be durable when the fsyncs in progress finish. */
  covered: number;
  /** The number of requests that are waiting for a group commit. */
  waiting: number;
  /** Whether a request has exclusive use of the disk. Only for `always`. */
  flushing: boolean;
}

/** The commit options of a store, with defaults applied. */
export interface CommitSettings {
  readonly fsync: 'always' | 'group' | 'interval' | 'never';
  readonly groupDelay: Micros;
  readonly siblings: number;
  readonly every: Micros;
  readonly afterFailedSync: 'stop' | 'retry';
}

type CommitContext = Context<CommitState>;

const TURN = 'the disk is free';
const FLUSHED = 'a flush has ended';

/** The commit state at the first start and after a crash. */
export const NO_COMMITS: CommitState = {
  failed: false,
  written: 0,
  synced: 0,
  covered: 0,
  waiting: 0,
  flushing: false,
};

/** @throws CallError `storage-failed` if an fsync has failed. */
export function rejectIfFailed(ctx: CommitContext): void {
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
}

/** Waits until all writes so far are durable, if the fsync policy requires that before a response. */
export function* committed(ctx: CommitContext, settings: CommitSettings, wrote: boolean): Flow {
  const { fsync } = settings;
  if (fsync === 'interval' || fsync === 'never' || (!wrote && ctx.state.synced === ctx.state.written)) return;
  if (fsync === 'always') yield* commitAlone(ctx, settings);
  else yield* groupCommit(ctx, settings);
  // A concurrent fsync failed and lost an earlier record, so recovery will not reach this write.
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync`, undefined, false);
}

/** Commits with one fsync per request, one request at a time. */
function* commitAlone(ctx: CommitContext, settings: CommitSettings): Flow {
  while (ctx.state.flushing) yield* signalled(ctx, TURN);
  ctx.update((state) => void (state.flushing = true));
  try {
    yield* flushed(ctx, settings);
  } finally {
    ctx.update((state) => void (state.flushing = false));
    ctx.signal(TURN);
  }
}

/**
 * Group commit: all requests that arrive during an fsync share the next one. If enough others are waiting, the fsync is
 * delayed to collect more.
 */
function* groupCommit(ctx: CommitContext, settings: CommitSettings): Flow {
  const mine = ctx.state.written;
  const others = ctx.update((state) => state.waiting++);
  try {
    if (settings.groupDelay > 0 && others >= settings.siblings) yield* ctx.sleep(settings.groupDelay);
    while (ctx.state.synced < mine && ctx.state.covered >= mine && !ctx.state.failed) yield* signalled(ctx, FLUSHED);
    if (ctx.state.synced < mine && !ctx.state.failed) yield* flushed(ctx, settings);
  } finally {
    ctx.update((state) => void state.waiting--);
  }
}

/** Makes everything written so far durable. */
export function* flushed(ctx: CommitContext, { afterFailedSync }: Pick<CommitSettings, 'afterFailedSync'>): Flow {
  const { written } = ctx.state;
  ctx.update((state) => void (state.covered = written));
  for (;;) {
    try {
      yield* ctx.disk.fsync();
      ctx.count('syncs waited for');
      break;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.note(afterFailedSync === 'retry' ? 'retrying a failed fsync' : 'stopping: an fsync failed');
      // A failed fsync marks its pages clean. If nothing else is dirty, the retry succeeds without writing to the disk.
      if (afterFailedSync === 'retry' && ctx.disk.unsynced === 0) break;
      if (afterFailedSync === 'retry') continue;
      ctx.update((state) => void (state.failed = true));
      ctx.signal(FLUSHED);
      throw error;
    }
  }
  ctx.update((state) => void (state.synced = Math.max(state.synced, written)));
  ctx.signal(FLUSHED);
}

/** Syncs the disk periodically while the node is up. */
export function* keepSynced(ctx: CommitContext, settings: CommitSettings): Flow {
  while (!ctx.state.failed) {
    yield* ctx.sleep(settings.every);
    if (ctx.disk.unsynced > 0) yield* attempt(flushed(ctx, settings));
  }
}

/** Waits for a signal, without a timeout. */
export function* signalled(ctx: Pick<Context, 'wait'>, signal: string): Flow {
  // The caller checks its condition again.
  yield* attempt(ctx.wait(signal));
}
