/**
 * The interface of a split brain resolver: a rule that each side of a partition applies to its own membership.
 *
 * A rule is *safe* if any two sides that it allows share a member. That member agrees to a second successor of its view
 * only as a replacement for the first (`view-change.ts`), so at most one side survives, whatever each believes about
 * the other. The names follow Akka's Split Brain Resolver (Lightbend). Majority quorums are older (Thomas, 1979;
 * Gifford, 1979).
 */
import type { NodeRef } from '../../sim/index.ts';
import type { ArbiterProtocol } from './arbiter.ts';

/** The information from which a side decides whether it survives. */
export interface Split {
  /** The members of the view before the partition, oldest first. */
  readonly view: readonly string[];
  /** The members on this side, which can all reach each other, in the same order. */
  readonly side: readonly string[];
}

export interface SplitBrainResolver {
  readonly name: string;
  /** Returns whether this side may continue without the others. */
  survives(split: Split): boolean;
  /**
   * An arbiter that must also approve before a side continues. A minority waits `minorityDelay` before asking, so that
   * the majority usually wins.
   */
  readonly arbiter?: { readonly node: NodeRef<ArbiterProtocol>; readonly minorityDelay: number };
}
