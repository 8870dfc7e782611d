/** The state of a cluster member, and the messages between members. */
import type { Context } from '../../sim/index.ts';
import type { ReplicatedKvProtocol } from '../replication/command.ts';

/** The membership of the group, oldest member first. A later view has a higher epoch. */
export interface View {
  readonly epoch: number;
  readonly members: readonly string[];
}

/** The replicated sets, by key. Each element is a property name. */
export type Sets = Record<string, Record<string, true>>;

export interface MemberState {
  /**
   * `member`: in the view. `left`: in the view, but on a side that may not continue. `joining`: in no view, and waiting
   * to rejoin. `stopped`: its disk has failed, and it does nothing until it restarts.
   */
  role: 'member' | 'left' | 'joining' | 'stopped';
  /** The current view. It is durable before any write is acknowledged in it. */
  view: View;
  /**
   * The successor views that this member has agreed to but not installed, oldest first. Other members may have
   * installed them, so it acknowledges no writes while there are any. Each is durable before the agreement is sent.
   */
  attempts: readonly View[];
  sets: Sets;
  /** The time of the last addition to each set, on this node's wall clock. */
  touchedAt: Record<string, number>;
  /** The latest heartbeat from each peer and its arrival time on this node's monotonic clock, by name. */
  peers: Record<string, Heard>;
  /** The members of the view that can all reach each other, as far as this node knows. */
  side: readonly string[];
  /** The time at which `side` last changed, on the monotonic clock. */
  sideSince: number;
  /**
   * The time since which members of its side have been waiting for an agreed view to be installed, on the monotonic
   * clock. It is null if none are waiting.
   */
  waitsSince: number | null;
  /** True while this member is running a view change. */
  changing: boolean;
  /** The serial number of the record that holds the view and attempts. */
  serial: number;
  firstCopy: 0 | 1;
}

export interface Heard {
  readonly at: number;
  /** The start of the current unbroken run of heartbeats, or 0 if there has been no gap since this node booted. */
  readonly since: number;
  readonly role: MemberState['role'];
  readonly view: View;
  readonly attempts: readonly View[];
  readonly hears: readonly string[];
}

export interface Beat {
  readonly from: string;
  readonly role: MemberState['role'];
  readonly view: View;
  readonly attempts: readonly View[];
  /** The nodes from which the sender receives heartbeats, including itself. */
  readonly hears: readonly string[];
}

/** A proposed successor of the view whose epoch is `base`. */
export interface Proposal {
  readonly base: number;
  /** The members that carry over from that view. The others in the new view are joining. */
  readonly kept: readonly string[];
  /** Other successors that the kept members have agreed to, and that this proposal may replace. */
  readonly instead: readonly View[];
  readonly view: View;
}

/** A member's data. After agreeing to a successor view, the member adds nothing until a view is installed. */
export interface Holdings {
  readonly sets: Sets;
  readonly touchedAt: Readonly<Record<string, number>>;
}

export interface Installation extends Holdings {
  readonly view: View;
}

export interface Copy {
  readonly epoch: number;
  readonly key: string;
  readonly value: string;
}

export interface MemberProtocol extends ReplicatedKvProtocol {
  beat(beat: Beat): void;
  /** Asks the member to agree to a successor view. Rejects with `promised`, `other-view`, `not-enough` or `stopped`. */
  propose(proposal: Proposal): Holdings;
  /** Installs an agreed view with its data. Rejects with `superseded` or `stopped`. */
  install(installation: Installation): { readonly epoch: number };
  /** Replicates one element. Rejects with `other-view` or `stopped`. */
  copy(copy: Copy): { readonly epoch: number };
  /**
   * Returns the current view and data, for a member that missed the installation. Rejects with `other-view` or
   * `stopped`.
   */
  current(asked: { readonly epoch: number }): Installation;
}

/** Returns the epoch of the last view that the member agreed to. It agrees only to higher epochs. */
export const promised = ({ view, attempts }: Pick<MemberState, 'view' | 'attempts'>): number =>
  (attempts.at(-1) ?? view).epoch;

export type MemberContext = Context<MemberState>;
