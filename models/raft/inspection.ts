/** Exposes a server's state to the Raft invariant checks (sim/check/invariants). */
import { ArrayLogView, type RaftView } from '../../sim/index.ts';
import type { LogEntry } from './raft-log.ts';
import { configurationOf, type RaftState } from './raft-state.ts';

const termOf = ({ term }: LogEntry): number => term;
const contentOf = ({ content }: LogEntry): unknown => content;

/** Returns the view of a server's state that `raftInvariants({ view: raftView, voters: raftVoters })` checks. */
export function raftView(state: RaftState): RaftView {
  const { log, durable, snapshot } = state;
  const snapshotIndex = snapshot?.last.index ?? 0;
  return {
    term: state.term,
    role: state.role,
    votedFor: state.votedFor,
    log: new ArrayLogView(log.entries, termOf, contentOf, log.base.index, snapshotIndex + 1),
    commitIndex: state.commitIndex,
    appliedIndex: state.appliedIndex,
    snapshotIndex,
    snapshotTerm: snapshot?.last.term ?? 0,
    durable: { term: durable.term, votedFor: durable.votedFor, lastIndex: durable.lastIndex },
  };
}

/**
 * Returns the voter sets that each needed a majority for the leader's latest commit. The current configuration may be
 * newer.
 */
export function raftVoters(state: RaftState): readonly (readonly string[])[] {
  const counted = state.configurations.find(({ index }) => index === state.countedBy);
  const { voters, outgoing } = counted ?? configurationOf(state);
  return outgoing.length === 0 ? [voters] : [voters, outgoing];
}
