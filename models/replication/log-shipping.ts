/** Log shipping: the primary's appends, the replicas' responses, and the commit rule. */
import { copyOf, type Flow } from '../../sim/index.ts';
import { replicatedIndex } from './in-sync-members.ts';
import { sendTail, conflictingTail } from './lost-tail.ts';
import { commitTo, retreat, takeOver, termAt } from './replicated-log.ts';
import { semiSyncIndex } from './semi-sync.ts';
import { peerNamed, type Append, type Appended, type ReplicaSettings } from './replica-protocol.ts';
import { reachedBy } from './quorum-index.ts';
import { becomeReplica, followTerm, NEVER_HEARD, onDisk, PROGRESS } from './replica-role.ts';
import type { Progress, ReplicaContext, ReplicaState } from './replica-state.ts';
import { replay, replayLater } from './standby.ts';
import { narrateCommit } from './replica-wording.ts';

/** Returns the index of the last entry that is not held back by the replication lag. */
const shippable = ({ log, held }: ReplicaState): number => (held?.[0] === undefined ? log.length : held[0].index - 1);

/** Ships a new entry immediately, or holds it back for the configured replication lag. */
export function shipNew(state: ReplicaState, index: number, settings: ReplicaSettings, ctx: ReplicaContext): void {
  if (settings.lag === 0) {
    appendToAll(state, settings, ctx);
    return;
  }
  (state.held ??= []).push({ index, at: ctx.clock.monotonic });
  if (!ctx.timerArmed('ship')) ctx.setTimer('ship', settings.lag);
}

/** Ships the held entries whose replication lag has elapsed. */
export function shipHeld(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  const due = ctx.clock.monotonic - settings.lag;
  state.held = (state.held ?? []).filter(({ at }) => at > due);
  const [next] = state.held;
  if (next !== undefined) ctx.setTimer('ship', next.at - due);
  if (state.role === 'primary') appendToAll(state, settings, ctx);
}

/** Sends each replica the entries that it lacks, or an empty append as a heartbeat. */
export function appendToAll(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  state.round++;
  for (const node of settings.nodes) if (node.id !== ctx.self.id) appendTo(state, node.id, settings, ctx);
}

/** Sends one append to a replica. `isProbe` means that it is not known whether the replica's log matches. */
function appendTo(
  state: ReplicaState,
  id: string,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
  isProbe = false,
): void {
  const peer = state.peers[id];
  if (peer === undefined) return;
  const node = peerNamed(settings, id);
  const first = peer.next;
  const end = Math.min(shippable(state), first - 1 + settings.batch);
  const entries = first > end ? [] : copyOf(state.log.slice(first - 1, end));
  ctx.send(node, 'append', {
    term: state.term,
    primary: ctx.self.id,
    previous: { index: first - 1, term: termAt(state.log, first - 1) },
    entries,
    commit: state.commit,
    round: state.round,
    sentAt: ctx.clock.monotonic,
  });
  // Advance optimistically, so that entries in flight are not sent twice. A rejection moves `next` back.
  if (!isProbe) peer.next = first + entries.length;
}

/** Handles an append or a heartbeat from a primary. */
export function onAppend(state: ReplicaState, message: Append, settings: ReplicaSettings, ctx: ReplicaContext): void {
  if (state.broken) return;
  if (isStale(state, message, settings, ctx)) {
    answer(state, message, undefined, settings, ctx);
    return;
  }
  if (message.term > state.term) followTerm(state, message.term, settings, ctx);
  becomeReplica(state, message.primary, settings, ctx);
  state.heardAt = ctx.clock.monotonic;
  const lost = conflictingTail(state, message, settings);
  if (lost.length > 0) {
    ctx.spawn(sendTail(lost, message, settings, ctx));
    return;
  }
  const known = state.log.length;
  const matched = takeOver(state, message.previous, message.entries, ctx);
  if (matched === undefined) {
    answer(state, message, undefined, settings, ctx);
    return;
  }
  commitTo(state, Math.min(message.commit, matched));
  if (settings.readFrom !== undefined) {
    if (settings.applyLag === 0) replay(state, { matched, known }, settings, ctx);
    else ctx.spawn(replayLater(message.term, { matched, known }, settings, ctx));
  }
  ctx.spawn(confirm(message, matched, settings, ctx));
}

