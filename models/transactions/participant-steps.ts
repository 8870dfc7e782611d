/**
 * Voting and finishing, which the participants of two-phase and three-phase commit share. Every response is durable
 * before it is sent.
 */
import { copyOf, type Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import type { CommitOutcome, Proposal } from './commit-protocol.ts';
import {
  admit,
  finish,
  rejectIfBroken,
  noteOutcome,
  PARTICIPANT_LOG,
  reached,
  type CommitParticipantState,
  type ParticipantContext,
  type ParticipantRecord,
} from './participant-state.ts';

export const stopParticipant = (state: CommitParticipantState): void => {
  state.broken = true;
};

/** Votes on a proposal. A repeated request gets the same vote, unless the transaction has been aborted since. */
export function* vote(proposal: Proposal, ctx: ParticipantContext): Flow<'yes' | 'no'> {
  const { id } = proposal;
  if (!ctx.update((state) => admit(state, proposal, ctx))) return 'no';
  yield* syncOrStop(ctx, stopParticipant);
  return ctx.update((state) => {
    if (reached(state, id, 'prepared', 'preparing', ctx)) return 'yes';
    return state.pending.get(id)?.stage === 'aborting' || state.outcomes.get(id) === 'aborted' ? 'no' : 'yes';
  });
}

/**
 * Ends a transaction. The record is durable before the changes are applied and the locks released. `forAll` means that
 * this participant decides for all participants.
 */
export function* conclude(id: string, outcome: CommitOutcome, ctx: ParticipantContext, forAll = false): Flow {
  const ends = ctx.update((state) => {
    rejectIfBroken(state);
    const own = state.pending.get(id);
    if (own === undefined) return false;
    const stage = outcome === 'committed' ? 'committing' : 'aborting';
    if (own.stage !== stage) {
      ctx.disk.append(PARTICIPANT_LOG, { event: outcome, id } satisfies ParticipantRecord);
      own.stage = stage;
    }
    return true;
  });
  yield* syncOrStop(ctx, stopParticipant);
  if (!ends) return;
  ctx.update((state) => {
    const own = state.pending.get(id);
    if (forAll && own !== undefined) state.decided.set(id, { outcome, participants: copyOf(own.participants) });
    finish(state, id, outcome, ctx.clock.monotonic);
  });
}

/** Returns the local outcome. A transaction without a vote is aborted permanently, so that no yes vote can follow. */
export function* outcomeOrAbort(id: string, ctx: ParticipantContext): Flow<CommitOutcome> {
  ctx.update((state) => {
    rejectIfBroken(state);
    if (state.outcomes.has(id)) return;
    ctx.disk.append(PARTICIPANT_LOG, { event: 'aborted', id } satisfies ParticipantRecord);
    noteOutcome(state, id, 'aborted', ctx.clock.monotonic);
  });
  yield* syncOrStop(ctx, stopParticipant);
  return ctx.state.outcomes.get(id) as CommitOutcome;
}
