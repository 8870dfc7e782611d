/**
 * Faults that cut the network. What is sent over a cut link is lost, and so is what was under way and would arrive while the cut lasts.
 * That is so for datagrams; a stream sends again, and breaks after 15 s.
 */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { TimedOnNode, Target, Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

export interface PartitionOptions extends Timed {
  /**
   * At least two groups of nodes, each node in one of them at most. The group `['*']` is all that the others do not name; a node in no
   * group keeps contact with everybody.
   */
  readonly groups: readonly (readonly Target[])[];
}

/**
 * Splits the network: nodes of different groups cannot reach each other, either way, and within a group all is well.
 * `partition({ at: '5s', for: '6s', groups: [['n1', 'n2'], ['*']] })`, or `groups: split(nodes, 2)`.
 *
 * Datagrams are lost, also those under way that would arrive while it lasts. A stream sends again: its messages arrive after the end, or
 * after 15 s are lost, and open calls fail with `reset`.
 */
export const partition = (fault: PartitionOptions): FaultOf<'partition'> => plan('partition', fault);

export interface PartitionOneWayOptions extends Timed {
  /** The nodes whose messages are lost, or '*' for all. */
  readonly from: Targets;
  /** The nodes that they do not reach, or '*' for all. */
  readonly to: Targets;
}

/**
 * Cuts one direction: what `from` sends to `to` is lost, as in a `partition`, and the other way works. So a request of `to` reaches
 * `from`, and the answer is lost.
 */
export const partitionOneWay = (fault: PartitionOneWayOptions): FaultOf<'partition-one-way'> =>
  plan('partition-one-way', fault);

export interface PartitionPartialOptions extends Timed {
  /** At least one pair of different nodes that cannot reach each other. */
  readonly pairs: readonly (readonly [Target, Target])[];
}

/**
 * Cuts the links between the two nodes of each pair, both ways, as in a `partition`, while others reach both of them:
 * `partitionPartial({ at: '5s', for: '5s', pairs: [['n1', 'n2']] })`.
 */
export const partitionPartial = (fault: PartitionPartialOptions): FaultOf<'partition-partial'> =>
  plan('partition-partial', fault);

export interface FlappingOptions extends PartitionOptions {
  /** How long the network is whole each time, at least 1 ms. */
  readonly up: Duration;
  /** How long it is cut each time, at least 1 ms. */
  readonly down: Duration;
}

/** A `partition` that comes and goes: it begins cut for `down`, is whole for `up`, and so on. At the end of the fault it is whole. */
export const flapping = (fault: FlappingOptions): FaultOf<'flapping'> => plan('flapping', fault);

/** Cuts one node off from all others, both ways, as in a `partition`. The node itself runs on. */
export const isolate = (fault: TimedOnNode): FaultOf<'isolate'> => plan('isolate', fault);

/** Two groups for a partition: the first `k` nodes, and the others. */
export const split = <T extends Target>(nodes: readonly T[], k: number): [T[], T[]] => [
  nodes.slice(0, k),
  nodes.slice(k),
];
