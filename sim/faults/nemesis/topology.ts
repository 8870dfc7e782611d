/** The description of a simulated system that the nemesis needs. */
import { s, type Micros } from '../../base/time.ts';

/** A node that generated faults may target. */
export interface NemesisNode {
  readonly id: string;
  readonly role: string;
  readonly zone: string;
  readonly region: string;
  /** The name of the node's component, if it declares one. */
  readonly component?: string;
  /** @internal Set if the node is no machine, and stands for code that runs on other nodes. */
  readonly isHosted?: true;
  /** @internal See `NodeComponent`. */
  readonly isManaged?: true;
  /** @internal */
  readonly hasPrimary?: true;
  /** The versions that the node can run, starting with its initial one. */
  readonly versions?: readonly string[];
  /** The fault points that the node's actor declares. */
  readonly faultPoints?: readonly string[];
  /** Set if the node's process can end while its machine keeps running, as a program's can. */
  readonly hasProcess?: true;
  /** @internal Set for an actor whose peers use streams, on which they can distinguish `kill` from `crash`. */
  readonly hasStreams?: true;
  /** Set if that process uses TCP, which a Maelstrom node does not. */
  readonly hasSockets?: true;
  /** Set for a load generator whose users run sessions. */
  readonly hasSessions?: true;
  /** @internal Set for a load generator that can run experiments. */
  readonly experiments?: true;
  /** @internal Set for a load generator that looks for request sequences. */
  readonly explores?: true;
  /** The nodes that can stand in for this one, if they are not all those of its role. */
  readonly group?: string;
  /** The machines of the node's service, if it can fail over. The first one has the service's name. */
  readonly members?: readonly string[];
  /** The least time from the loss of that service's primary until clients can find the next one. */
  readonly takeoverTime?: Micros;
  /** Set if that service's own machines elect the next primary. */
  readonly elects?: true;
  /** Set if the node has the option `throttles`. */
  readonly throttles?: true;
  /** @internal Set for an async node. */
  readonly isAsync?: true;
}

/** The nodes and the length of a run, for which a schedule is generated. */
export interface NemesisTopology {
  readonly nodes: readonly NemesisNode[];
  /** The length of the run. */
  readonly end: Micros;
  /** @internal See `Scenario.fastFailover`. */
  readonly fastFailover?: Readonly<Record<string, unknown>>;
  /** @internal See `Scenario.waits`. */
  readonly waits?: Readonly<Record<string, Micros>>;
}

/** The key under which an actor states the `group` of its node. */
export const REPLICA_GROUP: unique symbol = Symbol.for('orrery.replicaGroup');

/** The time by which a fault must outlast one of the `waits`, so that its effect shows. */
export const AFTER_WAIT: Micros = s(5);
