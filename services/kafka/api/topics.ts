/** Describes the cluster, and forwards changes of topics to the controller. */
import type { Broker } from '../broker/broker.ts';
import { isAlive, isInternal, NO_LEADER, settingOf, TRANSACTIONS_TOPIC, type TopicState } from '../cluster/metadata.ts';
import type { TopicChange } from '../cluster/topic-changes.ts';
import { isValidTopicName } from '../cluster/topic-config.ts';
import type { Response } from '../protocol/apis.ts';
import type { ErrorName, Outcome } from '../protocol/errors.ts';
import { MILLISECOND } from '../runtime/scheduler.ts';
import { awaitPartitions, type Call, type Handlers } from './call.ts';

const CLUSTER_ID = 'b3JyZXJ5LWthZmthLTAwMQ';
/** Kafka's default for internal topics. They have one partition per broker instead of 50. */
const INTERNAL_REPLICAS = 3;

type DescribedTopic = NonNullable<Response<'Metadata'>['topics']>[number];

/** As in KRaft, clients are given a broker as the controller, which forwards their requests. */
function describeCluster({ id: controller, cluster, metadata }: Broker) {
  const all = cluster.settings.brokers.map(({ host, port }, i) => ({ id: i + 1, host, port }));
  return {
    clusterId: CLUSTER_ID,
    controller,
    brokers: all.filter(({ id }) => id === controller || isAlive(metadata, id)),
  };
}

const describeTopic = ({ name, id, partitions }: TopicState, { metadata }: Broker): DescribedTopic => ({
  name,
  id,
  isInternal: isInternal(name),
  partitions: partitions.map(({ leader, epoch, replicas, isr }, index) => ({
    error: leader === NO_LEADER ? 'LEADER_NOT_AVAILABLE' : 'NONE',
    index,
    leader,
    epoch,
    replicas,
    isr,
    offline: replicas.filter((replica) => !isAlive(metadata, replica)),
  })),
});

export function autoCreate(broker: Broker, name: string): Promise<Outcome> {
  const { length } = broker.cluster.settings.brokers;
  const size = isInternal(name)
    ? { count: length, replicationFactor: Math.min(length, INTERNAL_REPLICAS) }
    : { count: -1, replicationFactor: -1 };
  // The transaction log ignores the defaults for topics. Clusters with fewer brokers lower `transaction.state.log.min.isr`.
  const safeguards = [
    { name: 'min.insync.replicas', value: length < INTERNAL_REPLICAS ? '1' : '2' },
    { name: 'unclean.leader.election.enable', value: 'false' },
  ];
  return broker.change({ kind: 'create', name, configs: name === TRANSACTIONS_TOPIC ? safeguards : [], ...size }, 0);
}

async function findTopic(name: string, mayCreate: boolean, broker: Broker): Promise<DescribedTopic> {
  if (!isValidTopicName(name)) return { name, error: 'INVALID_TOPIC_EXCEPTION' };
  const creates = !broker.topics.has(name) && mayCreate && broker.cluster.settings.autoCreateTopics;
  const outcome = creates ? await autoCreate(broker, name) : undefined;
  const topic = broker.topics.get(name);
  if (topic !== undefined) return describeTopic(topic, broker);
  if (outcome === undefined) return { name, error: 'UNKNOWN_TOPIC_OR_PARTITION' };
  return { name, error: outcome.error === 'INVALID_TOPIC_EXCEPTION' ? outcome.error : 'LEADER_NOT_AVAILABLE' };
}

export async function forward(change: TopicChange, timeoutMs: number, { broker, gap }: Call): Promise<Outcome> {
  if (!isInternal(change.name)) return broker.change(change, timeoutMs * MILLISECOND);
  gap("Kafka's internal topics cannot be changed");
  return { error: 'INVALID_REQUEST' };
}

export const configsOf = ({ cluster: { settings } }: Broker, topic: TopicState) =>
  Object.keys(settings.topicDefaults).map((name) => ({
    name,
    value: settingOf(settings, topic, name),
    // DYNAMIC_TOPIC_CONFIG or DEFAULT_CONFIG.
    source: name in topic.config ? 1 : 5,
  }));

