/**
 * The Multi-Paxos acceptor. It promises in phase 1 and accepts in phase 2 ("Paxos made simple", §2.2), and responds
 * only after its state is durable (§2.5).
 */
import { copyOf, type Flow } from '../../sim/index.ts';
import { awaitLeader } from '../replication/election-timing.ts';
import { noteChosen } from './learning.ts';
import type { Accept, Prepare, Report } from './multi-paxos-protocol.ts';
import type { MultiPaxosState, PaxosContext } from './multi-paxos-state.ts';
import { becomeFollower, follow } from './roles.ts';
import { nodeNamed, type MultiPaxosSettings } from './settings.ts';
import { lastSlot, slotAt, type Slot } from './slots.ts';
import { isAllOnDisk, onDisk, writePromise, writeVote } from './storage.ts';
import { recordSentPromise, recordSentVote } from './sent-state.ts';

/** Returns whether this acceptor's durable state is intact, so that a promise would report all of its votes. */
export const mayPromise = ({ broken, lostTo }: MultiPaxosState): boolean => broken === '' && lostTo === 0;

/** Handles a phase 1a (prepare) message. */
export function onPrepare(
  state: MultiPaxosState,
  message: Prepare,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  const { from, ballot } = message;
  if (!mayPromise(state)) return;
  state.seen = Math.max(state.seen, ballot);
  if (ballot < state.promised) {
    refuse(state, from, ballot, settings, ctx);
    return;
  }
  if (ballot > state.promised) {
    writePromise(state, ballot, ctx);
    becomeFollower(state, '', settings, ctx);
    awaitLeader(settings, ctx);
  }
  if (isAllOnDisk(ctx)) sendPromise(state, message, settings, ctx);
  else ctx.spawn(promiseDurably(message, settings, ctx));
}

/** Sends the promise only after it is durable (§2.5). */
function* promiseDurably(message: Prepare, settings: MultiPaxosSettings, ctx: PaxosContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => sendPromise(state, message, settings, ctx));
}

/**
 * Sends phase 1b: the promise, with the acceptor's votes (§2.2, P2c) for all slots that the proposer asked about (§3).
 */
function sendPromise(
  state: MultiPaxosState,
  { from, ballot, slot }: Prepare,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  // A higher ballot arrived during the sync.
  if (state.promised !== ballot || !mayPromise(state)) return;
  recordSentPromise(state, ballot);
  const reports = reportsFrom(state, slot);
  const { base: compactedTo } = state.log;
  const sizeBytes = 128 + 96 * reports.length;
  ctx.send(nodeNamed(settings, from), 'promise', { from: ctx.self.id, ballot, reports, compactedTo }, { sizeBytes });
}

/** Returns this acceptor's votes and known chosen values from `slot` onwards. */
export function reportsFrom({ log }: MultiPaxosState, slot: number): Report[] {
  const reports: Report[] = [];
  for (let at = Math.max(slot, log.base + 1); at <= lastSlot(log); at++) {
    const { vote, chosen } = slotAt(log, at) as Slot;
    if (chosen !== null) reports.push({ slot: at, ballot: vote?.ballot ?? 0, content: copyOf(chosen), chosen: true });
    else if (vote !== null)
      reports.push({ slot: at, ballot: vote.ballot, content: copyOf(vote.content), chosen: false });
  }
  return reports;
}

/** Handles a phase 2a (accept) message. It is accepted unless a higher ballot has been promised (§2.2, P1a). */
export function onAccept(
  state: MultiPaxosState,
  message: Accept,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  const { from, ballot, proposals, chosenTo } = message;
  if (state.broken !== '') return;
  state.seen = Math.max(state.seen, ballot);
  if (ballot < state.promised) {
    refuse(state, from, ballot, settings, ctx);
    return;
  }
  // Voting in a ballot implies promising it.
  if (ballot > state.promised) writePromise(state, ballot, ctx);
  follow(state, from, settings, ctx);
  for (const { slot, content } of proposals) {
    // A compacted slot is already chosen, so every higher ballot proposes the same value. A repeated proposal needs no
    // new vote.
    if (slot <= state.log.base || slotAt(state.log, slot)?.vote?.ballot === ballot) continue;
    writeVote(state, slot, { ballot, content }, ctx);
  }
  noteChosen(state, ballot, chosenTo, settings, ctx);
  if (isAllOnDisk(ctx)) sendAccepted(state, message, settings, ctx);
  else ctx.spawn(acceptDurably(message, settings, ctx));
}

function* acceptDurably(message: Accept, settings: MultiPaxosSettings, ctx: PaxosContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => sendAccepted(state, message, settings, ctx));
}

/** Sends phase 2b. A vote remains valid even if a higher ballot has been promised since. */
function sendAccepted(
  state: MultiPaxosState,
  { from, ballot, proposals }: Accept,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.broken !== '') return;
  for (const { slot, content } of proposals) recordSentVote(state, slot, { ballot, content }, ctx);
  const slots = proposals.map(({ slot }) => slot);
  ctx.send(nodeNamed(settings, from), 'accepted', { from: ctx.self.id, ballot, slots }, { sizeBytes: 128 });
}

/**
 * Sends a rejection: if an acceptor ignores a request because it has promised a higher ballot, it should inform the
 * proposer (§2.4).
 */
export function refuse(
  { promised }: MultiPaxosState,
  proposer: string,
  ballot: number,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  ctx.send(nodeNamed(settings, proposer), 'refused', { ballot, promised }, { sizeBytes: 128 });
}
