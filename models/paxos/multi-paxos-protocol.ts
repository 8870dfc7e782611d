/** The messages between Multi-Paxos servers, and the requests that clients can send. */
import type { MachineInput } from '../replication/session-machine.ts';
import type { SessionKvProtocol } from '../replication/session-store.ts';
import type { Vote } from './slots.ts';

export interface MultiPaxosProtocol extends SessionKvProtocol {
  /** Asks whether the receiver has lost its leader too (a pre-vote). */
  canvass(message: Canvass): void;
  canvassed(message: Canvassed): void;
  /** Phase 1a, for all slots from a given one onwards ("Paxos made simple", §3). */
  prepare(message: Prepare): void;
  /** Phase 1b: the acceptor's promise and votes. */
  promise(message: Promised): void;
  /** Phase 2a: the leader's proposals. */
  accept(message: Accept): void;
  /** Phase 2b: the slots that the acceptor voted for. */
  accepted(message: Accepted): void;
  /** Reports that the acceptor has promised a higher ballot. */
  refused(message: Refused): void;
  heartbeat(message: Heartbeat): void;
  alive(message: Alive): void;
  /** Requests chosen slots that the learner is missing. */
  catchUp(message: CatchUp): void;
  chosen(message: Chosen): void;
  snapshot(message: SnapshotCopy): void;
}

export interface Canvass {
  readonly from: string;
  /** The ballot that the sender would use as a candidate. */
  readonly ballot: number;
}

export interface Canvassed extends Canvass {
  readonly willing: boolean;
  /** The highest ballot that the responder has promised. */
  readonly promised: number;
}

export interface Prepare {
  readonly from: string;
  readonly ballot: number;
  /** The first slot whose chosen value the proposer does not know. */
  readonly slot: number;
}

/** An acceptor's report on a slot: either its vote, or a value that it knows is chosen. */
export interface Report extends Vote {
  readonly slot: number;
  readonly chosen: boolean;
}

export interface Promised {
  readonly from: string;
  readonly ballot: number;
  readonly reports: readonly Report[];
  /** All slots up to this one are chosen, and the acceptor has compacted them. */
  readonly compactedTo: number;
}

export interface Proposal {
  readonly slot: number;
  readonly content: MachineInput;
}

export interface Accept {
  readonly from: string;
  readonly ballot: number;
  readonly proposals: readonly Proposal[];
  /** All slots up to this one are chosen. */
  readonly chosenTo: number;
}

export interface Accepted {
  readonly from: string;
  readonly ballot: number;
  readonly slots: readonly number[];
}

export interface Refused {
  readonly ballot: number;
  readonly promised: number;
}

export interface Heartbeat {
  readonly from: string;
  readonly ballot: number;
  readonly chosenTo: number;
  /** The number of the heartbeat round. A response confirms that the sender was still leader in that round. */
  readonly round: number;
  /** The send time on the leader's monotonic clock, which the response echoes. */
  readonly sentAt: number;
}

export interface Alive {
  readonly from: string;
  readonly ballot: number;
  readonly round: number;
  readonly sentAt: number;
}

export interface CatchUp {
  readonly from: string;
  /** The first slot that the sender is missing. */
  readonly slot: number;
}

export interface Chosen {
  readonly from: string;
  readonly values: readonly Proposal[];
  /** The sender knows the chosen values of all slots up to this one. */
  readonly chosenTo: number;
}

export interface SnapshotCopy {
  readonly from: string;
  /** The last slot that the snapshot covers. */
  readonly slot: number;
  readonly text: string;
}
