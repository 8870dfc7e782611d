/** Role changes (paper figure 4), and the timing rules that govern them. */
import { awaitLeader } from '../replication/election-timing.ts';
import { isQuorum } from './configuration.ts';
import { configurationOf, type RaftContext, type RaftState } from './raft-state.ts';
import type { RaftSettings } from './settings.ts';
import { enterTerm } from './storage.ts';

/** The signal that wakes requests waiting for entries to be applied or for leadership to end. */
export const PROGRESS = 'progress';

/**
 * Becomes a follower of `leader` ('' if unknown) in the current term. This does not reset the election timer. Only a
 * message from the leader or a granted vote does (paper §5.2, figure 2), because candidates that cannot win would
 * otherwise delay those that can. A former leader had no timer, so it starts one.
 */
export function becomeFollower(state: RaftState, leader: string, settings: RaftSettings, ctx: RaftContext): void {
  if (state.role === 'leader') awaitLeader(settings, ctx);
  if (state.role !== 'follower') {
    ctx.note(
      `steps down as ${state.role} in term ${state.term}: ${leader === '' ? 'no leader known' : `follows ${leader}`}`,
    );
    ctx.cancelTimer('heartbeat');
    ctx.signal(PROGRESS);
    state.role = 'follower';
    state.votes = [];
    state.peers = {};
    state.transferTo = '';
    state.roundWanted = false;
    state.leaseUntil = null;
  }
  state.leader = leader;
}

/**
 * Enters a later term and becomes a follower, whatever the previous role (paper §5.1).
 * @throws CallError if the disk is full.
 */
export function followTerm(state: RaftState, term: number, settings: RaftSettings, ctx: RaftContext): void {
  enterTerm(state, term, null, settings, ctx);
  becomeFollower(state, '', settings, ctx);
}

/** Returns whether a quorum has acknowledged messages sent at or after `since`, on the leader's monotonic clock. */
const quorumAnsweredSince = (state: RaftState, since: number, ctx: RaftContext): boolean =>
  isQuorum(configurationOf(state), (id) => {
    if (id === ctx.self.id) return true;
    const heardFrom = state.peers[id]?.heardFrom ?? null;
    return heardFrom !== null && heardFrom >= since;
  });

/**
 * Returns the expiry of the leader's lease on its monotonic clock (dissertation §6.4.1), or null if no quorum has
 * responded or the leader has given up the lease.
 */
export function leaseEnd(state: RaftState, { reads, lease }: RaftSettings, ctx: RaftContext): number | null {
  if (reads !== 'lease' || state.leaseVoid) return null;
  // Include the current time, because a server that is a quorum by itself always holds the lease.
  const sent = [ctx.clock.monotonic, ...Object.values(state.peers).map(({ heardFrom }) => heardFrom ?? -Infinity)];
  const since = Math.max(...sent.filter((sentAt) => quorumAnsweredSince(state, sentAt, ctx)));
  return since === -Infinity ? null : since + lease;
}

/**
 * Returns whether the leader has heard from a quorum within an election timeout, or was elected too recently to tell
 * (check-quorum, dissertation §6.2).
 */
export function reachesQuorum(state: RaftState, { electionTimeout }: RaftSettings, ctx: RaftContext): boolean {
  const since = ctx.clock.monotonic - electionTimeout;
  return state.leaderSince >= since || quorumAnsweredSince(state, since, ctx);
}
