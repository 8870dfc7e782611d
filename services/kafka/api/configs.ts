/** Reads and changes the configuration of topics, and reads that of brokers. */
import type { Broker } from '../broker/broker.ts';
import { settingOf, type TopicState } from '../cluster/metadata.ts';
import type { Request } from '../protocol/apis.ts';
import type { Outcome } from '../protocol/errors.ts';
import { MILLISECOND } from '../runtime/scheduler.ts';
import type { Call, Handlers } from './call.ts';
import { configsOf, forward } from './topics.ts';

const RESOURCE = { topic: 2, broker: 4 };
const OPERATION = { set: 0, delete: 1, append: 2, subtract: 3 };
const STATIC_BROKER_CONFIG = 4;

type Resource = Request<'IncrementalAlterConfigs'>['resources'][number];
type Settings = Request<'AlterConfigs'>['resources'][number]['configs'];

function brokerConfigs({ id, cluster: { settings } }: Broker) {
  const { topicDefaults } = settings;
  const values = {
    'broker.id': id,
    'node.id': id,
    'auto.create.topics.enable': settings.autoCreateTopics,
    'num.partitions': settings.partitions,
    'default.replication.factor': settings.replicationFactor,
    'delete.topic.enable': true,
    'log.cleanup.policy': 'delete',
    'log.retention.hours': 168,
    'message.max.bytes': topicDefaults['max.message.bytes'],
    'min.insync.replicas': topicDefaults['min.insync.replicas'],
    'unclean.leader.election.enable': topicDefaults['unclean.leader.election.enable'],
    'replica.lag.time.max.ms': settings.replicaLagTime / MILLISECOND,
    'broker.session.timeout.ms': settings.brokerSessionTimeout / MILLISECOND,
    'group.initial.rebalance.delay.ms': settings.initialRebalanceDelay / MILLISECOND,
  };
  const source = STATIC_BROKER_CONFIG;
  return Object.entries(values).map(([name, value]) => ({ name, value: String(value), source, isReadOnly: true }));
}

function merged(topic: TopicState, { configs }: Resource, broker: Broker): Settings {
  const result = new Map<string, string | null>(Object.entries(topic.config));
  for (const { name, operation, value } of configs) {
    const given = value?.split(',') ?? [];
    const others = settingOf(broker.cluster.settings, topic, name)
      .split(',')
      .filter((item) => item && !given.includes(item));
    if (operation === OPERATION.delete) result.delete(name);
    else if (operation === OPERATION.set) result.set(name, value);
    else result.set(name, [...others, ...(operation === OPERATION.append ? given : [])].join());
  }
  return [...result].map(([name, value]) => ({ name, value }));
}

async function alter({ type, name }: Omit<Resource, 'configs'>, configs: Settings, validateOnly: boolean, call: Call) {
  if (type === RESOURCE.topic)
    return { type, name, ...(await forward({ kind: 'configure', name, configs, validateOnly }, 0, call)) };
  call.gap('only the configuration of topics can be changed. Configure the brokers with the options of kafka()');
  return { type, name, error: 'INVALID_REQUEST' } as const;
}

export const CONFIGS: Handlers<'DescribeConfigs' | 'AlterConfigs' | 'IncrementalAlterConfigs'> = {
  DescribeConfigs: ({ resources, withSynonyms }, { broker, gap }) => ({
    resources: resources.map(({ type, name, keys }) => {
      const topic = broker.topics.get(name);
      const failure = (outcome: Outcome) => ({ type, name, ...outcome });
      if (type === RESOURCE.topic && topic === undefined) return failure({ error: 'UNKNOWN_TOPIC_OR_PARTITION' });
      if (type === RESOURCE.broker && name === '') return { type, name };
      if (type === RESOURCE.broker && name !== String(broker.id))
        return failure({ error: 'INVALID_REQUEST', message: `Unexpected broker id, expected ${broker.id}` });
      const all = type === RESOURCE.topic ? configsOf(broker, topic as TopicState) : brokerConfigs(broker);
      const missing = keys?.find((key) => !all.some((config) => config.name === key));
      if (type !== RESOURCE.topic && (type !== RESOURCE.broker || missing !== undefined))
        gap(`DescribeConfigs does not know ${missing ?? `the resource type ${type}`}`);
      const configs = keys?.length ? all.filter((config) => keys.includes(config.name)) : all;
      return { type, name, configs: configs.map((config) => ({ ...config, synonyms: withSynonyms ? [config] : [] })) };
    }),
  }),

  AlterConfigs: async ({ resources, validateOnly }, call) => ({
    resources: await Promise.all(resources.map((one) => alter(one, one.configs, validateOnly, call))),
  }),

  IncrementalAlterConfigs: async ({ resources, validateOnly }, call) => ({
    resources: await Promise.all(
      resources.map((one) => {
        const topic = call.broker.topics.get(one.name);
        return alter(one, topic === undefined ? [] : merged(topic, one, call.broker), validateOnly, call);
      }),
    ),
  }),
};
