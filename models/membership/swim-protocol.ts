/** The messages of SWIM. All are datagrams with piggybacked membership updates. */
import type { NodeRef } from '../../sim/index.ts';
import type { Opinion } from './opinion.ts';

/** A membership update in a message. */
export interface MemberNews extends Opinion {
  readonly member: SwimRef;
}

interface Carrier {
  readonly from: SwimRef;
  readonly news: readonly MemberNews[];
}

export interface SwimProtocol {
  /** Probes the receiver, which responds with an `ack` of the same number. */
  ping(message: Carrier & { readonly number: number }): void;
  ack(message: Carrier & { readonly number: number }): void;
  /** Asks the receiver to ping `target` and relay its ack (an indirect probe). */
  pingRequest(message: Carrier & { readonly number: number; readonly target: SwimRef }): void;
  /**
   * Carries the full membership table of `from`. If `answer` is true, the receiver responds with its own. A joining
   * member sends this first.
   */
  sync(message: Carrier & { readonly answer: boolean }): void;
  /** Tells the member to leave the group. An operator sends this. */
  leave(message: Record<string, never>): void;
}

export type SwimRef = NodeRef<SwimProtocol>;

/** Copies a node reference, because objects in the state must not be shared with messages. */
export const copyRef = ({ id, index }: SwimRef): SwimRef => ({ id, index });
