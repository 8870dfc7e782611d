/**
 * The Multi-Paxos leader. It runs only phase 2 for each slot while its ballot is the highest ("Paxos made simple", §3),
 * and sends heartbeats.
 */
import { copyOf, type Flow } from '../../sim/index.ts';
import { applyChosen, askForChosen, learn, noteChosen } from './learning.ts';
import { refuse } from './accepting.ts';
import type { Accepted, Alive, Heartbeat, Proposal } from './multi-paxos-protocol.ts';
import { PROGRESS, type MultiPaxosState, type PaxosContext } from './multi-paxos-state.ts';
import { becomeFollower, follow, reachesQuorum } from './roles.ts';
import { nodeNamed, type MultiPaxosSettings } from './settings.ts';
import { slotAt, type Slot } from './slots.ts';
import { onDisk, writeVote } from './storage.ts';
import { recordSentVote } from './sent-state.ts';

/**
 * Proposes a command in the next free slot and returns that slot.
 * @throws CallError if the disk is full.
 */
export function propose(
  state: MultiPaxosState,
  content: Proposal['content'],
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): number {
  const slot = state.nextSlot;
  proposeAt(state, [{ slot, content }], settings, ctx);
  return slot;
}

/**
 * Sends phase 2a. The leader writes to its own disk in parallel with the other acceptors.
 * @throws CallError if the disk is full.
 */
export function proposeAt(
  state: MultiPaxosState,
  proposals: readonly Proposal[],
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  const { ballot } = state;
  for (const { slot, content } of proposals) {
    writeVote(state, slot, { ballot, content }, ctx);
    state.nextSlot = Math.max(state.nextSlot, slot + 1);
    state.pending[slot] = { acceptors: [], sentAt: ctx.clock.monotonic };
  }
  if (proposals.length === 0) return;
  const slots = proposals.map(({ slot }) => slot);
  ctx.spawn(ownVotes(ballot, slots, settings, ctx));
  for (const { id } of settings.nodes) if (id !== ctx.self.id) sendProposals(state, id, proposals, settings, ctx);
}

function sendProposals(
  { ballot, appliedTo: chosenTo }: MultiPaxosState,
  to: string,
  proposals: readonly Proposal[],
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  for (let i = 0; i < proposals.length; i += settings.batch) {
    const some = copyOf(proposals.slice(i, i + settings.batch));
    const message = { from: ctx.self.id, ballot, proposals: some, chosenTo };
    ctx.send(nodeNamed(settings, to), 'accept', message, { sizeBytes: 128 + 96 * some.length });
  }
}

/** Counts the leader's own votes once they are durable. */
function* ownVotes(ballot: number, slots: readonly number[], settings: MultiPaxosSettings, ctx: PaxosContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    if (state.role !== 'leader' || ballot !== state.ballot) return;
    for (const slot of slots) {
      const vote = slotAt(state.log, slot)?.vote ?? null;
      if (vote !== null) recordSentVote(state, slot, vote, ctx);
    }
    onAccepted(state, { from: ctx.self.id, ballot, slots }, settings, ctx);
  });
}

/** Handles a phase 2b (accepted) message. A value is chosen once a quorum has accepted it in one ballot (§2.2). */
export function onAccepted(
  state: MultiPaxosState,
  { from, ballot, slots }: Accepted,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.role !== 'leader' || ballot !== state.ballot) return;
  for (const slot of slots) {
    const acceptors = state.pending[slot]?.acceptors;
    if (acceptors === undefined || acceptors.includes(from)) continue;
    acceptors.push(from);
    if (acceptors.length < settings.acceptQuorum) continue;
    const { vote } = slotAt(state.log, slot) as Slot;
    if (vote !== null) learn(state, slot, vote.content, ctx);
  }
  applyChosen(state, settings, ctx);
}

/**
 * Handles the heartbeat timer. A leader that cannot reach a phase 2 quorum steps down, so that its clients try other
 * servers.
 */
export function onHeartbeatTimer(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  if (state.role !== 'leader') return;
  if (settings.canvass && !reachesQuorum(state, settings, ctx)) {
    ctx.note('no quorum has responded within an election timeout');
    becomeFollower(state, '', settings, ctx);
    return;
  }
  ctx.setTimer('heartbeat', settings.heartbeat);
  sendAgain(state, settings, ctx);
  heartbeatAll(state, settings, ctx);
  ctx.signal(PROGRESS);
}

/**
 * Resends proposals that have been pending for half an election timeout to the acceptors that have not accepted them.
 */
function sendAgain(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  const now = ctx.clock.monotonic;
  const due: number[] = [];
  for (const slot of Object.keys(state.pending).map(Number)) {
    const pending = state.pending[slot];
    if (pending === undefined || now - pending.sentAt < settings.electionTimeout / 2) continue;
    pending.sentAt = now;
    due.push(slot);
  }
  if (due.length === 0) return;
  for (const { id } of settings.nodes) {
    if (id === ctx.self.id) continue;
    const proposals = due
      .filter((slot) => state.pending[slot]?.acceptors.includes(id) === false)
      .flatMap((slot) => {
        const vote = slotAt(state.log, slot)?.vote ?? null;
        return vote === null ? [] : [{ slot, content: vote.content }];
      });
    sendProposals(state, id, proposals, settings, ctx);
  }
}

/** Starts a new round of heartbeats. An acceptor that responds has not promised a higher ballot. */
export function heartbeatAll(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  state.round++;
  state.roundWanted = false;
  const { ballot, round, appliedTo: chosenTo } = state;
  const message = { from: ctx.self.id, ballot, chosenTo, round, sentAt: ctx.clock.monotonic };
  for (const node of settings.nodes)
    if (node.id !== ctx.self.id) ctx.send(node, 'heartbeat', message, { sizeBytes: 128 });
}

/** Handles a heartbeat from a leader. */
export function onHeartbeat(
  state: MultiPaxosState,
  message: Heartbeat,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.broken !== '') return;
  const { from, ballot, chosenTo, round, sentAt } = message;
  state.seen = Math.max(state.seen, ballot);
  if (ballot < state.promised) {
    refuse(state, from, ballot, settings, ctx);
    return;
  }
  follow(state, from, settings, ctx);
  noteChosen(state, ballot, chosenTo, settings, ctx);
  if (state.appliedTo < chosenTo) askForChosen(state, from, settings, ctx);
  ctx.send(nodeNamed(settings, from), 'alive', { from: ctx.self.id, ballot, round, sentAt }, { sizeBytes: 128 });
}

export function onAlive(state: MultiPaxosState, message: Alive, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  const { from, ballot, round, sentAt } = message;
  const peer = state.peers[from];
  if (state.role !== 'leader' || ballot !== state.ballot || peer === undefined) return;
  peer.round = Math.max(peer.round, round);
  peer.heardFrom = Math.max(peer.heardFrom ?? sentAt, sentAt);
  if (!roundDone(state, state.round, settings)) return;
  ctx.signal(PROGRESS);
  if (state.roundWanted) heartbeatAll(state, settings, ctx);
}

/**
 * Returns whether a phase 2 quorum has responded to heartbeats of `round` or later. Any other leader needs a phase 1
 * quorum, which intersects it (Flexible Paxos, §3), so no other leader can have been elected before the round began.
 */
export function roundDone({ peers }: MultiPaxosState, round: number, { acceptQuorum }: MultiPaxosSettings): boolean {
  let answered = 1;
  for (const id of Object.keys(peers)) if ((peers[id]?.round ?? 0) >= round) answered++;
  return answered >= acceptQuorum;
}
