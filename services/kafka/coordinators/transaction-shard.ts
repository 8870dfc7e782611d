/**
 * The transactions of one partition of `__transaction_state`, while this broker leads it (KIP-98). The coordinator
 * commits its decision to that log, and then writes a marker to each partition. A successor finishes what it has begun.
 */
import type { Request, Response } from '../protocol/apis.ts';
import type { Marker, ProducerIdentity } from '../protocol/batch.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { MILLISECOND, SECOND, type Cancel } from '../runtime/scheduler.ts';
import { entriesOf, type Journal } from './journal.ts';

/** Kafka's `transaction.max.timeout.ms`. */
const MAX_TIMEOUT_MS = 900_000;
const MAX_EPOCH = 2 ** 15 - 2;
const BACKOFF = SECOND / 4;
/** Kafka's `transaction.abort.timed.out.transaction.cleanup.interval.ms`. */
const SWEEP_INTERVAL = 10 * SECOND;

export interface TopicPartition {
  readonly topic: string;
  readonly index: number;
}

export interface TransactionalProducer extends ProducerIdentity {
  readonly transactionalId: string;
}

export interface TransactionEntry extends TransactionalProducer {
  /** The epoch of a producer that has asked for a new one, so that it can repeat the request (KIP-360). */
  readonly renewedEpoch: number;
  readonly timeoutMs: number;
  readonly state: 'Empty' | 'Ongoing' | 'Prepare' | 'Complete';
  readonly isCommit: boolean;
  readonly decision: string;
  readonly partitions: readonly TopicPartition[];
  readonly startedAtMs: number;
}

/** What a transaction coordinator needs of its broker. */
export interface TransactionServices {
  /** Returns undefined while the broker waits for a block of ids. */
  newProducerId(): number | undefined;
  /** Returns whether the marker is committed. */
  writeMarker(partition: TopicPartition, marker: Marker): Promise<boolean>;
}

const contains = ({ partitions }: TransactionEntry, { topic, index }: TopicPartition): boolean =>
  partitions.some((one) => one.topic === topic && one.index === index);

export class TransactionShard {
  readonly journal: Journal<TransactionEntry>;
  private readonly services: TransactionServices;
  private readonly entries = new Map<string, TransactionEntry>();
  private readonly timeouts = new Map<string, Cancel>();

  constructor(journal: Journal<TransactionEntry>, services: TransactionServices) {
    this.journal = journal;
    this.services = services;
    for (const entry of journal.unread().flatMap(entriesOf<TransactionEntry>))
      this.entries.set(entry.transactionalId, entry);
    for (const entry of this.entries.values()) this.advance(entry);
  }

  /**
   * Fences earlier producers with the same transactional id, and aborts their open transaction. As in Kafka, the epoch is
   * only checked once no transaction is open. So a zombie aborts its successor's transaction, and a producer that asks for
   * a new epoch during its own transaction is fenced by that abort.
   */
  async init(transactionalId: string, request: Request<'InitProducerId'>): Promise<Response<'InitProducerId'>> {
    const { timeoutMs, producerEpoch: renewedEpoch } = request;
    if (timeoutMs <= 0 || timeoutMs > MAX_TIMEOUT_MS) return { error: 'INVALID_TRANSACTION_TIMEOUT' };
    const known = this.entries.get(transactionalId);
    if (known?.state === 'Prepare') return { error: 'CONCURRENT_TRANSACTIONS' };
    if (known !== undefined && request.producerId >= 0) {
      const isStale = ![known.producerEpoch, known.renewedEpoch].includes(renewedEpoch);
      if (request.producerId !== known.producerId || (isStale && known.state !== 'Ongoing'))
        return { error: 'PRODUCER_FENCED' };
    }
    if (known?.state === 'Ongoing') {
      const error = await this.commit(this.fence(known));
      return { error: error === 'NONE' ? 'CONCURRENT_TRANSACTIONS' : error };
    }
    const producer =
      known === undefined || known.producerEpoch >= MAX_EPOCH
        ? { producerId: this.services.newProducerId() ?? -1, producerEpoch: 0 }
        : { producerId: known.producerId, producerEpoch: known.producerEpoch + 1 };
    if (producer.producerId < 0) return { error: 'COORDINATOR_LOAD_IN_PROGRESS' };
    const idle = { state: 'Empty', isCommit: false, decision: '', partitions: [], startedAtMs: 0 } as const;
    const error = await this.commit(this.put({ transactionalId, ...producer, renewedEpoch, timeoutMs, ...idle }));
    return error === 'NONE' ? producer : { error };
  }