/**
 * Returns whether an append comes from an outdated primary. Two naive primaries can share a term if an operator has
 * promoted one of them. The one listed first then wins.
 */
function isStale(state: ReplicaState, message: Append, settings: ReplicaSettings, ctx: ReplicaContext): boolean {
  if (message.term !== state.term || state.role !== 'primary') return message.term < state.term;
  const rank = (id: string): number => settings.nodes.findIndex((node) => node.id === id);
  return settings.failover !== 'naive' || rank(message.primary) > rank(ctx.self.id);
}

/** Acknowledges the entries once they are on disk, unless a later term has started in the meantime. */
function* confirm(message: Append, matched: number, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  yield* onDisk(settings, ctx);
  const state = ctx.state;
  if (state.term === message.term) answer(state, message, matched, settings, ctx);
}

function answer(
  state: ReplicaState,
  message: Append,
  matched: number | undefined,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  const { primary, term, round, sentAt, previous } = message;
  const reply: Appended = {
    from: ctx.self.id,
    asked: term,
    term: matched === undefined ? state.term : term,
    round,
    sentAt,
    matched,
    retreat: matched === undefined ? retreat(state.log, previous.index) : 0,
  };
  ctx.send(peerNamed(settings, primary), 'appended', reply);
}

/** Handles a replica's response to an append. */
export function onAppended(
  state: ReplicaState,
  message: Appended,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  if (state.broken) return;
  if (message.term > state.term) {
    followTerm(state, message.term, settings, ctx);
    return;
  }
  const peer = state.peers[message.from];
  if (state.role !== 'primary' || message.asked !== state.term || peer === undefined) return;
  peer.round = Math.max(peer.round, message.round);
  peer.heardFrom = Math.max(peer.heardFrom, message.sentAt);
  if (message.matched === undefined) {
    // `retreat` is below `matched` if the replica lost entries that it had confirmed (a lying disk). They are then
    // resent.
    peer.matched = Math.min(peer.matched, message.retreat);
    // Ignore duplicate and outdated rejections. An append sent in response would be rejected and duplicated again,
    // multiplying the traffic. The next heartbeat retries.
    if (message.retreat + 1 < peer.next) {
      peer.next = message.retreat + 1;
      appendTo(state, message.from, settings, ctx, true);
    }
  } else {
    // `matched` can exceed the log length if a naive primary lost a term in a crash and then started the same term
    // again.
    peer.matched = Math.max(peer.matched, Math.min(message.matched, state.log.length));
    peer.next = Math.max(peer.next, peer.matched + 1);
    if (peer.next <= shippable(state)) appendTo(state, message.from, settings, ctx);
  }
  advanceCommit(state, settings, ctx);
  ctx.signal(PROGRESS);
}

/** Advances the commit index as far as the replication mode allows. */
export function advanceCommit(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  if (state.commit >= state.log.length) return;
  const index = Math.min(committable(state, settings, ctx), state.log.length);
  if (index <= state.commit) return;
  // Only entries of the current term are committed by counting replicas. Earlier entries are committed with them (Raft
  // §5.4.2).
  if (settings.failover !== 'naive' && termAt(state.log, index) !== state.term) return;
  if (ctx.narrator) narrateCommit(state, index, settings, ctx);
  commitTo(state, index);
  ctx.signal(PROGRESS);
}

function committable(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): number {
  if (settings.replication === 'async') return state.durable;
  if (settings.semiSyncTimeout !== undefined) return semiSyncIndex(state, settings.semiSyncTimeout, ctx);
  if (settings.tracksMembers) return replicatedIndex(state, settings);
  const peers = Object.values(state.peers);
  const reached = [state.durable];
  if (settings.failover === 'naive' && settings.replication === 'sync') {
    const since = ctx.clock.monotonic - settings.electionTimeout;
    for (const peer of peers) if (peer.heardFrom !== NEVER_HEARD && peer.heardFrom >= since) reached.push(peer.matched);
    return Math.min(...reached);
  }
  for (const peer of peers) reached.push(peer.matched);
  if (settings.replication === 'semi-sync') return reachedBy(Math.min(2, settings.nodes.length), reached);
  return reachedBy(settings.majority, reached);
}

/** Returns a new primary's initial progress record for a replica. */
export const unknownProgress = (state: ReplicaState): Progress => ({
  next: state.log.length + 1,
  matched: 0,
  round: 0,
  heardFrom: NEVER_HEARD,
});
