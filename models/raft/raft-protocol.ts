/** The messages between Raft servers, and the requests that clients and operators can send. */
import type { ComponentProtocol } from '../base/component-request.ts';
import type { SessionKvProtocol } from '../replication/session-store.ts';
import type { Configuration } from './configuration.ts';
import type { LogEntry } from './raft-log.ts';

/**
 * The protocol of a Raft server. A server that is not the leader rejects requests with `not-leader` (detail:
 * `{ primary: string }`, which is '' if the leader is unknown).
 */
export interface RaftProtocol extends SessionKvProtocol, ComponentProtocol {
  /** Changes the group's membership and responds when the change is committed. */
  reconfigure(request: Reconfiguration): { readonly index: number };
  /** Transfers leadership to another voter (dissertation §3.10). */
  transfer(request: { readonly to: string }): { readonly term: number };

  requestVote(request: VoteRequest): void;
  vote(vote: Vote): void;
  append(message: AppendEntries): void;
  appended(message: Appended): void;
  install(chunk: SnapshotChunk): void;
  installed(message: ChunkInstalled): void;
  timeoutNow(message: TimeoutNow): void;
  /** Returns the index up to which a follower must apply the log before it serves a read (dissertation §6.4). */
  readIndex(request: object): { readonly index: number };
}

export interface Reconfiguration {
  /** The voters after the change. New servers first catch up as learners. */
  readonly voters: readonly string[];
  /**
   * The non-voting members after the change.
   * @defaultValue None.
   */
  readonly learners?: readonly string[];
}

/** The index and term of an entry, by which logs are compared. */
export interface Place {
  readonly index: number;
  readonly term: number;
}

export interface VoteRequest {
  readonly candidate: string;
  readonly term: number;
  readonly last: Place;
  /** True for a pre-vote, which only asks whether the vote would be granted (dissertation §9.6). */
  readonly trial: boolean;
  /** True if the leader requested this election, so leader stickiness does not apply (dissertation §4.2.3). */
  readonly transfer: boolean;
}

export interface Vote {
  readonly from: string;
  /** The term of the request. */
  readonly asked: number;
  /** The voter's own term. */
  readonly term: number;
  readonly granted: boolean;
  readonly trial: boolean;
}

export interface AppendEntries {
  readonly term: number;
  readonly leader: string;
  /** The entry immediately before `entries`. */
  readonly previous: Place;
  readonly entries: readonly LogEntry[];
  readonly commit: number;
  /** The number of the heartbeat round. A response confirms that the sender was still leader in that round. */
  readonly round: number;
  /** The send time on the leader's monotonic clock, which the response echoes. */
  readonly sentAt: number;
}

/** The response to AppendEntries. */
export interface Appended {
  readonly from: string;
  /** The term of the request. */
  readonly asked: number;
  /** The follower's own term. */
  readonly term: number;
  readonly round: number;
  readonly sentAt: number;
  /**
   * The follower's log matches the leader's and is durable up to this index. It is null if the follower does not have
   * `previous`.
   */
  readonly matched: number | null;
  /** The rejected index and a hint for the leader's next attempt. It is null if the append succeeded. */
  readonly conflict: Conflict | null;
}

export interface Conflict {
  /** The index of the `previous` entry that did not match. */
  readonly refused: number;
  /** The follower's last entry at or before that index whose term is at most that of `previous`. */
  readonly hint: Place;
  /** True if disk corruption has destroyed entries that the follower had acknowledged. */
  readonly lost: boolean;
}

/** One chunk of a snapshot (paper §7, figure 13). */
export interface SnapshotChunk {
  readonly term: number;
  readonly leader: string;
  readonly last: Place;
  readonly configuration: Configuration;
  /** The offset of `text` within the snapshot. */
  readonly offset: number;
  readonly text: string;
  readonly done: boolean;
  readonly round: number;
  readonly sentAt: number;
}

export interface ChunkInstalled {
  readonly from: string;
  readonly asked: number;
  readonly term: number;
  readonly round: number;
  readonly sentAt: number;
  /** The index of the snapshot's last entry. */
  readonly index: number;
  /** The offset of the next chunk to send. `done` is true if the snapshot is installed or is not needed. */
  readonly offset: number;
  readonly done: boolean;
}

export interface TimeoutNow {
  readonly from: string;
  readonly term: number;
}
