/**
 * The on-disk log of a replica.
 *
 * The file is append-only, even for records that replace others. Recovery reads the records in order. It places each
 * one at its offset if it chains onto the previous record's epoch, and skips it otherwise. Any subset of unsynced
 * writes that survives a crash therefore gives a valid log. Records that were truncated but not replaced can reappear
 * after a restart. They were never acknowledged, and are truncated again in the next epoch.
 */
import type { DiskView } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';
import { epochAt, type LogRecord } from './log-record.ts';
import { noteTransaction, rereadTransactions } from './partition-transactions.ts';
import type { BrokerContext, Replica } from './replica-state.ts';

const fileOf = (partition: string): string => `log-${partition}`;

/**
 * Appends a record at the end of the log.
 * @throws CallError if the disk is full.
 */
export function writeRecord(replica: Replica, record: LogRecord, ctx: BrokerContext): void {
  ctx.disk.append(fileOf(replica.partition), record);
  replica.log.push(record);
  noteTransaction(replica, record);
}

/** Truncates the log at offset `end`. */
export function truncate(replica: Replica, end: number, ctx: BrokerContext): void {
  if (end >= replica.log.length) return;
  ctx.note(`${replica.partition}: truncates its log from ${replica.log.length} to ${end}`);
  if (ctx.narrator)
    for (const { message } of replica.log.slice(end))
      ctx.narrator.say(`discards ${sentKeyOf(message.id)}, which the new leader does not have`);
  replica.log.length = end;
  replica.synced = Math.min(replica.synced, end);
  replica.highWatermark = Math.min(replica.highWatermark, end);
  rereadTransactions(replica);
}

/** Recovers a partition's log from disk. */
export function readLog(partition: string, disk: DiskView, ctx: BrokerContext): LogRecord[] {
  const file = fileOf(partition);
  const records = recoverLog<LogRecord>(file, disk, ctx);
  const log: LogRecord[] = [];
  for (const record of records) {
    const { offset, before } = record;
    if (offset > log.length || epochAt(log, offset - 1) !== before) continue;
    log.length = offset;
    log.push(record);
  }
  return log;
}
