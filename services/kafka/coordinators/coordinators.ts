/** The coordinators of one broker. It coordinates the groups and transactions whose internal partitions it leads. */
import { sampleRare } from '../../base/rare.ts';
import { PEER_TIMEOUT, type Broker } from '../broker/broker.ts';
import type { Partition } from '../broker/partition.ts';
import { isInternal, NO_LEADER, OFFSETS_TOPIC, partitionFor, TRANSACTIONS_TOPIC } from '../cluster/metadata.ts';
import { buildMarker, type Marker } from '../protocol/batch.ts';
import type { ErrorName, Outcome } from '../protocol/errors.ts';
import { localPeer, type Peer } from '../runtime/peers.ts';
import { SECOND } from '../runtime/scheduler.ts';
import { GroupShard } from './group-shard.ts';
import { Journal } from './journal.ts';
import { TransactionShard, type TopicPartition, type TransactionalProducer } from './transaction-shard.ts';

const MAX_LOAD_TIME = 2 * SECOND;

export interface TransactionMethods {
  marker(request: TopicPartition & Marker): Promise<Outcome>;
  verify(request: TopicPartition & TransactionalProducer): Promise<Outcome>;
}

export class Coordinators {
  /** By the index of the internal partition. */
  readonly groups = new Map<number, GroupShard>();
  readonly methods: TransactionMethods = {
    marker: async (request) => ({ error: await this.appendMarker(request) }),
    verify: async (request) => {
      const shard = this.transactionShard(request.transactionalId);
      return { error: typeof shard === 'string' ? shard : shard.verify(request, request) };
    },
  };
  private readonly transactions = new Map<number, TransactionShard>();
  /** The partitions that are still loading, with their leader epochs. */
  private readonly loading = new Map<Partition, number>();
  private readonly broker: Broker;
  private readonly peers: readonly Peer<TransactionMethods>[];

  constructor(broker: Broker) {
    this.broker = broker;
    this.peers = broker.cluster.settings.brokers.map((_, i) =>
      i + 1 === broker.id ? localPeer(this.methods) : broker.peerAt<TransactionMethods>(i + 1),
    );
    broker.onMetadata = () => this.load();
  }

  groupShard(group: string): GroupShard | ErrorName {
    return this.groups.get(this.indexOf(OFFSETS_TOPIC, group)) ?? this.errorFor(OFFSETS_TOPIC, group);
  }

  transactionShard(transactionalId: string): TransactionShard | ErrorName {
    return (
      this.transactions.get(this.indexOf(TRANSACTIONS_TOPIC, transactionalId)) ??
      this.errorFor(TRANSACTIONS_TOPIC, transactionalId)
    );
  }

  /** Whether a partition of one internal topic, or of any, is still loading. */
  isLoading(name?: string): boolean {
    return [...this.loading.keys()].some(({ topic }) => name === undefined || topic.name === name);
  }

  /** Returns the partition of an internal topic for a key, or -1 if the topic does not exist yet. */
  indexOf(name: string, key: string): number {
    const topic = this.broker.topics.get(name);
    return topic === undefined ? -1 : partitionFor(key, topic);
  }

  leaderOf(topic: string, index: number): number {
    return this.broker.topics.get(topic)?.partitions[index]?.leader ?? NO_LEADER;
  }

  /** Checks that a producer may write to a partition in its transaction. The first write needs the coordinator's consent. */
  async admit(partition: Partition, producer: TransactionalProducer): Promise<ErrorName> {
    const { transactionalId, producerId, producerEpoch } = producer;
    const { log, topic, index, leaderEpoch } = partition;
    const known = log.producers.get(producerId);
    if (known !== undefined && producerEpoch < known.epoch) return 'INVALID_PRODUCER_EPOCH';
    if (known?.open !== undefined && producerEpoch === known.epoch) return 'NONE';
    const markers = known?.decisions.size ?? 0;
    const coordinator = this.leaderOf(TRANSACTIONS_TOPIC, this.indexOf(TRANSACTIONS_TOPIC, transactionalId));
    const request = { transactionalId, producerId, producerEpoch, topic: topic.name, index };
    const response = await this.peers[coordinator - 1]?.call('verify', request, PEER_TIMEOUT);
    if (partition.leaderEpoch !== leaderEpoch) return 'NOT_LEADER_OR_FOLLOWER';
    if (response === undefined || ['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS'].includes(response.error))
      return 'COORDINATOR_NOT_AVAILABLE';
    return (log.producers.get(producerId)?.decisions.size ?? 0) === markers ? response.error : 'INVALID_TXN_STATE';
  }

  private load(): void {
    const { cluster, scheduler, partitions } = this.broker;
    for (const [index, shard] of this.groups) if (!shard.journal.isActive && this.groups.delete(index)) shard.unload();
    for (const [index, shard] of this.transactions) if (!shard.journal.isActive) this.transactions.delete(index);
    for (const [partition, epoch] of this.loading) if (partition.leaderEpoch !== epoch) this.loading.delete(partition);
    for (const partition of partitions.values()) {
      const { topic, index, leaderEpoch } = partition;
      if (leaderEpoch === undefined || !isInternal(topic.name) || this.loading.has(partition)) continue;
      if ((topic.name === OFFSETS_TOPIC ? this.groups : this.transactions).has(index)) continue;
      if (sampleRare(scheduler.host, cluster.settings.rareBehaviour)) {
        this.loading.set(partition, leaderEpoch);
        scheduler.after(
          scheduler.host.random() * MAX_LOAD_TIME,
          () => partition.leaderEpoch === leaderEpoch && this.open(partition),
        );
      } else this.open(partition);
    }
  }

  private open(partition: Partition): void {
    const { cluster, scheduler } = this.broker;
    const { topic, index } = partition;
    const services = {
      newProducerId: () => this.broker.newProducerId(),
      writeMarker: (target: TopicPartition, marker: Marker) => this.sendMarker(target, marker),
    };
    this.loading.delete(partition);
    if (topic.name === OFFSETS_TOPIC)
      this.groups.set(index, new GroupShard(new Journal(partition, scheduler), cluster.settings.initialRebalanceDelay));
    else this.transactions.set(index, new TransactionShard(new Journal(partition, scheduler), services));
  }

  /** Returns the reason why this broker has no shard for a key. */
  private errorFor(name: string, key: string): ErrorName {
    const partition = this.broker.leaderOf(name, this.indexOf(name, key));
    return typeof partition === 'string' ? 'NOT_COORDINATOR' : 'COORDINATOR_LOAD_IN_PROGRESS';
  }

  private async sendMarker({ topic, index }: TopicPartition, marker: Marker): Promise<boolean> {
    if (this.broker.topics.get(topic)?.partitions[index] === undefined) return true;
    const peer = this.peers[this.leaderOf(topic, index) - 1];
    return (await peer?.call('marker', { topic, index, ...marker }, 2 * PEER_TIMEOUT))?.error === 'NONE';
  }

  private async appendMarker(marker: TopicPartition & Marker): Promise<ErrorName> {
    const partition = this.broker.leaderOf(marker.topic, marker.index);
    if (typeof partition === 'string') return partition;
    if (partition.isUnderMinIsr) return 'NOT_ENOUGH_REPLICAS';
    const known = partition.log.producers.get(marker.producerId);
    if (known === undefined || (marker.producerEpoch >= known.epoch && !known.decisions.has(marker.decision)))
      partition.append(buildMarker(marker, this.broker.scheduler.wallMs));
    return partition.replicate(partition.log.end, PEER_TIMEOUT);
  }
}
