/** Leader election: a replica becomes primary after a timeout (naive failover) or by a majority vote. */
import { reject, type Flow } from '../../sim/index.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { writeQuorum } from './in-sync-members.ts';
import { advanceCommit, appendToAll, unknownProgress } from './log-shipping.ts';
import { peerNamed, type ReplicaSettings, type Vote, type VoteRequest } from './replica-protocol.ts';
import { awaitPrimary, becomeReplica, followTerm, holdsLease, onDisk, PROGRESS } from './replica-role.ts';
import { enterTerm, type ReplicaContext, type ReplicaState } from './replica-state.ts';
import { appendCommand, atLeastAsRecent, termAt } from './replicated-log.ts';

/** Handles the election timeout. */
export function onElectionTimeout(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  awaitPrimary(state, settings, ctx);
  if (state.broken || state.role === 'primary') return;
  state.primary = '';
  // If the disk is full, the node cannot persist a term or a vote, so it does nothing.
  unlessDiskFull(() => {
    if (settings.failover === 'operator') {
      if (state.term === 0 && settings.nodes[0]?.id === ctx.self.id) ctx.spawn(beginAsPrimary(1, settings, ctx));
    } else if (settings.failover === 'naive') {
      enterTerm(state, nextOwnTerm(state.term, settings, ctx), ctx.self.id, ctx);
      ctx.narrator?.say('has not heard from a primary, and promotes itself without a vote');
      becomePrimary(state, settings, ctx);
    } else {
      askWhetherToStand(state, settings, ctx);
    }
  });
}

/**
 * Returns the next term in which this node may promote itself. The nodes take turns, because two primaries of one term would write
 * entries that look alike, and their logs would never converge.
 */
function nextOwnTerm(term: number, { nodes }: ReplicaSettings, ctx: ReplicaContext): number {
  const rank = nodes.findIndex(({ id }) => id === ctx.self.id);
  return term + 1 + ((rank - (term % nodes.length) + nodes.length) % nodes.length);
}

/**
 * Starts a pre-vote, so that a node that cannot win does not force the others into a new term (Ongaro's thesis, 2014,
 * §9.6).
 */
function askWhetherToStand(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  state.role = 'candidate';
  state.trial = true;
  state.votes = [ctx.self.id];
  ctx.note(`election timeout: starts a pre-vote for term ${state.term + 1}`);
  if (settings.majority === 1) stand(state, settings, ctx);
  else askAll(state, state.term + 1, true, settings, ctx);
}

function stand(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  enterTerm(state, state.term + 1, ctx.self.id, ctx);
  state.trial = false;
  state.votes = [ctx.self.id];
  state.stoodAt = ctx.clock.monotonic;
  ctx.note(`starts an election for term ${state.term}`);
  awaitPrimary(state, settings, ctx);
  ctx.spawn(campaign(state.term, settings, ctx));
}

/** Requests votes once the candidate's own vote is on disk. */
function* campaign(term: number, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    if (state.role !== 'candidate' || state.trial || state.term !== term) return;
    if (settings.majority === 1) becomePrimary(state, settings, ctx);
    else askAll(state, term, false, settings, ctx);
  });
}

function askAll(
  state: ReplicaState,
  term: number,
  trial: boolean,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  const last = { index: state.log.length, term: termAt(state.log, state.log.length) };
  for (const node of settings.nodes) {
    if (node.id !== ctx.self.id) ctx.send(node, 'askVote', { candidate: ctx.self.id, term, last, trial });
  }
}

/** Handles a candidate's vote request. */
export function onAskVote(
  state: ReplicaState,
  request: VoteRequest,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  if (state.broken) return;
  const { candidate, term, last, trial } = request;
  // A node that has recently heard from a primary does not vote against it. The primary's lease depends on this rule.
  const leaderIsLive =
    state.role === 'primary'
      ? holdsLease(state, settings, ctx)
      : ctx.clock.monotonic - state.heardAt < settings.electionTimeout;
  if (!leaderIsLive && !trial && term > state.term) followTerm(state, term, settings, ctx);
  const eligible = !leaderIsLive && atLeastAsRecent(last, state.log);
  if (trial) {
    castVote(state, request, eligible && term > state.term, settings, ctx);
    return;
  }
  const free = state.votedFor === '' || state.votedFor === candidate;
  const granted = eligible && term === state.term && free && state.role !== 'primary';
  if (granted) {
    if (state.votedFor === '') enterTerm(state, term, candidate, ctx);
    ctx.narrator?.say(`votes for ${candidate} in term ${term}`);
    state.heardAt = ctx.clock.monotonic;
    becomeReplica(state, '', settings, ctx);
  }
  ctx.spawn(castDurably(request, granted, settings, ctx));
}

/** Sends the vote only after it is durable. */
function* castDurably(request: VoteRequest, granted: boolean, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  yield* onDisk(settings, ctx);
  const state = ctx.state;
  castVote(state, request, granted && state.term === request.term, settings, ctx);
}

