/** The in-memory and on-disk state of a coordinator of two-phase or three-phase commit. */
import {
  copyOf,
  reject,
  type CommitView,
  type Context,
  type CoordinatorState,
  type DiskView,
  type Flow,
} from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { AccountChange, CommitOutcome } from './commit-protocol.ts';
import { recordRecent, type RecentTransaction } from './recent-transactions.ts';
import { DECISIONS } from './participant-state.ts';

export interface Coordination {
  readonly participants: readonly string[];
  stage: 'voting' | 'precommitting' | 'committed';
}

export interface CommitCoordinatorState {
  /**
   * The incarnation number, which is part of each transaction id so that ids are never reused. It is 0 until it is
   * durable.
   */
  epoch: number;
  begun: number;
  /**
   * The transactions in progress. A transaction stays here until the decision or, if it commits, until all participants
   * have acknowledged that.
   */
  transactions: Map<string, Coordination>;
  /**
   * The known outcomes. Three-phase commit keeps all of them. Two-phase commit keeps those committed everywhere, and
   * those aborted or presumed aborted since the last start.
   */
  outcomes: Map<string, { readonly outcome: CommitOutcome; readonly participants: readonly string[] }>;
  lately: RecentTransaction[];
  /** Whether an fsync has failed. The coordinator then rejects requests until it restarts. */
  broken: boolean;
}

export type CoordinatorContext = Context<CommitCoordinatorState>;

export type CoordinatorRecord =
  | { readonly event: 'epoch'; readonly epoch: number }
  | { readonly event: CommitOutcome; readonly id: string; readonly participants: readonly string[] }
  | { readonly event: 'end'; readonly id: string };

const COORDINATOR_LOG = 'decisions';

export const emptyCoordinator = (): CommitCoordinatorState => ({
  epoch: 0,
  begun: 0,
  transactions: new Map(),
  outcomes: new Map(),
  lately: [],
  broken: false,
});

export const stopCoordinator = (state: CommitCoordinatorState): void => {
  state.broken = true;
};

/** Reads the log, and truncates it at the first damaged record. */
export function coordinatorLog(disk: DiskView, ctx: CoordinatorContext): readonly CoordinatorRecord[] {
  return recoverLog<CoordinatorRecord>(COORDINATOR_LOG, disk, ctx);
}

/** Appends a record. Returns false if the disk is full. */
export const written = (record: CoordinatorRecord, ctx: CoordinatorContext): boolean =>
  unlessDiskFull(() => ctx.disk.append(COORDINATOR_LOG, record));

/** Starts a new incarnation once its number is durable. */
export function* openEpoch(ctx: CoordinatorContext): Flow {
  const last = ctx.disk
    .log<CoordinatorRecord>(COORDINATOR_LOG)
    .reduce((most, record) => (record.event === 'epoch' ? Math.max(most, record.epoch) : most), 0);
  ctx.disk.append(COORDINATOR_LOG, { event: 'epoch', epoch: last + 1 } satisfies CoordinatorRecord);
  yield* syncOrStop(ctx, stopCoordinator);
  ctx.update((state) => {
    state.epoch = last + 1;
  });
}

export interface Begun {
  readonly id: string;
  /** The names of the participants, sorted. */
  readonly participants: readonly string[];
}

/** Starts a transaction. */
export function beginTransaction(
  state: CommitCoordinatorState,
  changes: readonly AccountChange[],
  ctx: CoordinatorContext,
): Begun {
  if (state.broken) throw reject('disk-failed');
  if (state.epoch === 0) throw reject('recovering', `${ctx.self.id} is recovering from its log`);
  const id = `${ctx.self.id}.${state.epoch}.${++state.begun}`;
  const participants = [...new Set(changes.map(({ at }) => at))].toSorted();
  state.transactions.set(id, { participants: copyOf(participants), stage: 'voting' });
  return { id, participants };
}

/** Ends a transaction, and keeps its outcome for later inquiries. */
export function keepOutcome(
  state: CommitCoordinatorState,
  id: string,
  outcome: CommitOutcome,
  participants: readonly string[],
  at: number,
): void {
  state.transactions.delete(id);
  state.outcomes.set(id, { outcome, participants: copyOf(participants) });
  recordRecent(state.lately, id, at);
}

export const coordinatorPhase = ({ broken, epoch }: CommitCoordinatorState): string =>
  broken ? 'broken' : epoch === 0 ? 'recovering' : 'coordinator';

/**
 * Returns a coordinator's state for `atomicCommitInvariants`: its transactions in progress and its most recent
 * decisions.
 */
export function coordinatorView({ transactions, outcomes, lately }: CommitCoordinatorState): CommitView {
  const coordinates: [string, CoordinatorState][] = [];
  for (const [id, { participants, stage }] of transactions)
    coordinates.push([id, { participants, decision: stage === 'committed' ? 'commit' : undefined }]);
  for (const { id } of lately) {
    const kept = outcomes.get(id);
    if (kept !== undefined)
      coordinates.push([id, { participants: kept.participants, decision: DECISIONS[kept.outcome] }]);
  }
  return { coordinates };
}
