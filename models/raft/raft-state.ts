/** The state of a Raft server (paper figure 2, with the additions of later sections). */
import { byName, type Context } from '../../sim/index.ts';
import { emptyMachine, type SessionMachine } from '../replication/session-machine.ts';
import type { Configuration } from './configuration.ts';
import type { RaftLog } from './raft-log.ts';
import type { Place } from './raft-protocol.ts';
import type { RaftSettings } from './settings.ts';

/** A snapshot of the state machine after applying the log up to `last`, serialised as a string (paper §7). */
export interface Snapshot {
  readonly last: Place;
  readonly configuration: Configuration;
  readonly text: string;
}

/** The leader's record of another member's replication progress. */
export interface Progress {
  /**
   * `probe` sends one append at a time to find where the logs match. `replicate` pipelines appends. `snapshot` is for a
   * member that is too far behind.
   */
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The index of the next entry to send. */
  next: number;
  /** The member's log matches the leader's and is durable up to this index. */
  matched: number;
  /** True while a probe is in flight. */
  waiting: boolean;
  /** The last index of each in-flight append, in ascending order. */
  inFlight: number[];
  /** The latest heartbeat round that the member has acknowledged. */
  round: number;
  /** The send time of the latest acknowledged message on the leader's monotonic clock, or null if there is none. */
  heardFrom: number | null;
  /** The snapshot that is being sent, and the current offset. */
  sending: { readonly snapshot: Snapshot; offset: number } | null;
}

export interface RaftState {
  role: 'follower' | 'precandidate' | 'candidate' | 'leader';
  /** The current term. It is durable before any response in this term is sent. */
  term: number;
  /** The candidate that this server voted for in `term`. It is durable before the vote is sent. */
  votedFor: string | null;
  log: RaftLog;
  /** The configuration at the log's base, followed by those in the log. The last one is in effect. */
  configurations: Configuration[];
  commitIndex: number;
  appliedIndex: number;
  machine: SessionMachine;
  snapshot: Snapshot | null;
  /** True while a snapshot is being written. Only one can be written at a time. */
  writingSnapshot: boolean;
  /** The part of the leader's snapshot that has been received so far. */
  incoming: { readonly last: Place; text: string } | null;
  /** The term, vote and log length that are guaranteed to survive a crash. */
  durable: { term: number; votedFor: string | null; lastIndex: number };
  /** The serial number of the last term-and-vote record. */
  serial: number;
  /**
   * Which of the record's two copies is written first. It is the damaged or older one, because a crash may tear the
   * write.
   */
  firstCopy: 0 | 1;
  /** The durable end of the log, as stored in that record. */
  marked: Place;
  /** The former end of the log if disk corruption has destroyed entries, or null if nothing is lost. */
  lost: Place | null;
  /** The current leader, or '' if it is unknown. */
  leader: string;
  /** The time of the last message from the leader on the monotonic clock, or null if there was none. */
  heardAt: number | null;
  /** The servers that have voted for this candidate. */
  votes: string[];
  /** The leader's record of each member's progress, by ID. */
  peers: Record<string, Progress>;
  /** The time at which this server became leader, on its monotonic clock. */
  leaderSince: number;
  /** The number of heartbeat rounds that this leader has sent. */
  round: number;
  /** True if a read is waiting for the leader's next heartbeat round. */
  roundWanted: boolean;
  /** The index of the configuration whose quorum this leader used for its latest commit. */
  countedBy: number;
  /** The index of the first entry of this leader's term. */
  termStart: number;
  /** The target of a leadership transfer in progress, or '' if there is none. */
  transferTo: string;
  /** True once this leader has told another server to start an election, which invalidates its lease. */
  leaseVoid: boolean;
  /**
   * With lease reads, the expiry of the leader's lease as of the last response, on its monotonic clock. It is null if
   * there is no lease.
   */
  leaseUntil: number | null;
  /** The reason why the server has stopped participating until its next restart, or '' while it is healthy. */
  broken: string;
}

export type RaftContext = Context<RaftState>;

/** Returns the state of a new server, which knows only the initial voters. */
export const freshState = ({ voters }: RaftSettings): RaftState => ({
  role: 'follower',
  term: 0,
  votedFor: null,
  log: { base: { index: 0, term: 0 }, entries: [] },
  configurations: [{ index: 0, voters, outgoing: [], learners: [] }],
  commitIndex: 0,
  appliedIndex: 0,
  machine: emptyMachine(),
  snapshot: null,
  writingSnapshot: false,
  incoming: null,
  durable: { term: 0, votedFor: null, lastIndex: 0 },
  serial: 0,
  firstCopy: 0,
  marked: { index: 0, term: 0 },
  lost: null,
  leader: '',
  heardAt: null,
  votes: [],
  peers: byName(),
  leaderSince: 0,
  round: 0,
  roundWanted: false,
  countedBy: 0,
  termStart: 0,
  transferTo: '',
  leaseVoid: false,
  leaseUntil: null,
  broken: '',
});

/** Returns the configuration in effect: the latest one in the log, even if it is not committed (paper §6). */
export const configurationOf = ({ configurations }: RaftState): Configuration => configurations.at(-1) as Configuration;
