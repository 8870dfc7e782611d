/** The view of a Raft server that the checks read. */
import type { LogView } from './log-trie.ts';

/** The role of a Raft server. */
export type RaftRole = 'follower' | 'precandidate' | 'candidate' | 'leader';

/**
 * The state of a Raft server that the checks read. It is rebuilt at each event and not retained, so it may refer to the
 * live state.
 */
export interface RaftView {
  /** The current term, in memory. */
  readonly term: number;
  readonly role: RaftRole;
  /** The candidate that the server voted for in `term`, or null. */
  readonly votedFor: string | null;
  readonly log: LogView;
  /** The highest index that the server knows to be committed. */
  readonly commitIndex: number;
  /** The highest index that the state machine has applied. */
  readonly appliedIndex: number;
  /** The index of the last entry that the snapshot covers. It and `snapshotTerm` are 0 without a snapshot. */
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /**
   * The part of the state that would survive a crash, and that the server may therefore have exposed to others. Set it
   * if the server adopts a term in memory and replies only after syncing. Otherwise a crash in between looks like a
   * decreasing term.
   * @defaultValue The whole state is durable.
   */
  readonly durable?: { readonly term: number; readonly votedFor: string | null; readonly lastIndex: number };
}
