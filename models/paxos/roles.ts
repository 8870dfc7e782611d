/** Role changes, and the timing rules that govern them. None of this affects safety. */
import { awaitLeader } from '../replication/election-timing.ts';
import { NO_BALLOT } from './ballots.ts';
import { PROGRESS, type MultiPaxosState, type PaxosContext } from './multi-paxos-state.ts';
import type { MultiPaxosSettings } from './settings.ts';

/** Steps down to follower. `leader` is '' if the leader is unknown. */
export function becomeFollower(
  state: MultiPaxosState,
  leader: string,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.role !== 'follower') {
    ctx.note(
      `steps down as ${state.role} in ballot ${state.ballot}: ${leader === '' ? 'no leader known' : `follows ${leader}`}`,
    );
    if (state.role === 'leader') awaitLeader(settings, ctx);
    ctx.cancelTimer('heartbeat');
    ctx.signal(PROGRESS);
    state.role = 'follower';
    state.ballot = NO_BALLOT;
    state.candidacy = null;
    state.willing = [];
    state.pending = {};
    state.peers = {};
    state.roundWanted = false;
  }
  state.leader = leader;
}

/** Follows `leader` after a message from it, and resets the election timer. */
export function follow(state: MultiPaxosState, leader: string, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  becomeFollower(state, leader, settings, ctx);
  awaitLeader(settings, ctx);
  state.heardAt = ctx.clock.monotonic;
}

/**
 * Returns whether the leader has heard from a phase 2 quorum within an election timeout, or was elected too recently to
 * tell.
 */
export function reachesQuorum(
  state: MultiPaxosState,
  { electionTimeout, acceptQuorum }: MultiPaxosSettings,
  ctx: PaxosContext,
): boolean {
  const since = ctx.clock.monotonic - electionTimeout;
  if (state.leaderSince >= since) return true;
  let reached = 1;
  for (const id of Object.keys(state.peers)) if ((state.peers[id]?.heardFrom ?? -1) >= since) reached++;
  return reached >= acceptQuorum;
}

/**
 * Returns whether this server opposes an election (leader stickiness), because it is a leader with a quorum or has
 * recently heard from one.
 */
export function hasLiveLeader(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): boolean {
  if (state.role === 'leader') return reachesQuorum(state, settings, ctx);
  return state.heardAt !== null && ctx.clock.monotonic - state.heardAt < settings.electionTimeout;
}
