/** Partition metadata, and the protocol between the brokers and the controller. */
import type { NodeRef } from '../../sim/index.ts';

/** The replicas, leader and epochs of a partition, as decided by the controller. */
export interface PartitionMetadata {
  /** The name of the partition, in the form `topic-number`. */
  readonly partition: string;
  /** The brokers that hold a replica, in order of preference as leader. */
  readonly replicas: readonly string[];
  /** The id of the leader, or '' while there is none. */
  readonly leader: string;
  /** The leader epoch. It increases with each new leader, including a restart of the same broker. */
  readonly leaderEpoch: number;
  /** The in-sync replicas (ISR), from which a new leader is chosen. Empty while none of them is alive. */
  readonly isr: readonly string[];
  /**
   * The eligible leader replicas (KIP-966). While the ISR is too small, these replicas have left it but still have
   * every committed record.
   */
  readonly elr: readonly string[];
  /**
   * Kafka's `min.insync.replicas`. With a smaller ISR, writes with `acks=all` are rejected and nothing is committed.
   */
  readonly minInSync: number;
  /** The version of this metadata. A request to change the ISR must match it. */
  readonly partitionEpoch: number;
}

/** The brokers that the controller considers alive, with their broker epochs. */
export type LiveBrokers = Readonly<Record<string, number>>;

export interface ClusterMetadata {
  readonly partitions: readonly PartitionMetadata[];
  readonly live: LiveBrokers;
}

export interface Registration {
  readonly broker: string;
  /** A random id generated at each start. It distinguishes a restart from a duplicate request. */
  readonly incarnation: string;
  /**
   * Whether the broker's logs still hold everything that it confirmed earlier. After a crash, this is only true if it
   * syncs before it confirms.
   */
  readonly intact: boolean;
}

export interface Heartbeat {
  readonly broker: string;
  readonly brokerEpoch: number;
  /**
   * Whether the previous heartbeat got a response. This emulates Kafka's TCP connection, over which a broker that
   * receives nothing cannot keep sending.
   */
  readonly answered: boolean;
}

export interface AlterPartition {
  readonly broker: string;
  readonly brokerEpoch: number;
  readonly partition: string;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** The proposed ISR, with the broker epochs that the leader knows. */
  readonly isr: LiveBrokers;
}

/** The messages that brokers send to the controller. */
export interface LogControllerProtocol {
  /** Registers a new incarnation of a broker. The broker loses all leaderships and leaves every ISR. */
  register(request: Registration): ClusterMetadata & { readonly brokerEpoch: number };
  /** Renews a broker's session. Rejects with `stale-broker-epoch` if the broker must register again. */
  heartbeat(request: Heartbeat): ClusterMetadata;
  /**
   * Changes the ISR and returns the partition's current metadata. The request has no effect if the metadata has changed
   * in the meantime. Rejects with `fenced-leader-epoch` or `ineligible-replica`.
   */
  alterPartition(request: AlterPartition): PartitionMetadata;
}

/** The notifications that the controller pushes to brokers. */
export interface MetadataListener {
  metadataChanged(news: ClusterMetadata & { readonly brokerEpoch: number }): void;
}

/** A reference to a `logController` node. */
export type ControllerRef = NodeRef<LogControllerProtocol>;

/** Returns the names of a topic's partitions: `topic-0`, `topic-1`, … */
export const partitionsOf = (topic: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `${topic}-${i}`);
