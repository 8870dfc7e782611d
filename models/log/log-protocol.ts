/** The protocol that brokers offer to producers, consumers and each other. */
import type { MetadataListener, PartitionMetadata } from './cluster-metadata.ts';
import type { EpochEnd, LogMessage, LogRecord } from './log-record.ts';

/**
 * The acknowledgement level of a produce request. With `none` (`acks=0`) the producer does not wait. With `leader`
 * (`acks=1`) it waits for the leader. With `all` it waits for every in-sync replica, and there must be at least
 * `min.insync.replicas` of them.
 */
export type Acks = 'none' | 'leader' | 'all';

export interface ProduceRequest {
  readonly partition: string;
  readonly message: LogMessage;
  readonly acks: Acks;
}

export interface FetchRequest {
  readonly partition: string;
  readonly offset: number;
  /** The maximum time to wait for a record, in µs. */
  readonly wait: number;
  /**
   * The highest leader epoch that the reader knows (KIP-320). A broker in a different epoch rejects the fetch: either
   * the broker is behind, or the reader must validate its position first.
   * @defaultValue Any epoch.
   */
  readonly leaderEpoch?: number;
  /**
   * With `committed`, returns only records below the last stable offset, and lists the aborted ones in `aborted`.
   * @defaultValue All records below the high watermark.
   */
  readonly isolation?: 'committed';
}

export interface ReplicaFetch {
  readonly partition: string;
  readonly leaderEpoch: number;
  /** The follower's log end offset. The follower has all records below it. */
  readonly offset: number;
  readonly broker: string;
  readonly brokerEpoch: number;
}

export interface Fetched {
  readonly records: readonly LogRecord[];
  readonly highWatermark: number;
  /** The offsets of the returned records that belong to aborted transactions. Only present with `isolation`. */
  readonly aborted?: readonly number[];
}

/** The messages of a broker. A broker rejects requests with `not-leader` for a partition that it does not lead. */
export interface LogBrokerProtocol extends MetadataListener {
  /**
   * Appends a message and returns its offset. Rejects with `not-enough-replicas`, `out-of-order-sequence`, or
   * `producer-fenced` if the message's transaction has ended. After the append, it can still reject with
   * `request-timed-out` or `not-leader`, and the outcome is then unknown.
   */
  produce(request: ProduceRequest): { readonly offset: number };
  /**
   * Returns records below the high watermark, which a follower serves as far as it knows them. Rejects with
   * `offset-out-of-range` beyond the end of the log, with the end offset in `detail`. Rejects with
   * `unknown-leader-epoch` if the reader's epoch is newer than the broker's, and with `fenced-leader-epoch` if it is
   * older.
   */
  fetch(request: FetchRequest): Fetched;
  /** Serves a follower's fetch. Rejects with `fenced-leader-epoch` unless both brokers are in the same epoch. */
  fetchReplica(request: ReplicaFetch): Fetched;
  /** Returns the highest epoch in the leader's log that is at most `epoch`, and its end offset (KIP-101). */
  offsetForLeaderEpoch(request: {
    readonly partition: string;
    readonly leaderEpoch: number;
    readonly epoch: number;
  }): EpochEnd;
  /** Returns this broker's metadata for the partitions. */
  metadata(): readonly PartitionMetadata[];
  /** Shows that a voter of the controller quorum is reachable. */
  ping(): void;
}
