/** The state of a SWIM member. */
import type { ProbeOrder } from './probe-order.ts';
import type { MemberStatus } from './opinion.ts';
import type { SwimRef } from './swim-protocol.ts';

export interface SwimMember {
  readonly member: SwimRef;
  status: MemberStatus;
  incarnation: number;
  /** The observer's protocol period in which the member became suspect. */
  suspectedIn: number;
}

/** A ping that is waiting for its ack. */
export interface Probe {
  readonly target: string;
  readonly number: number;
  answered: boolean;
}

export interface SwimState {
  status: 'joining' | 'member' | 'left';
  /** This member's own incarnation number. */
  incarnation: number;
  /** The number of protocol periods started. */
  period: number;
  /** Lifeguard's local health score, where 0 is healthy. Periods are `health + 1` times as long. */
  health: number;
  probe: Probe | undefined;
  /** The sequence number of the latest ping. */
  number: number;
  probes: ProbeOrder;
  /** This member's view of the others. */
  members: Map<string, SwimMember>;
  /** The members, including this one, whose updates are still being disseminated, and how often each has been sent. */
  news: Map<string, number>;
  /** The indirect probes sent on behalf of other members, by ping number. */
  relayed: Map<number, { readonly asker: SwimRef; readonly number: number; readonly period: number }>;
  /** For each member, the number of probes that exceeded the ping timeout and triggered indirect probes. */
  late: Map<string, number>;
  /** For each member, the number of probes that got no ack, direct or indirect. */
  unanswered: Map<string, number>;
  /** A counter that increases with each status change and each late or unanswered probe. */
  revision: number;
}
