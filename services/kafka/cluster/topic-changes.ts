/** The changes to topics that the controller validates and applies. */
import { SUCCESS, type ErrorName, type Outcome } from '../protocol/errors.ts';
import { isAlive, NO_LEADER, type ClusterSettings, type Metadata } from './metadata.ts';
import type { PartitionState, TopicState } from './metadata.ts';
import { configProblem, isValidTopicName, type TopicConfig } from './topic-config.ts';

/** Kafka's limit for one request. */
export const MAX_PARTITIONS = 10_000;

type Assignments = readonly (readonly number[])[];
type Settings = readonly { readonly name: string; readonly value: string | null }[];

export interface NewTopic {
  readonly name: string;
  /** -1 stands for the cluster's default. */
  readonly count: number;
  readonly replicationFactor: number;
  readonly configs: Settings;
  readonly assignments?: Assignments | undefined;
}

export type TopicChange = { readonly name: string; readonly validateOnly?: boolean } & (
  | ({ readonly kind: 'create' } & NewTopic)
  | { readonly kind: 'delete' }
  | { readonly kind: 'grow'; readonly count: number; readonly assignments: Assignments | undefined }
  | { readonly kind: 'configure'; readonly configs: Settings }
  | { readonly kind: 'trim'; readonly index: number; readonly offset: number }
);

const failure = (error: ErrorName, message: string): Outcome => ({ error, message });

export function changeTopic(metadata: Metadata, settings: ClusterSettings, change: TopicChange): Outcome {
  const topic = metadata.topics.find(({ name }) => name === change.name);
  const problem =
    'configs' in change && change.configs.map(({ name, value }) => configProblem(name, value)).find(Boolean);
  if (change.kind === 'create' && topic !== undefined)
    return failure('TOPIC_ALREADY_EXISTS', `Topic '${change.name}' already exists.`);
  if (problem) return failure('INVALID_CONFIG', problem);
  if (change.kind === 'create') return create(metadata, settings, change);
  if (topic === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.');
  if (change.kind === 'grow') return grow(metadata, topic, change);
  if (change.validateOnly) return SUCCESS;
  if (change.kind === 'delete') metadata.topics = metadata.topics.filter((other) => other !== topic);
  else if (change.kind === 'configure') topic.config = configFrom(change.configs);
  else {
    const partition = topic.partitions[change.index];
    if (partition !== undefined) partition.start = Math.max(partition.start, change.offset);
  }
  return SUCCESS;
}

const configFrom = (configs: Settings): TopicConfig =>
  Object.fromEntries(configs.map(({ name, value }) => [name, value ?? '']));

function create(metadata: Metadata, settings: ClusterSettings, change: TopicChange & { kind: 'create' }): Outcome {
  const { name, assignments } = change;
  if (!isValidTopicName(name)) return failure('INVALID_TOPIC_EXCEPTION', `Topic name is invalid: '${name}'`);
  const twin = metadata.topics.find((other) => other.name.replaceAll('.', '_') === name.replaceAll('.', '_'));
  if (twin !== undefined)
    return failure('INVALID_TOPIC_EXCEPTION', `Topic '${name}' collides with existing topic: ${twin.name}`);
  if (assignments !== undefined && (change.count !== -1 || change.replicationFactor !== -1))
    return failure('INVALID_REQUEST', 'With a manual assignment, the partitions and replication factor must be -1.');
  const count = assignments?.length ?? (change.count === -1 ? settings.partitions : change.count);
  const factor = change.replicationFactor === -1 ? settings.replicationFactor : change.replicationFactor;
  if (count < 1) return failure('INVALID_PARTITIONS', 'Number of partitions was set to an invalid non-positive value.');
  const { length } = metadata.brokers;
  if (factor < 1 || factor > length)
    return failure(
      'INVALID_REPLICATION_FACTOR',
      `The target replication factor of ${factor} cannot be reached because only ${length} broker(s) are registered.`,
    );
  const added = newPartitions(metadata, count, assignments?.[0]?.length ?? factor, assignments);
  if ('error' in added) return added;
  if (change.validateOnly) return SUCCESS;
  const id = `7${(++metadata.topicsCreated).toString(16).padStart(31, '0')}`;
  metadata.topics.push({ name, id, config: configFrom(change.configs), partitions: added });
  return SUCCESS;
}

function grow(metadata: Metadata, { partitions }: TopicState, change: TopicChange & { kind: 'grow' }): Outcome {
  const { length } = partitions;
  if (change.count === length) return failure('INVALID_PARTITIONS', `Topic already has ${length} partition(s).`);
  if (change.count < length)
    return failure(
      'INVALID_PARTITIONS',
      `The topic has ${length} partition(s); ${change.count} would not be an increase.`,
    );
  const factor = (partitions[0] as PartitionState).replicas.length;
  const added = newPartitions(metadata, change.count - length, factor, change.assignments);
  if ('error' in added) return added;
  if (!change.validateOnly) partitions.push(...added);
  return SUCCESS;
}

/** Without assignments, the replicas continue the round robin of the existing partitions, and prefer live brokers. */
function newPartitions(
  metadata: Metadata,
  count: number,
  factor: number,
  assignments: Assignments | undefined,
): PartitionState[] | Outcome {
  if (count > MAX_PARTITIONS) return failure('POLICY_VIOLATION', 'Excessively large number of partitions per request.');
  const { length } = metadata.brokers;
  const isValid = (replicas: readonly number[]): boolean =>
    factor > 0 &&
    replicas.length === factor &&
    new Set(replicas.filter((id) => id >= 1 && id <= length)).size === factor;
  if (assignments !== undefined && (assignments.length !== count || !assignments.every(isValid)))
    return failure('INVALID_REPLICA_ASSIGNMENT', `Expected ${count} assignment(s) of ${factor} distinct broker(s).`);
  const existing = metadata.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
  const rotation = (first: number): number[] =>
    Array.from({ length }, (_, i) => ((first + i) % length) + 1)
      .sort((a, b) => Number(isAlive(metadata, b)) - Number(isAlive(metadata, a)))
      .slice(0, factor);
  return Array.from({ length: count }, (_, i) => {
    const replicas = assignments?.[i] ?? rotation(existing + i);
    const isr = replicas.filter((id) => isAlive(metadata, id));
    const [leader = NO_LEADER] = isr;
    const eligible = isr.length === 0 ? replicas : [];
    const lastLeader = isr[0] ?? (replicas[0] as number);
    return { replicas, leader, lastLeader, epoch: 0, version: 0, isr, eligible, start: 0 };
  });
}
