/** The configuration of a topic, under Kafka's names. */

export type TopicConfig = Readonly<Record<string, string>>;

const UNLIMITED = '9223372036854775807';

/** Kafka's defaults. */
export const TOPIC_DEFAULTS: TopicConfig = {
  'cleanup.policy': 'delete',
  'compression.type': 'producer',
  'compression.gzip.level': '-1',
  'compression.lz4.level': '9',
  'compression.zstd.level': '3',
  'delete.retention.ms': '86400000',
  'file.delete.delay.ms': '60000',
  'flush.messages': UNLIMITED,
  'flush.ms': UNLIMITED,
  'follower.replication.throttled.replicas': '',
  'leader.replication.throttled.replicas': '',
  'index.interval.bytes': '4096',
  'local.retention.bytes': '-2',
  'local.retention.ms': '-2',
  'max.compaction.lag.ms': UNLIMITED,
  'max.message.bytes': '1048588',
  'message.downconversion.enable': 'true',
  'message.format.version': '3.0-IV1',
  'message.timestamp.after.max.ms': UNLIMITED,
  'message.timestamp.before.max.ms': UNLIMITED,
  'message.timestamp.difference.max.ms': UNLIMITED,
  'message.timestamp.type': 'CreateTime',
  'min.cleanable.dirty.ratio': '0.5',
  'min.compaction.lag.ms': '0',
  'min.insync.replicas': '1',
  preallocate: 'false',
  'remote.log.copy.disable': 'false',
  'remote.log.delete.on.disable': 'false',
  'remote.storage.enable': 'false',
  'retention.bytes': '-1',
  'retention.ms': '604800000',
  'segment.bytes': '1073741824',
  'segment.index.bytes': '10485760',
  'segment.jitter.ms': '0',
  'segment.ms': '604800000',
  'unclean.leader.election.enable': 'false',
};

const POSITIVE = /^0*[1-9]\d*$/;
const PATTERNS: Readonly<Record<string, RegExp>> = {
  'cleanup.policy': /^(compact|delete)(\s*,\s*(compact|delete))*$/,
  'compression.type': /^(uncompressed|zstd|lz4|snappy|gzip|producer)$/,
  'flush.messages': POSITIVE,
  'message.timestamp.type': /^(CreateTime|LogAppendTime)$/,
  'min.cleanable.dirty.ratio': /^(0?\.\d+|0|1(\.0*)?)$/,
  'min.insync.replicas': POSITIVE,
};

/** Returns Kafka's message for a setting that it rejects. */
export function configProblem(name: string, value: string | null): string | undefined {
  if (!Object.hasOwn(TOPIC_DEFAULTS, name)) return `Unknown topic config name: ${name}`;
  if (value === null) return `Null value not supported for topic configs: ${name}`;
  const pattern =
    PATTERNS[name] ?? [/^-?\d+$/, /^(true|false)$/i].find((one) => one.test(TOPIC_DEFAULTS[name] as string));
  return pattern?.test(value.trim()) === false ? `Invalid value ${value} for configuration ${name}` : undefined;
}

export const isValidTopicName = (name: string): boolean => /^(?!\.\.?$)[\w.-]{1,249}$/.test(name);
