/** The options of `kafka()`. */
import { checkOptions, ConfigError, nearest, parseDuration, parsePeriod, wholeNumber } from '../../sim/internal.ts';
import type { Duration, OptionFields } from '../../sim/index.ts';
import { rareBehaviourFrom } from '../base/rare.ts';
import type { ServiceNodeOptions } from '../../programs/hosting/service.ts';
import { isInternal, type ClusterSettings } from './cluster/metadata.ts';
import { MAX_PARTITIONS, type NewTopic } from './cluster/topic-changes.ts';
import { configProblem, isValidTopicName, TOPIC_DEFAULTS, type TopicConfig } from './cluster/topic-config.ts';

/** The settings of a topic. In the options of `kafka()`, they are the defaults for all topics. */
export interface KafkaTopicOptions {
  /**
   * The number of partitions.
   * @defaultValue `1`
   */
  readonly partitions?: number;
  /**
   * The number of replicas of each partition.
   * @defaultValue The number of brokers, but at most 3.
   */
  readonly replicationFactor?: number;
  /**
   * Kafka's `min.insync.replicas`. With fewer in-sync replicas, a partition rejects `acks=all` and commits nothing.
   * @defaultValue `1`
   */
  readonly minInSyncReplicas?: number;
  /**
   * Whether a replica that lacks committed records can become the leader if no other is available.
   * @defaultValue `false`
   */
  readonly uncleanLeaderElection?: boolean;
  /**
   * Whether a replica syncs each batch to its disk before it acknowledges it, as with `flush.messages=1`.
   * @defaultValue `false`
   */
  readonly fsync?: boolean;
  /**
   * Other topic settings under Kafka's names, such as `{ 'max.message.bytes': 10_000 }`.
   * @defaultValue `{}`
   */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
}

export interface KafkaOptions extends KafkaTopicOptions {
  /**
   * The number of brokers. For the key `kafka`, their machines are `kafka`, `kafka-2` and so on, and several brokers
   * have a machine `kafka-controller`.
   * @defaultValue `1`
   */
  readonly brokers?: number;
  /**
   * The port for clients.
   * @defaultValue `9092`
   */
  readonly port?: number;
  /**
   * The topics that exist from the start, such as `{ orders: { partitions: 3 } }`.
   * @defaultValue `{}`
   */
  readonly topics?: Readonly<Record<string, KafkaTopicOptions>>;
  /**
   * Whether a client creates a topic by requesting its metadata.
   * @defaultValue `true`
   */
  readonly autoCreateTopics?: boolean;
  /**
   * The time without a heartbeat after which the controller fences a broker and elects other leaders.
   * @defaultValue `'9s'`
   */
  readonly brokerSessionTimeout?: Duration;
  /**
   * The time for which a follower can lag before its leader removes it from the in-sync replicas.
   * @defaultValue `'30s'`
   */
  readonly replicaLagTime?: Duration;
  /**
   * The time for which an empty group waits for more members before its first rebalance.
   * @defaultValue `'3s'`
   */
  readonly initialRebalanceDelay?: Duration;
  /**
   * Whether the controller tracks eligible leader replicas (KIP-966), which Kafka 3.9 does not. If none is left, it
   * elects the longest log.
   * @defaultValue `false`
   */
  readonly eligibleLeaderReplicas?: boolean;
  /**
   * The probability that a new coordinator takes up to 2 s to load, and returns `COORDINATOR_LOAD_IN_PROGRESS`.
   * @defaultValue `0.25`
   */
  readonly rareBehaviour?: number;
  /** The clock, disk, zone and other settings of the machines. */
  readonly node?: ServiceNodeOptions;
}

const TOPIC: OptionFields<KafkaTopicOptions> = {
  partitions: true,
  replicationFactor: true,
  minInSyncReplicas: true,
  uncleanLeaderElection: true,
  fsync: true,
  config: true,
};

const OPTIONS: OptionFields<KafkaOptions> = {
  ...TOPIC,
  brokers: true,
  port: true,
  topics: true,
  autoCreateTopics: true,
  brokerSessionTimeout: true,
  replicaLagTime: true,
  initialRebalanceDelay: true,
  eligibleLeaderReplicas: true,
  rareBehaviour: true,
  node: true,
};

const MAX_BROKERS = 20;

export interface Plan {
  readonly brokers: number;
  readonly port: number;
  readonly settings: Omit<ClusterSettings, 'brokers' | 'controller'>;
  readonly topics: readonly NewTopic[];
}

