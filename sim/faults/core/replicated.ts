/** How faults find the current primary of a replicated service. */
import type { Node } from '../../world/nodes/node.ts';

/** The machines of a service, of which one is the primary at any time. */
export interface Replicated {
  /** The names of the machines. The first one is the service's name. */
  readonly members: readonly string[];
  /** The name of the current primary. */
  readonly primary: string;
  /** The least time in microseconds from the loss of the primary until clients can find the next one. */
  readonly takeoverTime: number;
  /** Whether the service could replace its primary now. */
  canFailOver(): boolean;
  /** Promotes another member, if one can take over. Absent if the service's own machines elect one. */
  failOver?(): void;
}

/** The key under which the actor of each member states its service. */
export const REPLICATED: unique symbol = Symbol.for('orrery.replicated');

export const replicatedOf = ({ actor }: Pick<Node, 'actor'>): Replicated | undefined =>
  (actor.spec as { readonly [REPLICATED]?: Replicated })[REPLICATED];
