/** What a partition knows of idempotent and transactional producers. It follows from the log, so it survives a failover. */
import { markerIn, type Batch } from '../protocol/batch.ts';
import type { ErrorName } from '../protocol/errors.ts';

/** Kafka detects duplicates of this many of a producer's latest batches. */
const REMEMBERED = 5;

export interface Transaction {
  readonly producerId: number;
  readonly first: number;
  /** The offset of its marker, or Infinity while it is open. */
  last: number;
}

interface Producer {
  epoch: number;
  recent: readonly Batch[];
  open: Transaction | undefined;
  /** The decisions of its markers. */
  readonly decisions: Set<string>;
}

const nextSequence = ({ sequence, count }: Batch): number => (sequence + count) % 2 ** 31;

export class Producers {
  /** In the order of their markers. */
  readonly aborted: Transaction[] = [];
  private readonly byId = new Map<number, Producer>();
  /** The transactions whose markers are not known to be committed, in the order of their first offsets. */
  private readonly unstable = new Set<Transaction>();

  constructor(batches: readonly Batch[]) {
    for (const batch of batches) this.add(batch);
  }

  get(producerId: number): Readonly<Producer> | undefined {
    return this.byId.get(producerId);
  }

  /** Returns the earlier copy of a duplicate, or else whether the batch may be appended. */
  check(batch: Batch): Batch | ErrorName {
    const producer = this.byId.get(batch.producerId);
    // As in Kafka, an unknown producer may start with any sequence number.
    if (producer === undefined) return 'NONE';
    if (batch.producerEpoch < producer.epoch) return 'INVALID_PRODUCER_EPOCH';
    const recent = batch.producerEpoch === producer.epoch ? producer.recent : [];
    const original = recent.find(({ sequence, count }) => sequence === batch.sequence && count === batch.count);
    if (original !== undefined) return original;
    const last = recent.at(-1);
    if (batch.sequence !== (last === undefined ? 0 : nextSequence(last))) return 'OUT_OF_ORDER_SEQUENCE_NUMBER';
    return producer.open !== undefined && !batch.isTransactional ? 'INVALID_TXN_STATE' : 'NONE';
  }

  add(batch: Batch): void {
    const { producerId, producerEpoch: epoch, offset } = batch;
    if (producerId < 0) return;
    const producer = this.byId.get(producerId) ?? { epoch, recent: [], open: undefined, decisions: new Set() };
    this.byId.set(producerId, producer);
    if (epoch > producer.epoch) Object.assign(producer, { epoch, recent: [] });
    if (!batch.isControl) {
      producer.recent = [...producer.recent, batch].slice(-REMEMBERED);
      if (batch.isTransactional) this.unstable.add((producer.open ??= { producerId, first: offset, last: Infinity }));
      return;
    }
    const { isCommit, decision } = markerIn(batch);
    producer.decisions.add(decision);
    if (producer.open === undefined) return;
    producer.open.last = offset;
    if (!isCommit) this.aborted.push(producer.open);
    producer.open = undefined;
  }

  /** Returns the last stable offset: the outcome of every transaction before it is committed. */
  lastStable(highWatermark: number): number {
    for (const transaction of this.unstable) {
      if (transaction.last >= highWatermark) return Math.min(transaction.first, highWatermark);
      this.unstable.delete(transaction);
    }
    return highWatermark;
  }
}