  async add(producer: TransactionalProducer, partitions: readonly TopicPartition[]): Promise<ErrorName> {
    const known = this.find(producer);
    if (typeof known === 'string') return known;
    if (known.state === 'Prepare') return 'CONCURRENT_TRANSACTIONS';
    const startedAtMs = known.state === 'Ongoing' ? known.startedAtMs : this.journal.scheduler.wallMs;
    const all = [...known.partitions, ...partitions.filter((one) => !contains(known, one))];
    return this.commit(this.put({ ...known, state: 'Ongoing', renewedEpoch: -1, partitions: all, startedAtMs }));
  }

  async end(producer: TransactionalProducer, isCommit: boolean): Promise<ErrorName> {
    const known = this.find(producer);
    if (typeof known === 'string') return known;
    if (known.state === 'Ongoing') return this.commit(this.decide({ ...known, isCommit }));
    if (known.state === 'Empty' || known.isCommit !== isCommit) return 'INVALID_TXN_STATE';
    return known.state === 'Prepare' ? 'CONCURRENT_TRANSACTIONS' : 'NONE';
  }

  /** Returns whether a partition is in the producer's open transaction. A late write would never get a marker (KIP-890). */
  verify(producer: TransactionalProducer, partition: TopicPartition): ErrorName {
    const known = this.find(producer);
    if (typeof known === 'string') return known === 'PRODUCER_FENCED' ? 'INVALID_PRODUCER_EPOCH' : known;
    return known.state === 'Ongoing' && contains(known, partition) ? 'NONE' : 'INVALID_TXN_STATE';
  }

  private find({ transactionalId, producerId, producerEpoch }: TransactionalProducer): TransactionEntry | ErrorName {
    const known = this.entries.get(transactionalId);
    if (known?.producerId !== producerId) return 'INVALID_PRODUCER_ID_MAPPING';
    return known.producerEpoch === producerEpoch ? known : 'PRODUCER_FENCED';
  }

  private async commit(appended: ErrorName): Promise<ErrorName> {
    return appended === 'NONE' ? this.journal.commit() : appended;
  }

  private put(entry: TransactionEntry): ErrorName {
    const error = this.journal.append([entry]);
    if (error !== 'NONE') return error;
    this.entries.set(entry.transactionalId, entry);
    this.advance(entry);
    return error;
  }

  private decide(entry: TransactionEntry): ErrorName {
    const { leaderEpoch, log } = this.journal.partition;
    return this.put({ ...entry, state: 'Prepare', decision: `${leaderEpoch}.${log.end}` });
  }

  private fence(entry: TransactionEntry): ErrorName {
    return this.decide({ ...entry, isCommit: false, producerEpoch: entry.producerEpoch + 1, renewedEpoch: -1 });
  }

  /** Starts what a state requires: the timeout of an open transaction, or the markers of a decided one. */
  private advance(entry: TransactionEntry): void {
    const { journal } = this;
    const { transactionalId, state, timeoutMs, startedAtMs } = entry;
    this.timeouts.get(transactionalId)?.();
    if (state === 'Prepare') void this.complete(entry);
    if (state !== 'Ongoing') return;
    const expireAfter = (delay: number): void => {
      const cancel = journal.after(delay, () => {
        if (this.fence(entry) !== 'NONE') return expireAfter(SECOND);
        journal.scheduler.host.log(`the transaction of ${transactionalId} has timed out`);
      });
      this.timeouts.set(transactionalId, cancel);
    };
    const left = Math.min(timeoutMs, startedAtMs + timeoutMs - journal.scheduler.wallMs) * MILLISECOND;
    expireAfter(this.untilSweepAfter(Math.max(0, left)));
  }

  /** A broker looks for expired transactions periodically from its start. Until then, their producers can still commit. */
  private untilSweepAfter(delay: number): number {
    const { host, startedAt } = this.journal.scheduler;
    return delay + SWEEP_INTERVAL - ((host.monotonic() - startedAt + delay) % SWEEP_INTERVAL);
  }

  private async complete(entry: TransactionEntry): Promise<void> {
    const { journal } = this;
    const { producerId, producerEpoch, isCommit, decision } = entry;
    const retry = async (attempt: () => Promise<boolean> | boolean): Promise<void> => {
      while (journal.isActive && !(await attempt())) await journal.scheduler.sleep(BACKOFF);
    };
    const marker = { producerId, producerEpoch, isCommit, decision };
    await retry(async () => (await journal.commit()) === 'NONE');
    await Promise.all(entry.partitions.map((one) => retry(() => this.services.writeMarker(one, marker))));
    await retry(() => this.put({ ...entry, state: 'Complete', partitions: [] }) === 'NONE');
  }
}
