/** The state of a Multi-Paxos server, which is a proposer, an acceptor and a learner ("Paxos made simple", §2.5). */
import { byName, type Context } from '../../sim/index.ts';
import { emptyMachine, type SessionMachine } from '../replication/session-machine.ts';
import { NO_BALLOT } from './ballots.ts';
import type { Report } from './multi-paxos-protocol.ts';
import type { SlotLog } from './slots.ts';

/** A snapshot of the state machine after applying all slots up to `slot`. */
export interface Snapshot {
  readonly slot: number;
  readonly text: string;
}

/** The number of records known to be durable in a journal file. If recovery finds fewer, the disk has lost votes. */
export interface FileMark {
  records: number;
  /** The highest slot among those records. */
  top: number;
}

/** The phase 1 responses that a candidate has collected. */
export interface Candidacy {
  /** The first slot that the candidate did not know to be chosen. */
  readonly from: number;
  /** The acceptors that have promised. */
  promises: string[];
  /** For each slot, the chosen value or the highest vote reported. */
  found: Record<number, Report>;
}

/** A proposal that has not been chosen yet. */
export interface Pending {
  /** The acceptors that have accepted it. */
  acceptors: string[];
  /** The time at which it was last sent, on the leader's monotonic clock. */
  sentAt: number;
}

export interface MultiPaxosState {
  role: 'follower' | 'canvassing' | 'candidate' | 'leader';
  /** The ballot in which this server is leader or candidate, or −1 if there is none. */
  ballot: number;
  /** The highest ballot that this acceptor has promised. It is durable before any response is sent. */
  promised: number;
  /** The highest promise sent to other servers. Only checks read it. */
  toldPromise: number;
  log: SlotLog;
  /** The votes written but not yet known to be durable, oldest first. `settled` counts the votes before them. */
  unsettled: { readonly slot: number; readonly file: number }[];
  settled: number;
  /**
   * The slots that changed at `changedAt`, the time of the latest change on the monotonic clock. Checks need to inspect
   * only these.
   */
  changed: number[];
  changedAt: number;
  /** The durable extent of each journal file, by file number. Votes are appended to the last file. */
  marks: Record<string, FileMark>;
  journal: { file: number; records: number };
  /** The serial number of the last promise record, and which of its two copies is written first. */
  serial: number;
  firstCopy: 0 | 1;
  /**
   * Votes up to this slot may have been lost to disk corruption, or 0 if none were. The server makes no promises until
   * it has learned those slots.
   */
  lostTo: number;
  /** All slots up to this one are chosen and applied. */
  appliedTo: number;
  machine: SessionMachine;
  snapshot: Snapshot | null;
  /** True while a snapshot is being written. Only one can be written at a time. */
  writingSnapshot: boolean;
  /** The current leader, or '' if it is unknown. */
  leader: string;
  /** The time of the last message from the leader on the monotonic clock, or null if there was none. */
  heardAt: number | null;
  /** The highest ballot that this server has seen. */
  seen: number;
  /** While canvassing, the servers that would promise. */
  willing: string[];
  candidacy: Candidacy | null;
  /** The leader's next free slot. `barrier` is the last slot that earlier leaders may have used. */
  nextSlot: number;
  barrier: number;
  /** The leader's proposals that have not been chosen yet, by slot. */
  pending: Record<number, Pending>;
  /**
   * The leader's current heartbeat round. `roundWanted` is true if a read is waiting for the next one, and
   * `leaderSince` is the time of its election.
   */
  round: number;
  roundWanted: boolean;
  leaderSince: number;
  /**
   * For each peer, the latest heartbeat round that it acknowledged and when that heartbeat was sent. Only the leader
   * uses it.
   */
  peers: Record<string, { round: number; heardFrom: number | null }>;
  /** The reason why the server has stopped participating until its next restart, or '' while it is healthy. */
  broken: string;
  /** True if the record of its promise has been lost from disk. A restart does not fix this. */
  amnesia: boolean;
}

export type PaxosContext = Context<MultiPaxosState>;

/** The signal that wakes requests waiting for slots to be applied or for leadership to end. */
export const PROGRESS = 'progress';

/** Returns the state of a new server. */
export const freshState = (): MultiPaxosState => ({
  role: 'follower',
  ballot: NO_BALLOT,
  promised: NO_BALLOT,
  toldPromise: NO_BALLOT,
  log: { base: 0, slots: [] },
  unsettled: [],
  settled: 0,
  changed: [],
  changedAt: 0,
  marks: {},
  journal: { file: 0, records: 0 },
  serial: 0,
  firstCopy: 0,
  lostTo: 0,
  appliedTo: 0,
  machine: emptyMachine(),
  snapshot: null,
  writingSnapshot: false,
  leader: '',
  heardAt: null,
  seen: NO_BALLOT,
  willing: [],
  candidacy: null,
  nextSlot: 1,
  barrier: 0,
  pending: {},
  round: 0,
  roundWanted: false,
  leaderSince: 0,
  peers: byName(),
  broken: '',
  amnesia: false,
});
