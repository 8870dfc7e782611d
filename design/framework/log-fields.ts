/** The fields of a partitioned log and of its consumer groups, and the values that Kafka gives them. */
import { ms, type Micros } from '../../sim/index.ts';
import type { Acks } from '../../models/log/log-protocol.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { either, mapped } from '../core/record-types.ts';
import { FOREVER, forever, never } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, countFromZero, duration, oneOf, period, yesOrNo } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import { deduplicationField } from './deduplication.ts';
import type { Preset } from './preset.ts';

/** Heartbeats and fetches follow from the timers, so shorter ones would flood a run. */
const timerValue = {
  ...mapped(period, (time) => (time < ms(50) ? undefined : time)),
  expected: 'a duration of at least 50ms',
};

const timer = (name: string, usual: string, description: string, setting = `${name} ms`): Field<Micros> =>
  field(name, timerValue, description, {
    default: usual,
    source: `Kafka: ${setting.replaceAll(' ', '.')}`,
    synonyms: [setting],
  });

export const PARTITIONS = field(
  'partitions',
  count,
  'The number of partitions. The messages of one key go to the same partition, in order.',
  {
    default: '2',
    synonyms: ['num partitions'],
    limit: upTo(1_000),
  },
);

export const REPLICATION_FACTOR = field(
  'replication factor',
  count,
  'The number of brokers that hold each partition.',
  { default: '3', synonyms: ['replicas', 'default replication factor'], limit: upTo(9) },
);

export const ACKS = field(
  'acks',
  either<Acks>(oneOf('all', 'leader', 'none'), {
    parse: (given) =>
      String(given) === '-1' ? 'all' : (['none', 'leader'] as const)[countFromZero.parse(given) ?? -1],
    expected: '-1, 1 or 0',
    schema: { enum: [-1, 0, 1] },
  }),
  'The replicas that must have a message before it is acknowledged: all that are in sync (-1), the leader (1), or none (0).',
  { default: 'all' },
);

export const MIN_IN_SYNC = field(
  'min in sync replicas',
  count,
  'With fewer replicas in sync, a partition takes no message with `acks: all`.',
  { absent: '2, or 1 without replication', synonyms: ['min insync replicas', 'min isr'] },
);

export const DEDUPLICATION = deduplicationField(
  'Whether requests with the same idempotency key become one message. With `no`, as in Kafka, the retry of a caller adds a message.',
);

export const BROKERS = field(
  'brokers',
  count,
  'The number of brokers. The first 1, 3, 5, 7 or 9 vote, and leaders move only while most voters are up.',
  {
    absent: '3, or the replication factor if that is more',
    limit: upTo(30),
  },
);

export const BROKER_SESSION = timer(
  'broker session timeout',
  '9s',
  'The time after which a silent broker loses its partitions and leaves the in-sync replicas.',
);

export const REPLICA_LAG = timer(
  'replica lag time',
  '30s',
  'The time after which a follower that is behind leaves the in-sync replicas.',
  'replica lag time max ms',
);

export const FLUSH_INTERVAL = field(
  'flush interval',
  duration,
  'The time between the fsyncs of a broker. A `crash` can lose what is not synced. With 0, it syncs before it acknowledges.',
  {
    default: '0',
    synonyms: ['fsync', 'flush ms', 'log flush interval ms'],
    keywords: { always: 0, ...never(FOREVER) },
    ticks: 'per node',
  },
);

export const UNCLEAN_ELECTION = field(
  'unclean leader election',
  yesOrNo,
  'Whether a replica that lacks messages becomes the leader if no in-sync replica is up.',
  { default: 'no', synonyms: ['unclean leader election enable'] },
);

export const DELIVERY_TIMEOUT = timer(
  'delivery timeout',
  '2m',
  'The time for which the producer retries a message, even after its caller has given up.',
);

export const REQUEST_TIMEOUT = timer(
  'request timeout',
  '30s',
  'The time after which the producer gives up on a silent broker, and looks for another leader. The default is at most half of `delivery timeout`.',
);

export const FETCH_TIMEOUT: Field<Micros> = {
  ...timer(
    'fetch timeout',
    '30s',
    'The time after which a member gives up on a silent broker, in addition to the wait of a fetch for messages.',
  ),
  source: REQUEST_TIMEOUT.source as string,
};

export const TRANSACTION_TIMEOUT = timer(
  'transaction timeout',
  '60s',
  'The time after which the open transaction of a `log processor` is aborted, as when that has crashed.',
);

export const PRODUCER_RETRIES = field('producer retries', countFromZero, 'The maximum number of those retries.', {
  absent: 'unlimited',
  synonyms: ['retries'],
  keywords: { ...never(0), ...forever(LIMITS.count) },
  limit: upTo(2 ** 31),
});

export const COMMIT = field(
  'commit',
  oneOf(term('transactional', { key: 'together' }), 'before', 'after', 'auto'),
  'When offsets are committed: in one transaction with the output (exactly-once), before each batch (at-most-once), after it (at-least-once), or periodically. With `calls`, the default is `after`, and `auto` for `kafka`.',
  { default: 'transactional', key: 'commits' },
);

export const AUTO_COMMIT = timer(
  'auto commit interval',
  '5s',
  'The period of `commit: auto`, which it implies. A crash repeats the messages since the last commit.',
);

export const SESSION = timer(
  'session timeout',
  '45s',
  'The time after which the partitions of a silent member move, even if it has restarted.',
);

export const HEARTBEAT = timer(
  'heartbeat interval',
  '3s',
  'The time between heartbeats, from which a member learns of a rebalance. The default is at most a third of `session timeout`.',
);

export const MAX_POLL_INTERVAL = timer(
  'max poll interval',
  '5m',
  'A member that takes longer for one batch leaves the group, and the batch is repeated.',
);

export const MAX_POLL_RECORDS = field('max poll records', count, 'The maximum number of messages in a batch.', {
  default: '20',
});

/** Returns when a log processor commits its offsets. */
export function commitOf(processor: Component): NonNullable<typeof COMMIT.fallback> {
  if (isSet(processor, COMMIT)) return valueOf(processor, COMMIT);
  if (isSet(processor, AUTO_COMMIT)) return 'auto';
  if (processor.calls.length === 0) return 'together';
  return processor.defaults?.[AUTO_COMMIT.key] === undefined ? 'after' : 'auto';
}

export const KAFKA: Preset = {
  name: 'kafka',
  product: 'Apache Kafka 4.1',
  source: 'https://kafka.apache.org/41/configuration/',
  values: [
    { field: ACKS, text: 'all', setting: 'acks' },
    { field: MIN_IN_SYNC, text: '1', setting: 'min.insync.replicas' },
    { field: FLUSH_INTERVAL, text: '30s', setting: 'vm.dirty_expire_centisecs' },
    { field: UNCLEAN_ELECTION, text: 'no', setting: 'unclean.leader.election.enable' },
    { field: AUTO_COMMIT, text: '5s', setting: 'auto.commit.interval.ms' },
    { field: MAX_POLL_RECORDS, text: '500', setting: 'max.poll.records' },
  ],
  differences: [
    'A topic has 2 partitions and 3 replicas by default, where Kafka has 1 of each.',
    'The idempotent producer drops its own repeats, but not those of its caller.',
    'Brokers have no retention and no preferred leader election. They have no controlled shutdown either, so each restart waits for the old session to expire.',
    'The controller and the coordinators run on the brokers, move without a delay, and lose no offsets.',
    'A new group starts at the earliest offset after 300 ms. Rebalances are eager, and a batch comes from one partition.',
    'A group without `calls` is transactional by default.',
  ],
};
