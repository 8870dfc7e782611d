/** The coordinators of one broker. It coordinates the groups and transactions whose internal partitions it leads. */
import { PEER_TIMEOUT, type Broker } from '../broker/broker.ts';
import type { Partition } from '../broker/partition.ts';
import { NO_LEADER, OFFSETS_TOPIC, partitionFor, TRANSACTIONS_TOPIC } from '../cluster/metadata.ts';
import { buildMarker, type Marker } from '../protocol/batch.ts';
import type { ErrorName, Outcome } from '../protocol/errors.ts';
import { localPeer, type Peer } from '../runtime/peers.ts';
import { GroupShard } from './group-shard.ts';
import { Journal } from './journal.ts';
import { TransactionShard, type TopicPartition, type TransactionalProducer } from './transaction-shard.ts';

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
    return this.groups.get(this.indexOf(OFFSETS_TOPIC, group)) ?? 'NOT_COORDINATOR';
  }

  transactionShard(transactionalId: string): TransactionShard | ErrorName {
    return this.transactions.get(this.indexOf(TRANSACTIONS_TOPIC, transactionalId)) ?? 'NOT_COORDINATOR';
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
    if (response === undefined || response.error === 'NOT_COORDINATOR') return 'COORDINATOR_NOT_AVAILABLE';
    return (log.producers.get(producerId)?.decisions.size ?? 0) === markers ? response.error : 'INVALID_TXN_STATE';
  }

  private load(): void {
    const { cluster, scheduler, partitions } = this.broker;
    for (const [index, shard] of this.groups) if (!shard.journal.isActive && this.groups.delete(index)) shard.unload();
    for (const [index, shard] of this.transactions) if (!shard.journal.isActive) this.transactions.delete(index);
    const services = {
      newProducerId: () => cluster.nextProducerId++,
      writeMarker: (partition: TopicPartition, marker: Marker) => this.sendMarker(partition, marker),
    };
    for (const partition of partitions.values()) {
      const { topic, index, leaderEpoch } = partition;
      if (leaderEpoch === undefined) continue;
      if (topic.name === OFFSETS_TOPIC && !this.groups.has(index))
        this.groups.set(
          index,
          new GroupShard(new Journal(partition, scheduler), cluster.settings.initialRebalanceDelay),
        );
      if (topic.name === TRANSACTIONS_TOPIC && !this.transactions.has(index))
        this.transactions.set(index, new TransactionShard(new Journal(partition, scheduler), services));
    }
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
