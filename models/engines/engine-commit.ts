/** When what an engine has written is durable, and what happens when the disk cannot make it so. */
import { CallError, reject, type Context, type Flow, type Micros } from '../../sim/index.ts';

/** The part of a store's state that is about its log. */
export interface CommitState {
  /** A sync has failed: nothing is answered until a restart. */
  failed: boolean;
  /** Changes so far, and how many of them are known to be durable. */
  written: number;
  synced: number;
  /** How many are, once the flushes under way have ended. */
  covered: number;
  /** Who waits for a flush. */
  waiting: number;
  /** Somebody has the disk to himself (`always`). */
  flushing: boolean;
}

/** Options of a store that are about its log, complete. */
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

/** At the first boot, and after a crash. */
export const NO_COMMITS: CommitState = {
  failed: false,
  written: 0,
  synced: 0,
  covered: 0,
  waiting: 0,
  flushing: false,
};

/** Throws `storage-failed` when the disk has failed to sync. */
export function refuseFailed(ctx: CommitContext): void {
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
}

/** Waits until everything written so far is durable, as far as the policy wants that before an answer. */
export function* committed(ctx: CommitContext, settings: CommitSettings, wrote: boolean): Flow {
  const { fsync } = settings;
  if (fsync === 'interval' || fsync === 'never' || (!wrote && ctx.state.synced === ctx.state.written)) return;
  if (fsync === 'always') yield* alone(ctx, settings);
  else yield* together(ctx, settings);
  // It was written behind something that another flush has lost: recovery will not get so far.
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync`, undefined, false);
}

/** One flush for each, one after the other. */
function* alone(ctx: CommitContext, settings: CommitSettings): Flow {
  while (ctx.state.flushing) yield* signalled(ctx, TURN);
  ctx.update((state) => void (state.flushing = true));
  try {
    yield* flushed(ctx, settings);
  } finally {
    ctx.update((state) => void (state.flushing = false));
    ctx.signal(TURN);
  }
}

/** All who come while a flush is under way share the next one; with enough others about, a flush waits a little for more. */
function* together(ctx: CommitContext, settings: CommitSettings): Flow {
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
      ctx.note(afterFailedSync === 'retry' ? 'syncs again' : 'stops: a sync has failed');
      // The pages of a failed sync count as clean: with nothing else to write, the next one succeeds without asking the disk.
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

/** Syncs every now and then, for as long as the node lives. */
export function* keepSynced(ctx: CommitContext, settings: CommitSettings): Flow {
  while (!ctx.state.failed) {
    yield* ctx.sleep(settings.every);
    try {
      if (ctx.disk.unsynced > 0) yield* flushed(ctx, settings);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  }
}

/** Waits for a signal, however long it takes. */
export function* signalled(ctx: Pick<Context, 'wait'>, signal: string): Flow {
  try {
    yield* ctx.wait(signal);
  } catch (error) {
    // Whoever waits looks again whether it is time.
    if (!(error instanceof CallError)) throw error;
  }
}
