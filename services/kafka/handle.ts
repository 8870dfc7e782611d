/** Reads the committed state of a cluster for checks. */
import { ConfigError, oneOf } from '../../sim/index.ts';
import { reportRead, StateUnavailable } from '../../sim/check/final-state.ts';
import type { Cluster } from './cluster/cluster.ts';
import {
  allowsUncleanElection,
  isInternal,
  keyOf,
  OFFSETS_TOPIC,
  partitionFor,
  TRANSACTIONS_TOPIC,
} from './cluster/metadata.ts';
import type { PartitionState, TopicState } from './cluster/metadata.ts';
import { GroupStore } from './coordinators/group-store.ts';
import { entriesOf } from './coordinators/journal.ts';
import type { TransactionEntry } from './coordinators/transaction-shard.ts';
import { markerIn, recordsOf, type Batch } from './protocol/batch.ts';

export interface KafkaRecord {
  readonly partition: number;
  readonly offset: number;
  /** In milliseconds since 1970. */
  readonly timestamp: number;
  readonly key: string | null;
  readonly value: string | null;
  /** Of several headers with the same name, this has the last. */
  readonly headers: Readonly<Record<string, string | null>>;
}

export interface KafkaOffset {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the next record to consume. */
  readonly offset: number;
}

/** Reads the state of `kafka()` in a check, such as `finalState`. */
export interface KafkaHandle {
  /** Returns the names of the topics, without Kafka's internal ones. */
  topics(): string[];
  /**
   * Returns the committed records of a topic, by partition and offset, without those of aborted and open transactions.
   * `encoding` applies to keys, values and headers, and is `'utf8'` by default.
   */
  records(topic: string, encoding?: 'utf8' | 'latin1' | 'hex' | 'base64'): KafkaRecord[];
  /** Returns the offsets that a group has committed. */
  offsets(group: string): KafkaOffset[];
  /** Returns the number of records that come after a group's committed offsets. A partition without one counts whole. */
  lag(group: string, topic: string): number;
}

/** Returns a broker's log of a partition: from its memory, or from its disk if it is not `isServing`. */
export type ReadReplica = (
  id: number,
  key: string,
) => { readonly batches: readonly Batch[]; readonly isServing: boolean };

class CommittedState {
  private readonly cluster: Cluster;
  private readonly replica: ReadReplica;

  constructor(cluster: Cluster, replica: ReadReplica) {
    this.cluster = cluster;
    this.replica = replica;
  }

  topic(name: string): TopicState | undefined {
    return this.cluster.metadata.topics.find((topic) => topic.name === name);
  }

  /** Returns the batches of the application's records that a `read_committed` consumer gets. */
  visible(topic: TopicState, index: number): Batch[] {
    const outcomes = new Map([...this.committing()].map((producerId) => [producerId, true]));
    const { start } = topic.partitions[index] as PartitionState;
    const isVisible = (batch: Batch): boolean => {
      if (batch.isControl) outcomes.set(batch.producerId, markerIn(batch).isCommit);
      return (
        !batch.isControl && batch.end > start && (!batch.isTransactional || outcomes.get(batch.producerId) === true)
      );
    };
    const isKept = ({ offset }: Batch): boolean => !this.cluster.undone.has(keyOf(topic, index), offset);
    return this.log(topic, index).toReversed().filter(isVisible).filter(isKept).reverse();
  }

  /** Whether a partition has lost all its committed batches. Its empty log is then an observation. */
  hasLost(topic: TopicState, index: number): boolean {
    return this.cluster.committed.has(keyOf(topic, index)) && this.log(topic, index).length === 0;
  }

  groups(group: string): GroupStore {
    const store = new GroupStore();
    const topic = this.topic(OFFSETS_TOPIC);
    for (const batch of topic === undefined ? [] : this.log(topic, partitionFor(group, topic))) store.apply(batch);
    for (const producerId of this.committing()) store.endTransaction(producerId, true);
    return store;
  }

  /** Returns the producers whose transactions are committed, but may still lack markers. */
  private committing(): number[] {
    const topic = this.topic(TRANSACTIONS_TOPIC);
    const entries = topic?.partitions.flatMap((_, index) =>
      this.log(topic, index).flatMap(entriesOf<TransactionEntry>),
    );
    const latest = new Map(entries?.map((entry) => [entry.producerId, entry]));
    return [...latest.values()].flatMap(({ state, isCommit, producerId }) =>
      state === 'Prepare' && isCommit ? producerId : [],
    );
  }

