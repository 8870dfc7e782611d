/** How faults find the current primary of a replicated service. */
import type { Node } from '../../world/node.ts';

/** The machines of a service, of which one is the primary at any time. */
export interface Replicated {
  readonly members: readonly string[];
  readonly primary: string;
  /** Promotes another member, if one can take over. */
  failOver(): void;
}

/** The key under which the actor of each member states its service. */
export const REPLICATED: unique symbol = Symbol.for('orrery.replicated');

export const replicatedOf = ({ actor }: Pick<Node, 'actor'>): Replicated | undefined =>
  (actor.spec as { readonly [REPLICATED]?: Replicated })[REPLICATED];