type Names = 'Metadata' | 'DescribeCluster' | 'CreateTopics' | 'DeleteTopics' | 'CreatePartitions' | 'DeleteRecords';

export const TOPICS: Handlers<Names> = {
  DescribeCluster: (_, { broker }) => describeCluster(broker),

  async Metadata({ topics: wanted, mayCreate }, { broker, version }) {
    const all = broker.metadata.topics;
    const topics = await Promise.all(
      wanted === null || (version === 0 && wanted.length === 0)
        ? all.map((topic) => describeTopic(topic, broker))
        : [...new Map(wanted.map((one) => [one.name ?? one.id, one])).values()].map(({ id, name }) => {
            const known = name ?? all.find((topic) => topic.id === id)?.name;
            return known === undefined
              ? ({ id, error: 'UNKNOWN_TOPIC_ID' } as const)
              : findTopic(known, mayCreate, broker);
          }),
    );
    return { ...describeCluster(broker), topics };
  },

  CreateTopics: async ({ topics, timeoutMs, validateOnly }, call) => ({
    topics: await Promise.all(
      topics.map(async (wanted) => {
        const { name } = wanted;
        if (topics.some((other) => other !== wanted && other.name === name))
          return { name, error: 'INVALID_REQUEST', message: 'Duplicate topic name.' } as const;
        const given = wanted.assignments.map(
          (_, i) => wanted.assignments.find(({ index }) => index === i)?.replicas ?? [],
        );
        const assignments = given.length === 0 ? undefined : given;
        const outcome = await forward({ kind: 'create', ...wanted, assignments, validateOnly }, timeoutMs, call);
        const topic = call.broker.topics.get(name);
        if (topic === undefined || outcome.error !== 'NONE') return { name, ...outcome };
        const size = { count: topic.partitions.length, replicationFactor: topic.partitions[0]?.replicas.length };
        return { name, id: topic.id, ...size, configs: configsOf(call.broker, topic) };
      }),
    ),
  }),

  async DeleteTopics({ topics, names, timeoutMs }, call) {
    const remove = async (given: { readonly name: string | null; readonly id?: string }) => {
      const name = given.name ?? call.broker.metadata.topics.find(({ id }) => id === given.id)?.name;
      if (name === undefined) return { ...given, error: 'UNKNOWN_TOPIC_ID' } as const;
      return {
        name,
        id: call.broker.topics.get(name)?.id,
        ...(await forward({ kind: 'delete', name }, timeoutMs, call)),
      };
    };
    return { topics: await Promise.all([...topics, ...names.map((name) => ({ name }))].map(remove)) };
  },

  CreatePartitions: async ({ topics, timeoutMs, validateOnly }, call) => ({
    topics: await Promise.all(
      topics.map(async ({ name, count, assignments: given }) => {
        const assignments = given?.length ? given.map(({ replicas }) => replicas) : undefined;
        return { name, ...(await forward({ kind: 'grow', name, count, assignments, validateOnly }, timeoutMs, call)) };
      }),
    ),
  }),

  DeleteRecords: async ({ topics, timeoutMs }, call) => ({
    topics: await awaitPartitions(
      topics,
      async ({ index, offset: given }, name): Promise<{ error: ErrorName; lowWatermark?: number }> => {
        const partition = call.broker.leaderOf(name, index);
        if (typeof partition === 'string') return { error: partition };
        if (!partition.setting('cleanup.policy').includes('delete')) return { error: 'POLICY_VIOLATION' };
        const offset = given === -1 ? partition.log.highWatermark : given;
        if (offset < 0 || offset > partition.log.highWatermark) return { error: 'OFFSET_OUT_OF_RANGE' };
        const { error } = await forward({ kind: 'trim', name, index, offset }, timeoutMs, call);
        return { error, lowWatermark: partition.state.start };
      },
    ),
  }),
};
