/** The in-memory and on-disk state of a participant of two-phase or three-phase commit. */
import {
  reject,
  wholeNumber,
  type CommitView,
  type Context,
  type CoordinatorState,
  type DiskView,
  type NodeRef,
  type ParticipantState,
  byName,
} from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import { apply, lock, obstacle, unlock, type AccountTable } from './account-table.ts';
import { recordRecent, type RecentTransaction } from './recent-transactions.ts';
import type { AccountChange, CommitOutcome, Proposal } from './commit-protocol.ts';

/** The stage of a transaction. In the stages that end in `ing`, the log record is written but not durable yet. */
export type Stage = 'preparing' | 'prepared' | 'precommitting' | 'precommitted' | 'committing' | 'aborting';

/** A transaction that this participant takes part in and that has not ended here yet. */
export interface Pending {
  readonly coordinator: NodeRef;
  readonly participants: readonly string[];
  readonly changes: readonly AccountChange[];
  stage: Stage;
  /** The durable state of the transaction, which is the only state that checks see. */
  shown: ParticipantState;
  /** The time at which the transaction reached this stage or the participant restarted, on its monotonic clock. */
  since: number;
  /** Whether the transaction was recovered from disk, so that others may have decided without this participant. */
  recovered: boolean;
  /** Whether no reachable node knew the outcome. */
  blocked: boolean;
}

export interface CommitParticipantState extends AccountTable {
  pending: Map<string, Pending>;
  /** The outcomes of all transactions that have ended here. */
  outcomes: Map<string, CommitOutcome>;
  lately: RecentTransaction[];
  /** The decisions that this participant made as the backup coordinator of three-phase commit. */
  decided: Map<string, { readonly outcome: CommitOutcome; readonly participants: readonly string[] }>;
  /** The number of times that no reachable node knew an outcome. */
  timesBlocked: number;
  /** Whether an fsync has failed. The participant then rejects requests until it restarts. */
  broken: boolean;
}

export type ParticipantContext = Context<CommitParticipantState>;

export type ParticipantRecord =
  | { readonly event: 'prepared'; readonly proposal: Proposal }
  | { readonly event: 'precommitted' | CommitOutcome; readonly id: string };

export const PARTICIPANT_LOG = 'transactions';

export const emptyParticipant = (balances: Readonly<Record<string, number>>): CommitParticipantState => ({
  balances: byName({ ...balances }),
  locks: byName(),
  pending: new Map(),
  outcomes: new Map(),
  lately: [],
  decided: new Map(),
  timesBlocked: 0,
  broken: false,
});

/**
 * Validates the initial balances.
 * @throws ConfigError if a balance is invalid.
 */
export function checkedBalances(
  balances: Readonly<Record<string, number>>,
  field: string,
): Readonly<Record<string, number>> {
  for (const [account, balance] of Object.entries(balances))
    wholeNumber(balance, `${field}.${account}`, { min: 0, max: Number.MAX_SAFE_INTEGER });
  return balances;
}

export function phaseOf({ broken, pending }: CommitParticipantState): string {
  if (broken) return 'broken';
  let phase = 'participant';
  for (const { stage, blocked } of pending.values()) {
    if (blocked) return 'blocked';
    if (stage === 'prepared') phase = 'in-doubt';
  }
  return phase;
}

export const rejectIfBroken = ({ broken }: CommitParticipantState): void => {
  if (broken) throw reject('disk-failed', 'its disk has failed', undefined, false);
};

