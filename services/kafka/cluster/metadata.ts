/** The cluster's metadata: what the controller decides and the brokers follow. */
import type { Address } from '../runtime/peers.ts';
import type { TopicConfig } from './topic-config.ts';

export const OFFSETS_TOPIC = '__consumer_offsets';
export const TRANSACTIONS_TOPIC = '__transaction_state';
export const NO_LEADER = -1;

export const isInternal = (name: string): boolean => name === OFFSETS_TOPIC || name === TRANSACTIONS_TOPIC;

/** The static configuration of a cluster. Times are in microseconds. */
export interface ClusterSettings {
  /** The brokers have the ids 1, 2 and so on. */
  readonly brokers: readonly (Address & { readonly peerPort: number })[];
  /** Absent if the only broker is also the controller. */
  readonly controller: Address | undefined;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly topicDefaults: TopicConfig;
  readonly autoCreateTopics: boolean;
  readonly eligibleLeaderReplicas: boolean;
  /** The probability that a new coordinator loads slowly. */
  readonly rareBehaviour: number;
  readonly brokerSessionTimeout: number;
  readonly replicaLagTime: number;
  readonly initialRebalanceDelay: number;
}

export interface BrokerState {
  readonly id: number;
  /** Increases with each start of the broker, like Kafka's broker epoch. It is 0 before the first registration. */
  incarnation: number;
  /** False while the broker is fenced. */
  isAlive: boolean;
}

export interface PartitionState {
  readonly replicas: readonly number[];
  leader: number;
  /** The latest leader, also while there is none. */
  lastLeader: number;
  /** The leader epoch. */
  epoch: number;
  /** The partition epoch, which increases with each change of the leader or the ISR. */
  version: number;
  /** The in-sync replicas. */
  isr: readonly number[];
  /** The replicas that have left the ISR, but have all committed records (KIP-966). */
  eligible: readonly number[];
  /** The log start offset. */
  start: number;
}

export interface TopicState {
  readonly name: string;
  /** A topic that is deleted and created again has another id. */
  readonly id: string;
  /** The settings that differ from the cluster's defaults. */
  config: TopicConfig;
  readonly partitions: PartitionState[];
}

export interface Metadata {
  version: number;
  topicsCreated: number;
  readonly brokers: readonly BrokerState[];
  topics: TopicState[];
}

/** Identifies a partition in messages and on disk. */
export const keyOf = (topic: TopicState, index: number): string => `${topic.name}-${index}.${topic.id.slice(-8)}`;

export const settingOf = ({ topicDefaults }: ClusterSettings, topic: TopicState, name: string): string =>
  (topic.config[name] ?? topicDefaults[name] ?? '').trim();

export const allowsUncleanElection = (settings: ClusterSettings, topic: TopicState): boolean =>
  settingOf(settings, topic, 'unclean.leader.election.enable').toLowerCase() === 'true';

/** As in Kafka, the replication factor limits `min.insync.replicas`. */
export const minIsrOf = (settings: ClusterSettings, topic: TopicState, { replicas }: PartitionState): number =>
  Math.min(Number(settingOf(settings, topic, 'min.insync.replicas')), replicas.length);

export const isAlive = ({ brokers }: Metadata, id: number): boolean => brokers[id - 1]?.isAlive === true;

/** Returns the partition of an internal topic that stores a group or a transactional id. The hash is Java's. */
export function partitionFor(key: string, { partitions }: TopicState): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
  return Math.abs(hash) % partitions.length;
}
