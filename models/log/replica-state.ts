/** The state of a broker, which holds a replica of each of its partitions. */
import { byName, type Context, type Micros, type NodeRef } from '../../sim/index.ts';
import type { ControllerRef, LiveBrokers, PartitionMetadata } from './cluster-metadata.ts';
import type { LogBrokerProtocol } from './log-protocol.ts';
import { epochAt, type LogRecord } from './log-record.ts';
import type { PartitionTransactions } from './partition-transactions.ts';

/** A broker's replica of one partition. */
export interface Replica {
  readonly partition: string;
  /** The metadata from the controller, or null if none has arrived since the last start. */
  metadata: PartitionMetadata | null;
  role: 'leader' | 'follower' | 'offline';
  log: LogRecord[];
  /** The number of records in the log that are durable. */
  synced: number;
  /**
   * The offset below which every in-sync replica has the records, as far as this replica knows. Consumers only get
   * records below it.
   */
  highWatermark: number;
  /** On the leader, the log end offset when its epoch began. */
  epochStart: number;
  /** On the leader, the progress of each follower according to its fetch requests. */
  followers: Record<string, FollowerProgress>;
  /** On the leader, the ISR that it has proposed to the controller, until it knows the result. */
  proposed: readonly string[] | null;
  /** On the leader, the last sequence number of each idempotent producer and the offsets of its last few messages. */
  producers: Record<string, ProducerProgress>;
  /** The transaction state. Absent while the log contains no transactions. */
  transactions?: PartitionTransactions;
}

export interface FollowerProgress {
  /** The follower's next fetch offset. It has all records below it, durably if brokers use fsync. */
  readonly offset: number;
  readonly brokerEpoch: number;
  /**
   * The last time that the follower had caught up with the leader's log end, or with the log end at its previous fetch.
   */
  readonly caughtUpAt: number;
  readonly askedAt: number;
  readonly endWhenAsked: number;
}

export interface ProducerProgress {
  sequence: number;
  /** The offsets of the most recent sequence numbers, oldest first. */
  offsets: number[];
}

export interface LogBrokerState {
  /** The epoch of this incarnation, or 0 until the controller has registered it. */
  brokerEpoch: number;
  live: LiveBrokers;
  replicas: Record<string, Replica>;
  /**
   * Whether the disk is full. The broker then stops its heartbeats until there is space, so that other brokers take
   * over.
   */
  full: boolean;
  /** Whether an fsync has failed. The broker then stays inactive until it restarts. */
  broken: boolean;
}

export type BrokerContext = Context<LogBrokerState>;

export interface BrokerSettings {
  readonly controller: ControllerRef;
  readonly brokers: readonly NodeRef<LogBrokerProtocol>[];
  readonly voters: readonly NodeRef<LogBrokerProtocol>[];
  readonly partitions: readonly string[];
  readonly fsync: 'always' | 'background';
  readonly flushEvery: Micros;
  readonly replicaLagMax: Micros;
  readonly heartbeatEvery: Micros;
  readonly fetchWait: Micros;
  readonly requestTimeout: Micros;
  readonly maxRecords: number;
}

export const emptyReplica = (partition: string): Replica => ({
  partition,
  metadata: null,
  role: 'offline',
  log: [],
  synced: 0,
  highWatermark: 0,
  epochStart: 0,
  followers: byName(),
  proposed: null,
  producers: byName(),
});

/** The signals for new records and for a higher high watermark. Both also fire when the leader changes. */
export const appendedTo = (partition: string): string => `appended/${partition}`;
export const watermarkOf = (partition: string): string => `watermark/${partition}`;

/** Returns whether the broker still has this role in this epoch. */
export function hasRole(
  { replicas, broken }: LogBrokerState,
  partition: string,
  role: 'leader' | 'follower',
  epoch: number,
): boolean {
  const replica = replicas[partition];
  return !broken && replica?.role === role && replica.metadata?.leaderEpoch === epoch;
}

/** Returns the end of the part of the log that the replica may confirm. */
export const confirmedEnd = ({ log, synced }: Replica, { fsync }: BrokerSettings): number =>
  fsync === 'always' ? synced : log.length;

/** Records that the log is durable up to `end`, unless those records were replaced in the meantime. */
export function syncedUpTo(replica: Replica, end: number, epoch: number): void {
  if (end > replica.synced && end <= replica.log.length && epochAt(replica.log, end - 1) === epoch)
    replica.synced = end;
}
