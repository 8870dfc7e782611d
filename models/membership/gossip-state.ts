/** The state and messages of a member in the gossip membership protocol. */
import type { NodeRef } from '../../sim/index.ts';
import type { Facts } from './gossip-facts.ts';

/** A member's entry in a gossip message. */
export interface GossipEntry {
  readonly id: string;
  readonly index: number;
  readonly incarnation: number;
  readonly heartbeat: number;
  /** The members that have suspected it since this heartbeat. */
  readonly accusers: readonly string[];
  /** The member's application state as of this heartbeat, if the group uses facts. */
  readonly facts?: Facts;
}

export interface GossipProtocol {
  /** Carries the sender's membership table. If `answer` is true, the receiver responds with its own. */
  gossip(message: {
    readonly from: GossipRef;
    readonly entries: readonly GossipEntry[];
    readonly answer: boolean;
  }): void;
  /** Sets one of the member's own facts, on behalf of the local application. Rejects with `no-such-fact`. */
  say(fact: { readonly name: string; readonly value: number }): Record<never, never>;
}

export type GossipRef = NodeRef<GossipProtocol>;

/** One member's view of a peer. `D` is the state of the failure detector. */
export interface GossipMember<D> {
  readonly id: string;
  readonly index: number;
  /** The peer is `suspect` if it has any accuser, and `dead` if it has at least `witnesses` accusers. */
  status: 'alive' | 'suspect' | 'dead';
  incarnation: number;
  heartbeat: number;
  /** The members that have suspected the peer since this heartbeat, possibly including this member. */
  accusers: string[];
  watch: D;
  facts?: Facts;
}

export interface GossipState<D> {
  /** The number of rounds started since the node booted. */
  round: number;
  /**
   * The incarnation number, which increases after each restart. The member learns the previous value from its peers.
   */
  incarnation: number;
  /** The heartbeat counter. It increases by one per round and restarts from 0 in a new incarnation. */
  heartbeat: number;
  /** The other members, by ID. */
  members: Map<string, GossipMember<D>>;
  /** A counter that increases with each status change. */
  revision: number;
  /** This member's application state, if the group uses facts. */
  facts?: Facts;
}
