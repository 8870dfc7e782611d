/**
 * Tracks the promises and votes that a server has sent or counted, and that others may therefore rely on. Only checks
 * read this state; the protocol does not.
 */
import type { MultiPaxosState, PaxosContext } from './multi-paxos-state.ts';
import { slotAt, type Vote } from './slots.ts';

/** Records that a promise is being sent. */
export function recordSentPromise(state: MultiPaxosState, ballot: number): void {
  state.toldPromise = Math.max(state.toldPromise, ballot);
}

/** Records that a vote is being sent. */
export function recordSentVote(
  state: MultiPaxosState,
  slot: number,
  { ballot, content }: Vote,
  ctx: PaxosContext,
): void {
  recordSentPromise(state, ballot);
  const there = slotAt(state.log, slot);
  if (there === undefined || (there.told !== null && there.told.ballot >= ballot)) return;
  there.told = { ballot, content };
  touch(state, slot, ctx);
}

/** Records that a slot has changed. */
export function touch(state: MultiPaxosState, slot: number, ctx: PaxosContext): void {
  const now = ctx.clock.monotonic;
  if (now !== state.changedAt) {
    state.changed = [];
    state.changedAt = now;
  }
  state.changed.push(slot);
}