  /** Returns the committed part of the leader's log. Without a leader, it is the most recent one that can be elected. */
  private log(topic: TopicState, index: number): readonly Batch[] {
    const key = keyOf(topic, index);
    const { leader, replicas, isr } = topic.partitions[index] as PartitionState;
    const { settings } = this.cluster;
    const candidates = settings.eligibleLeaderReplicas || allowsUncleanElection(settings, topic) ? replicas : isr;
    const ends = this.cluster.committed.get(key);
    const logs = candidates.map((id) => {
      const { batches, isServing } = this.replica(id, key);
      const committed = batches.slice(0, batches.findLastIndex(({ epoch, end }) => end <= (ends?.get(epoch) ?? 0)) + 1);
      const { epoch = -1, end = 0 } = committed.at(-1) ?? {};
      return { committed, epoch, end, leads: Number(isServing && id === leader) };
    });
    return logs.sort((a, b) => b.leads - a.leads || b.epoch - a.epoch || b.end - a.end)[0]?.committed ?? [];
  }
}

function checkName(name: unknown, where: string): void {
  if (typeof name !== 'string') throw new ConfigError(where, name, 'a name');
}

export function handleOf(service: string, cluster: Cluster, replica: ReadReplica): KafkaHandle {
  const state = new CommittedState(cluster, replica);
  const read = (
    name: string,
    where: string,
  ): { topic: TopicState; index: number; start: number; batches: Batch[] }[] => {
    checkName(name, where);
    const topic = isInternal(name) ? undefined : state.topic(name);
    const all = topic?.partitions.map(({ start }, index) => ({
      topic,
      index,
      start,
      batches: state.visible(topic, index),
    }));
    const hasRecords = all?.some((one) => one.batches.length > 0 || state.hasLost(one.topic, one.index));
    reportRead(
      hasRecords ? undefined : `${service} has no ${topic ? 'committed records in the ' : ''}topic ${name}`,
      name,
    );
    return all ?? [];
  };
  return {
    topics() {
      const names = cluster.metadata.topics.flatMap(({ name }) => (isInternal(name) ? [] : name));
      reportRead(names.length > 0 ? undefined : `${service} has no topics`);
      return names;
    },
    records(name, encoding = 'utf8') {
      oneOf(encoding, ['utf8', 'latin1', 'hex', 'base64'], `${service}.records: encoding`);
      const text = (bytes: Buffer | null): string | null => bytes?.toString(encoding) ?? null;
      return read(name, `${service}.records: topic`).flatMap(({ index: partition, start, batches }) =>
        batches
          .flatMap((batch) => recordsOf(batch) ?? unreadable(name))
          .filter(({ offset }) => offset >= start)
          .map(({ offset, timestamp, key, value, headers }) => ({
            partition,
            offset,
            timestamp,
            key: text(key),
            value: text(value),
            headers: Object.fromEntries(headers.map(([header, bytes]) => [header, text(bytes)])),
          })),
      );
    },
    offsets(group) {
      checkName(group, `${service}.offsets: group`);
      const store = state.groups(group);
      const offsets = cluster.metadata.topics.flatMap(({ name: topic, id, partitions }) =>
        partitions.flatMap((_, partition) => {
          const offset = store.offsetOf(group, id, partition)?.offset ?? -1;
          return offset < 0 ? [] : { topic, partition, offset };
        }),
      );
      reportRead(offsets.length > 0 ? undefined : `the group ${group} has committed no offsets to ${service}`, group);
      return offsets;
    },
    lag(group, name) {
      checkName(group, `${service}.lag: group`);
      const store = state.groups(group);
      let lag = 0;
      for (const { topic, index, start, batches } of read(name, `${service}.lag: topic`)) {
        const from = Math.max(start, store.offsetOf(group, topic.id, index)?.offset ?? 0);
        for (const { offset, end } of batches) lag += Math.max(0, end - Math.max(offset, from));
      }
      return lag;
    },
  };
}

function unreadable(topic: string): never {
  throw new StateUnavailable(`the records of ${topic} have an unknown compression codec`);
}
