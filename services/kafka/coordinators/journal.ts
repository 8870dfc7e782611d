/** A coordinator's partition of an internal topic, during one leader epoch. Its records are JSON, not Kafka's format. */
import type { Partition } from '../broker/partition.ts';
import { buildBatch, recordsOf, type Batch, type ProducerIdentity } from '../protocol/batch.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { SECOND, type Cancel, type Scheduler } from '../runtime/scheduler.ts';

/** Kafka's `offsets.commit.timeout.ms`. */
const COMMIT_TIMEOUT = 5 * SECOND;

export const entriesOf = <T>(batch: Batch): T[] =>
  batch.isControl ? [] : (recordsOf(batch) ?? []).map(({ value }) => JSON.parse(String(value)) as T);

/**
 * A coordinator's state follows the whole log, including its uncommitted end. Therefore a response that depends on the
 * state waits for `commit`.
 */
export class Journal<T> {
  readonly partition: Partition;
  readonly scheduler: Scheduler;
  private readonly epoch: number | undefined;
  private read = 0;

  constructor(partition: Partition, scheduler: Scheduler) {
    this.partition = partition;
    this.scheduler = scheduler;
    this.epoch = partition.leaderEpoch;
  }

  get isActive(): boolean {
    return this.partition.leaderEpoch === this.epoch;
  }

  /** Returns the batches that have been appended since the last call. */
  unread(): readonly Batch[] {
    const batches = this.partition.log.batches.slice(this.read);
    this.read += batches.length;
    return batches;
  }

  /** Appends entries atomically. With a `producer`, they are part of its transaction. */
  append(entries: readonly T[], producer?: ProducerIdentity): ErrorName {
    if (!this.isActive) return 'NOT_COORDINATOR';
    if (this.partition.isUnderMinIsr) return 'COORDINATOR_NOT_AVAILABLE';
    const records = entries.map((entry) => ({ key: null, value: Buffer.from(JSON.stringify(entry)), headers: [] }));
    const options = { producer, isTransactional: producer !== undefined };
    if (records.length > 0) this.partition.append(buildBatch(records, this.scheduler.wallMs, options));
    return 'NONE';
  }

  /** Waits until everything that has been appended is committed. */
  async commit(): Promise<ErrorName> {
    const { log } = this.partition;
    const { end } = log;
    const isDone = await this.scheduler.until(() => !this.isActive || log.highWatermark >= end, COMMIT_TIMEOUT);
    if (!this.isActive) return 'NOT_COORDINATOR';
    return isDone ? 'NONE' : 'COORDINATOR_NOT_AVAILABLE';
  }

  async write(entries: readonly T[], producer?: ProducerIdentity): Promise<ErrorName> {
    const error = this.append(entries, producer);
    return error === 'NONE' ? this.commit() : error;
  }

  /** Sets a timer that ends with the leader epoch. */
  after(delay: number, act: () => void): Cancel {
    this.scheduler.host.noteExpiry?.(delay);
    return this.scheduler.after(delay, () => this.isActive && act());
  }
}
