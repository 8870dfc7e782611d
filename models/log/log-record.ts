/** The records of a partition and their leader epochs (KIP-101). A log is an array indexed by offset. */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { TransactionName, TransactionOutcome } from './partition-transactions.ts';

/** A message as a producer sends it. */
export interface LogMessage {
  /** A unique id that the producer assigns. */
  readonly id: string;
  readonly key: string;
  readonly body: unknown;
  /**
   * For an idempotent producer, its id and the message's sequence number in this partition, counting from 0. Otherwise
   * null.
   */
  readonly stamp: ProducerStamp | null;
  /** The transaction that the message belongs to. */
  readonly transaction?: TransactionName;
  /** For a control record, the outcome of the transaction. Consumers never process control records. */
  readonly marker?: TransactionOutcome;
}

export interface ProducerStamp {
  readonly producerId: string;
  readonly sequence: number;
}

/** A message with its offset and leader epoch, as stored in a partition. */
export interface LogRecord {
  readonly offset: number;
  /** The leader epoch in which the record was appended, counting from 1. */
  readonly epoch: number;
  /** The epoch of the previous record, or 0 for the first record. */
  readonly before: number;
  readonly message: LogMessage;
}

/** An epoch and the offset after its last record. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** Returns the epoch of the last record, or 0 for an empty log. */
export const lastEpoch = (log: readonly LogRecord[]): number => log.at(-1)?.epoch ?? 0;

/** Returns the epoch of the record at an offset, or 0 if there is no such record. */
export const epochAt = (log: readonly LogRecord[], offset: number): number => log[offset]?.epoch ?? 0;

/**
 * Returns the highest epoch in the log that is at most `epoch`, and its end offset. Both are 0 if there is none. Takes
 * O(log n) time.
 */
export function epochEnd(log: readonly LogRecord[], epoch: number): EpochEnd {
  const endOffset = partitionPoint(log, (record) => record.epoch <= epoch);
  return { epoch: log[endOffset - 1]?.epoch ?? 0, endOffset };
}