/** Decides the vote. For a yes, it locks the accounts, logs the prepare record and returns true. */
export function admit(state: CommitParticipantState, proposal: Proposal, ctx: ParticipantContext): boolean {
  rejectIfBroken(state);
  const { id, coordinator, participants, changes } = proposal;
  if (state.outcomes.has(id)) return state.outcomes.get(id) === 'committed';
  const known = state.pending.get(id);
  if (known !== undefined) return known.stage !== 'aborting';
  const reason = obstacle(state, changes);
  if (reason !== undefined) {
    ctx.note(`votes no on ${id}: ${reason}`);
    return false;
  }
  ctx.disk.append(PARTICIPANT_LOG, { event: 'prepared', proposal } satisfies ParticipantRecord);
  lock(state, id, changes);
  const since = ctx.clock.monotonic;
  const fresh = { stage: 'preparing', shown: 'working', since, recovered: false, blocked: false } as const;
  state.pending.set(id, { coordinator, participants, changes, ...fresh });
  return true;
}

/** Advances a transaction once its record is durable, unless it has moved to another stage in the meantime. */
export function reached(
  state: CommitParticipantState,
  id: string,
  stage: 'prepared' | 'precommitted',
  from: Stage,
  ctx: ParticipantContext,
): boolean {
  const own = state.pending.get(id);
  if (own === undefined || own.stage !== from) return own?.stage === stage;
  own.stage = own.shown = stage;
  own.since = ctx.clock.monotonic;
  return true;
}

/** Applies a durable outcome: makes the changes on commit, and releases the locks. */
export function finish(state: CommitParticipantState, id: string, outcome: CommitOutcome, at: number): void {
  const own = state.pending.get(id);
  if (own === undefined) return;
  if (outcome === 'committed') apply(state, own.changes);
  unlock(state, id, own.changes);
  state.pending.delete(id);
  noteOutcome(state, id, outcome, at);
}

export function noteOutcome(state: CommitParticipantState, id: string, outcome: CommitOutcome, at: number): void {
  state.outcomes.set(id, outcome);
  recordRecent(state.lately, id, at);
}

/** Recovers the state from the log. Prepared transactions keep their locks. */
export function recoveredParticipant(
  balances: Readonly<Record<string, number>>,
  disk: DiskView,
  ctx: ParticipantContext,
): CommitParticipantState {
  const state = emptyParticipant(balances);
  const log = recoverLog<ParticipantRecord>(PARTICIPANT_LOG, disk, ctx);
  const since = ctx.clock.monotonic;
  for (const record of log) {
    if (record.event === 'prepared') {
      const { id, coordinator, participants, changes } = record.proposal;
      lock(state, id, changes);
      const fresh = { stage: 'prepared', shown: 'prepared', since, recovered: true, blocked: false } as const;
      state.pending.set(id, { coordinator, participants, changes, ...fresh });
    } else if (record.event === 'precommitted') {
      const own = state.pending.get(record.id);
      if (own !== undefined) own.stage = own.shown = 'precommitted';
    } else if (state.pending.has(record.id)) finish(state, record.id, record.event, since);
    else noteOutcome(state, record.id, record.event, since);
  }
  return state;
}

export const DECISIONS = { committed: 'commit', aborted: 'abort' } as const;

/** Marks a transaction as blocked, because no reachable node knows its outcome. */
export function block(state: CommitParticipantState, id: string, ctx: ParticipantContext): void {
  const own = state.pending.get(id);
  if (own === undefined) return;
  if (!own.blocked) ctx.note(`is blocked: no reachable node knows the outcome of ${id}`);
  own.blocked = true;
  state.timesBlocked++;
}

/**
 * Returns a participant's state for `atomicCommitInvariants`: the durable state of its pending transactions, and its
 * most recent outcomes.
 */
export function participantView({ pending, outcomes, lately, decided }: CommitParticipantState): CommitView {
  const takesPart: [string, ParticipantState][] = [];
  for (const [id, { shown }] of pending) takesPart.push([id, shown]);
  for (const { id } of lately) takesPart.push([id, outcomes.get(id) ?? 'aborted']);
  if (decided.size === 0) return { takesPart };
  const coordinates: [string, CoordinatorState][] = [];
  for (const { id } of lately) {
    const own = decided.get(id);
    if (own !== undefined) coordinates.push([id, { participants: own.participants, decision: DECISIONS[own.outcome] }]);
  }
  return { takesPart, coordinates };
}