/** @throws ConfigError if an option is invalid. */
export function planFrom(given: KafkaOptions): Plan {
  checkOptions(given, OPTIONS, 'kafka');
  const brokers = wholeNumber(given.brokers ?? 1, 'kafka.brokers', { max: MAX_BROKERS });
  const defaults = { partitions: 1, replicationFactor: Math.min(3, brokers) };
  const { config, ...size } = topicFrom(given, defaults, brokers, 'kafka');
  const seen = new Set<string>();
  const topics = entriesOf(given.topics, 'kafka.topics', '{ orders: { partitions: 3 } }').map(([name, options]) => {
    const where = `kafka.topics.${name}`;
    if (!isValidTopicName(name) || isInternal(name))
      throw new ConfigError(
        'kafka.topics',
        name,
        "a name of up to 249 letters, digits, '.', '_' and '-' that is not an internal topic's",
      );
    if (seen.size === seen.add(name.replaceAll('.', '_')).size)
      throw new ConfigError('kafka.topics', name, "a name that differs from the others by more than '.' and '_'");
    const topic = topicFrom(checkOptions(options, TOPIC, where), size, brokers, where);
    const configs = Object.entries(topic.config).map(([key, value]) => ({ name: key, value }));
    return { name, count: topic.partitions, replicationFactor: topic.replicationFactor, configs };
  });
  const settings = {
    ...size,
    topicDefaults: { ...TOPIC_DEFAULTS, ...config },
    autoCreateTopics: flag(given.autoCreateTopics, 'kafka.autoCreateTopics') ?? true,
    eligibleLeaderReplicas: flag(given.eligibleLeaderReplicas, 'kafka.eligibleLeaderReplicas') ?? false,
    rareBehaviour: rareBehaviourFrom(given.rareBehaviour, 'kafka') ?? 0.25,
    brokerSessionTimeout: parsePeriod(given.brokerSessionTimeout ?? '9s', 'kafka.brokerSessionTimeout'),
    replicaLagTime: parsePeriod(given.replicaLagTime ?? '30s', 'kafka.replicaLagTime'),
    initialRebalanceDelay: parseDuration(given.initialRebalanceDelay ?? '3s', 'kafka.initialRebalanceDelay'),
  };
  for (const name of ['brokerSessionTimeout', 'replicaLagTime'] as const)
    if (settings[name] < 100_000) throw new ConfigError(`kafka.${name}`, given[name], "at least '100ms'");
  return {
    brokers,
    port: wholeNumber(given.port ?? 9092, 'kafka.port', { min: 1_024, max: 65_534 }),
    settings,
    topics,
  };
}

function flag(value: unknown, where: string): boolean | undefined {
  if (value === undefined || typeof value === 'boolean') return value;
  throw new ConfigError(where, value, 'true or false');
}

function entriesOf<T>(given: Readonly<Record<string, T>> | undefined, where: string, example: string): [string, T][] {
  if (given === undefined || (typeof given === 'object' && given !== null && !Array.isArray(given)))
    return Object.entries(given ?? {});
  throw new ConfigError(where, given, `an object such as ${example}`);
}

type Size = Pick<ClusterSettings, 'partitions' | 'replicationFactor'>;

function topicFrom(
  given: KafkaTopicOptions,
  defaults: Size,
  brokers: number,
  where: string,
): Size & { config: TopicConfig } {
  const { partitions = defaults.partitions, replicationFactor = defaults.replicationFactor } = given;
  wholeNumber(partitions, `${where}.partitions`, { max: MAX_PARTITIONS });
  wholeNumber(
    replicationFactor,
    `${where}.replicationFactor`,
    { max: brokers },
    'at most one replica per broker: an integer',
  );
  const config: Record<string, string> = {};
  for (const [name, value] of entriesOf(given.config, `${where}.config`, "{ 'max.message.bytes': 10000 }")) {
    if (!Object.hasOwn(TOPIC_DEFAULTS, name)) {
      const similar = nearest(name, Object.keys(TOPIC_DEFAULTS)) ?? 'max.message.bytes';
      throw new ConfigError(`${where}.config`, name, `the name of a topic setting, such as ${similar}`);
    }
    if (configProblem(name, (config[name] = String(value))) !== undefined)
      throw new ConfigError(
        `${where}.config.${name}`,
        value,
        `a value that Kafka accepts, such as '${TOPIC_DEFAULTS[name]}'`,
      );
  }
  if (given.minInSyncReplicas !== undefined) {
    const what = 'at most the replication factor: an integer';
    const least = wholeNumber(given.minInSyncReplicas, `${where}.minInSyncReplicas`, { max: replicationFactor }, what);
    config['min.insync.replicas'] = String(least);
  }
  const isUnclean = flag(given.uncleanLeaderElection, `${where}.uncleanLeaderElection`);
  if (isUnclean !== undefined) config['unclean.leader.election.enable'] = String(isUnclean);
  const syncs = flag(given.fsync, `${where}.fsync`);
  if (syncs !== undefined) config['flush.messages'] = syncs ? '1' : (TOPIC_DEFAULTS['flush.messages'] as string);
  return { partitions, replicationFactor, config };
}