function castVote(
  state: ReplicaState,
  request: VoteRequest,
  granted: boolean,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  const { candidate, term, trial } = request;
  const vote: Vote = { from: ctx.self.id, asked: term, term: state.term, granted, trial };
  ctx.send(peerNamed(settings, candidate), 'voted', vote);
}

/**
 * Returns the number of votes that a candidate needs. The voters must overlap every write quorum, so that one of them
 * has each acknowledged update. For `semi-sync` with five or more nodes, that takes more than a majority.
 */
function electionQuorum({ replication, nodes, majority }: ReplicaSettings): number {
  if (replication === 'async') return majority;
  return Math.max(majority, nodes.length - writeQuorum(replication, nodes.length) + 1);
}

/** Handles the response to a vote request. */
export function onVoted(state: ReplicaState, vote: Vote, settings: ReplicaSettings, ctx: ReplicaContext): void {
  if (state.broken) return;
  if (vote.term > state.term) {
    followTerm(state, vote.term, settings, ctx);
    return;
  }
  const wanted = state.trial ? state.term + 1 : state.term;
  if (state.role !== 'candidate' || vote.trial !== state.trial || vote.asked !== wanted || !vote.granted) return;
  if (!state.votes.includes(vote.from)) state.votes.push(vote.from);
  if (state.votes.length < electionQuorum(settings)) return;
  if (state.trial) stand(state, settings, ctx);
  else becomePrimary(state, settings, ctx);
}

/**
 * Becomes primary of a term that was assigned to this node. It persists the term first and starts it at most once,
 * because two incarnations in one term would write conflicting logs.
 */
export function* beginAsPrimary(
  term: number,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
  members: readonly string[] = settings.nodes.map(({ id }) => id),
): Flow {
  const { id } = ctx.self;
  ctx.update((state) => {
    if (state.term > term || (state.term === term && state.votedFor === id))
      throw reject('superseded', `${id} is in term ${state.term}`, { term: state.term });
    if (state.term < term) followTerm(state, term, settings, ctx);
    enterTerm(state, term, id, ctx);
  });
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    if (state.term !== term || state.role === 'primary' || state.broken) return;
    if (settings.tracksMembers) {
      const since = ctx.clock.monotonic;
      state.inSync = { members: [...members], change: undefined, versions: 0, since, reviewed: state.log.length + 1 };
    }
    becomePrimary(state, settings, ctx);
  });
}

function becomePrimary(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  // Append a no-op entry in the new term. Committing it also commits all earlier entries. It comes first because a full
  // disk may reject it, and a primary without it would serve stale reads.
  state.termStart = appendCommand(state, undefined, ctx);
  state.role = 'primary';
  state.primary = ctx.self.id;
  state.trial = false;
  state.durable = 0;
  if (state.held !== undefined) state.held = [];
  if (state.standby !== undefined) delete state.standby;
  if (state.pausedUntil !== undefined) delete state.pausedUntil;
  if (state.semiSync !== undefined) delete state.semiSync;
  state.peers = {};
  for (const { id } of settings.nodes) {
    if (id === ctx.self.id) continue;
    const progress = { ...unknownProgress(state), next: state.termStart };
    // By voting, this node promised not to follow another primary for one election timeout.
    if (state.votes.includes(id)) progress.heardFrom = state.stoodAt;
    state.peers[id] = progress;
  }
  ctx.cancelTimer('election');
  ctx.setTimer('heartbeat', settings.heartbeat);
  ctx.note(`is primary of term ${state.term}`);
  ctx.count('elections');
  appendToAll(state, settings, ctx);
  ctx.spawn(ownEntriesDurable(state.term, state.termStart, settings, ctx));
}

/**
 * Counts the primary towards the quorum once its log is durable up to `index`. A primary never truncates its log during
 * its term, so `index` stays valid.
 */
export function* ownEntriesDurable(term: number, index: number, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    if (state.role !== 'primary' || state.term !== term) return;
    state.durable = Math.max(state.durable, index);
    advanceCommit(state, settings, ctx);
    if (settings.semiSyncTimeout !== undefined) ctx.signal(PROGRESS);
  });
}

/** Sends heartbeats. A primary that has lost its majority steps down instead, so that clients look for the new one. */
export function onHeartbeat(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  if (state.role !== 'primary') return;
  if (settings.failover !== 'naive' && settings.failover !== 'operator' && !holdsLease(state, settings, ctx)) {
    ctx.note(`lease expired without a majority: steps down in term ${state.term}`);
    becomeReplica(state, '', settings, ctx);
    return;
  }
  ctx.setTimer('heartbeat', settings.heartbeat);
  appendToAll(state, settings, ctx);
  // Replicas may have timed out, which unblocks updates that wait only for live replicas.
  advanceCommit(state, settings, ctx);
  ctx.signal(PROGRESS);
}
