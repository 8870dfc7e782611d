/** The data types of network faults. The constructor with the same name as each kind documents its behaviour. */
import type { Micros } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import type { Lasting, Momentary, Nodes, OnLinks, OnNode } from './timing.ts';

type OnGroups = {
  /** The groups of node names. The group `['*']` stands for all nodes that the other groups do not name. */
  readonly groups: readonly (readonly string[])[];
};

/** Identifies a message by its sender, its receiver and its number on that link, from 0. */
export type MessageNumber = readonly [from: string, to: string, number: number];

type OnMessages = OnLinks & {
  /** The only messages that the fault can affect. */
  readonly messages?: readonly MessageNumber[] | undefined;
};

/** The data of a `partition` fault. */
export type PartitionFault = Lasting & OnGroups & { readonly kind: 'partition' };

/** The data of a `partitionOneWay` fault. */
export type PartitionOneWayFault = Lasting & OnLinks & { readonly kind: 'partition-one-way' };

/** The data of a `partitionPartial` fault. */
export type PartitionPartialFault = Lasting & {
  readonly kind: 'partition-partial';
  /** The pairs of nodes that cannot reach each other. */
  readonly pairs: readonly (readonly [string, string])[];
};

/** The data of a `flapping` fault. */
export type FlappingFault = Lasting &
  OnGroups & {
    readonly kind: 'flapping';
    /** The length of each connected period. */
    readonly up: Micros;
    /** The length of each partitioned period. */
    readonly down: Micros;
  };

/** The data of an `isolate` fault. */
export type IsolateFault = Lasting & OnNode & { readonly kind: 'isolate' };

/** The data of a `clog` fault. It has either `nodes`, or at least one of `from` and `to`. */
export type ClogFault = Lasting & {
  readonly kind: 'clog';
  /** The senders on the clogged links. */
  readonly from?: Nodes | undefined;
  /** The receivers on the clogged links. */
  readonly to?: Nodes | undefined;
  /** The nodes whose links are all clogged, in both directions. */
  readonly nodes?: readonly string[] | undefined;
};

/** The data of a `splitWrites` fault. */
export type SplitWritesFault = Lasting &
  OnLinks & {
    readonly kind: 'split-writes';
    /** Whether the connection breaks at the first split on each link. */
    readonly reset?: boolean | undefined;
  };

/** The data of a `connectionReset` fault. */
export type ConnectionResetFault = Momentary & OnLinks & { readonly kind: 'connection-reset' };

/** The data of a `connectionClose` fault. */
export type ConnectionCloseFault = Momentary & OnLinks & { readonly kind: 'connection-close' };

/** The data of a `linkDelay` fault. */
export type LinkDelayFault = Lasting &
  OnMessages & {
    readonly kind: 'link-delay';
    /** The latency to add, sampled once per link. */
    readonly extra?: DistributionSpec | undefined;
    /** The factor by which the latency is multiplied. */
    readonly factor?: number | undefined;
  };

/** The data of a `jitter` fault. */
export type JitterFault = Lasting &
  OnLinks & {
    readonly kind: 'jitter';
    /** The latency to add, sampled per message. */
    readonly extra: DistributionSpec;
  };

/** The data of a `loss` fault. */
export type LossFault = Lasting &
  OnMessages & {
    readonly kind: 'loss';
    /** The probability that each message is lost. */
    readonly probability: number;
  };

/** The data of a `duplicate` fault. */
export type DuplicateFault = Lasting &
  OnMessages & {
    readonly kind: 'duplicate';
    /** The probability that each message is delivered twice. */
    readonly probability: number;
  };

/** The data of a `reorder` fault. */
export type ReorderFault = Lasting &
  OnMessages & {
    readonly kind: 'reorder';
    /** The probability that each message is delayed. */
    readonly probability: number;
    /** The maximum delay. */
    readonly window: Micros;
  };

/** The data of a `bandwidth` fault. */
export type BandwidthFault = Lasting &
  OnLinks & {
    readonly kind: 'bandwidth';
    /** The bandwidth of each link. */
    readonly bytesPerSecond: number;
  };

/** The data of a `nodeBandwidth` fault. */
export type NodeBandwidthFault = Lasting &
  OnNode & {
    readonly kind: 'node-bandwidth';
    /** The total bandwidth of all the node's links, in each direction. */
    readonly bytesPerSecond: number;
  };

export type NetworkFault =
  | PartitionFault
  | PartitionOneWayFault
  | PartitionPartialFault
  | FlappingFault
  | IsolateFault
  | ClogFault
  | ConnectionResetFault
  | ConnectionCloseFault
  | SplitWritesFault
  | LinkDelayFault
  | JitterFault
  | LossFault
  | DuplicateFault
  | ReorderFault
  | BandwidthFault
  | NodeBandwidthFault;
