/**
 * Network partitions. Datagrams sent over a cut link are lost, as are those in flight that would arrive during the
 * partition. A stream retransmits, and breaks after 15 s.
 */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { TimedOnNode, Target, Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

export interface PartitionOptions extends Timed {
  /**
   * Two or more disjoint groups of nodes. The group `['*']` stands for all nodes that the other groups do not name. A
   * node that is in no group can still reach all others.
   */
  readonly groups: readonly (readonly Target[])[];
}

/**
 * Creates a network partition: nodes in different groups cannot reach each other in either direction, while nodes in
 * the same group can. Use `partition({ at: '5s', for: '6s', groups: [['n1', 'n2'], ['*']] })`, or `groups: split(nodes,
 * 2)`.
 *
 * Datagrams are lost, including those in flight that would arrive during the partition. A stream retransmits: its
 * messages arrive after the partition heals, or are lost after 15 s, when open calls fail with `reset`.
 */
export const partition = (fault: PartitionOptions): FaultOf<'partition'> => plan('partition', fault);

export interface PartitionOneWayOptions extends Timed {
  /** The nodes whose messages are lost, or '*' for all. */
  readonly from: Targets;
  /** The nodes that those messages do not reach, or '*' for all. */
  readonly to: Targets;
}

/**
 * Creates an asymmetric partition: messages from `from` to `to` are lost, as in `partition`, but the other direction
 * works. A request from `to` therefore arrives, but its response is lost.
 */
export const partitionOneWay = (fault: PartitionOneWayOptions): FaultOf<'partition-one-way'> =>
  plan('partition-one-way', fault);

export interface PartitionPartialOptions extends Timed {
  /** One or more pairs of distinct nodes that cannot reach each other. */
  readonly pairs: readonly (readonly [Target, Target])[];
}

/**
 * Creates a partial partition: the two nodes of each pair cannot reach each other in either direction, but other nodes
 * can reach both. For example, `partitionPartial({ at: '5s', for: '5s', pairs: [['n1', 'n2']] })`.
 */
export const partitionPartial = (fault: PartitionPartialOptions): FaultOf<'partition-partial'> =>
  plan('partition-partial', fault);

export interface FlappingOptions extends PartitionOptions {
  /** The length of each connected period, at least 1 ms. */
  readonly up: Duration;
  /** The length of each partitioned period, at least 1 ms. */
  readonly down: Duration;
}

/**
 * Creates an intermittent `partition`: the network is cut for `down`, connected for `up`, and so on. It is connected
 * again when the fault ends.
 */
export const flapping = (fault: FlappingOptions): FaultOf<'flapping'> => plan('flapping', fault);

/** Partitions one node from all others, in both directions. The node keeps running. */
export const isolate = (fault: TimedOnNode): FaultOf<'isolate'> => plan('isolate', fault);

/** Splits nodes into two groups for a partition: the first `k`, and the rest. */
export const split = <T extends Target>(nodes: readonly T[], k: number): [T[], T[]] => [
  nodes.slice(0, k),
  nodes.slice(k),
];
