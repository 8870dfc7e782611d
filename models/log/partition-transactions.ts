/**
 * Tracks the open and aborted transactions in a partition's log (KIP-98).
 *
 * A transaction's messages are interleaved with others, and its last record in the partition is a commit or abort
 * marker. Each transaction has its own epoch (KIP-890), so a message that arrives after the marker is rejected.
 * Otherwise it would reopen the transaction, which would then hang forever. This state derives from the log, so every
 * replica has it.
 */
import { byName, reject } from '../../sim/index.ts';
import type { LogMessage, LogRecord } from './log-record.ts';
import type { Replica } from './replica-state.ts';

/** Identifies a transaction by its transactional id and epoch. */
export interface TransactionName {
  readonly transactionalId: string;
  /** The producer epoch. It increases with every transaction and every new instance of the id. */
  readonly epoch: number;
}

/** The way in which a transaction ended. */
export type TransactionOutcome = 'commit' | 'abort';

export interface PartitionTransactions {
  /**
   * For each transactional id, the latest transaction that wrote here and the offset of its marker (null while it is
   * open).
   */
  latest: Record<string, { readonly epoch: number; readonly end: number | null }>;
  /** The transactions whose outcome consumers may not know yet, ordered by their first record. */
  unsettled: { readonly name: string; readonly first: number; end: number | null }[];
  /** The names of the aborted transactions. */
  aborted: Set<string>;
}

export const nameOf = ({ transactionalId, epoch }: TransactionName): string => `${transactionalId}/${epoch}`;

/** Updates the transaction state for an appended record. */
export function noteTransaction(replica: Replica, { offset, message: { transaction, marker } }: LogRecord): void {
  if (transaction === undefined) return;
  const known = (replica.transactions ??= { latest: byName(), unsettled: [], aborted: new Set() });
  const { transactionalId, epoch } = transaction;
  const name = nameOf(transaction);
  known.latest[transactionalId] = { epoch, end: marker === undefined ? null : offset };
  known.unsettled = known.unsettled.filter(({ end }) => end === null || end >= replica.highWatermark);
  const own = known.unsettled.find((other) => other.name === name);
  if (marker === 'abort') known.aborted.add(name);
  if (marker !== undefined && own !== undefined) own.end = offset;
  if (marker === undefined && own === undefined) known.unsettled.push({ name, first: offset, end: null });
}

/** Rebuilds the transaction state after the log was truncated or recovered. */
export function rereadTransactions(replica: Replica): void {
  delete replica.transactions;
  for (const record of replica.log) noteTransaction(replica, record);
}

/**
 * Returns the offset of a duplicate marker, or undefined if the message may be appended. Rejects a message whose
 * transaction has ended.
 */
export function knownEnd({ transactions }: Replica, { transaction, marker }: LogMessage): number | undefined {
  const latest = transaction === undefined ? undefined : transactions?.latest[transaction.transactionalId];
  if (transaction === undefined || latest === undefined || latest.epoch < transaction.epoch) return undefined;
  if (latest.epoch === transaction.epoch) {
    if (latest.end === null) return undefined;
    if (marker !== undefined) return latest.end;
  }
  throw reject('producer-fenced', `transaction ${nameOf(transaction)} is over`);
}

/** Returns the last stable offset. Every transaction below it has a marker that all in-sync replicas have. */
export function lastStableOffset({ highWatermark, transactions }: Replica): number {
  const open = transactions?.unsettled.find(({ end }) => end === null || end >= highWatermark);
  return Math.min(highWatermark, open?.first ?? highWatermark);
}

/** Returns whether a record belongs to an aborted transaction. */
export const isAborted = ({ transactions }: Replica, { message: { transaction } }: LogRecord): boolean =>
  transaction !== undefined && transactions?.aborted.has(nameOf(transaction)) === true;

/** Returns the messages of a log, without markers and without the messages of aborted or open transactions. */
export function committedMessages(log: readonly LogRecord[]): readonly LogMessage[] {
  const committed = new Set<string>();
  for (const { message } of log)
    if (message.marker === 'commit' && message.transaction !== undefined) committed.add(nameOf(message.transaction));
  return log.flatMap(({ message }) => {
    const counts = message.transaction === undefined || committed.has(nameOf(message.transaction));
    return counts && message.marker === undefined ? [message] : [];
  });
}
