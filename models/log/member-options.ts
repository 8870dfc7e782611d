/** The options that all consumer group members share. */
import {
  ConfigError,
  ms,
  compile,
  exponential,
  oneOf,
  parseDuration,
  parsePeriod,
  s,
  wholeNumber,
  type Distribution,
  type Duration,
  type OptionFields,
} from '../../sim/index.ts';
import { criteriaOf, type Criteria } from './message-filter.ts';
import type { CoordinatorRef } from './group-coordinator.ts';
import type { MemberSettings } from './group-member.ts';
import type { Brokers } from './partition-leaders.ts';

export interface GroupMemberOptions {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /** The `groupCoordinator` node. */
  readonly coordinator: CoordinatorRef;
  /** The name of the consumer group. */
  readonly group: string;
  /** The topics to subscribe to. */
  readonly topics: readonly string[];
  /**
   * The time to process one message.
   * @defaultValue Exponential with a mean of 5 ms.
   */
  readonly work?: Distribution;
  /**
   * Kafka's `max.poll.records`: the maximum number of messages between two commits of a partition.
   * @defaultValue `20`
   */
  readonly maxPoll?: number;
  /**
   * Kafka's `max.poll.interval.ms`. A member that takes longer for one batch leaves the group. Must be positive.
   * @defaultValue `'5m'`
   */
  readonly maxPollInterval?: Duration;
  /**
   * Kafka's `auto.offset.reset`: where to start if the group has no committed offset, or the offset is out of range.
   * @defaultValue `'earliest'`, so that a group gets every message (Kafka: `latest`).
   */
  readonly offsetReset?: 'earliest' | 'latest';
  /**
   * The interval between heartbeats. It must be positive, and should be well below the coordinator's session timeout.
   * @defaultValue `'200ms'`
   */
  readonly heartbeatEvery?: Duration;
  /**
   * Kafka's `session.timeout.ms`. With it, a rebalance also waits `maxPollInterval` for this member.
   * @defaultValue The coordinator's.
   */
  readonly sessionTimeout?: Duration;
  /**
   * Kafka's `fetch.max.wait.ms`: the maximum time that a fetch waits for records.
   * @defaultValue `'300ms'`
   */
  readonly fetchWait?: Duration;
  /**
   * The timeout for a fetch, in addition to `fetchWait`. Must be positive.
   * @defaultValue `'500ms'`
   */
  readonly fetchTimeout?: Duration;
  /**
   * Kafka's `isolation.level`. `committed` hides the messages of open and aborted transactions.
   * @defaultValue `'uncommitted'`, as in Kafka.
   */
  readonly isolation?: 'uncommitted' | 'committed';
  /**
   * A filter on the messages. All members of a group must use the same one.
   * @defaultValue All messages.
   */
  readonly criteria?: Criteria;
}

export const GROUP_MEMBER_OPTIONS: OptionFields<GroupMemberOptions> = {
  brokers: 'a list of brokers',
  coordinator: 'a groupCoordinator node',
  group: 'the name of a group',
  topics: 'a list of names',
  work: true,
  maxPoll: true,
  maxPollInterval: true,
  offsetReset: true,
  heartbeatEvery: true,
  sessionTimeout: true,
  fetchWait: true,
  fetchTimeout: true,
  isolation: true,
  criteria: true,
};

/**
 * Applies the defaults. `where` names the model in errors.
 * @throws ConfigError if an option is invalid.
 */
export function memberSettings(options: GroupMemberOptions, where: string): MemberSettings {
  const { brokers, coordinator, group, topics } = options;
  if (!Array.isArray(topics)) throw new ConfigError(`${where}.topics`, topics, 'a list of names');
  const work = compile(options.work ?? exponential({ mean: ms(5) }));
  const maxPoll = wholeNumber(options.maxPoll ?? 20, `${where}.maxPoll`);
  const heartbeatEvery = parsePeriod(options.heartbeatEvery ?? '200ms', `${where}.heartbeatEvery`);
  const fetchWait = parseDuration(options.fetchWait ?? '300ms', `${where}.fetchWait`);
  const maxPollInterval = parsePeriod(options.maxPollInterval ?? s(300), `${where}.maxPollInterval`);
  const offsetReset = oneOf(options.offsetReset ?? 'earliest', ['earliest', 'latest'], `${where}.offsetReset`);
  const isolation = oneOf(options.isolation ?? 'uncommitted', ['uncommitted', 'committed'], `${where}.isolation`);
  const fits = criteriaOf(options.criteria, `${where}.criteria`);
  const { sessionTimeout } = options;
  return {
    ...(sessionTimeout !== undefined && {
      timeouts: { session: parsePeriod(sessionTimeout, `${where}.sessionTimeout`), rebalance: maxPollInterval },
    }),
    fetchTimeout: parsePeriod(options.fetchTimeout ?? '500ms', `${where}.fetchTimeout`),
    fits,
    brokers,
    coordinator,
    group,
    topics,
    work,
    maxPoll,
    maxPollInterval,
    offsetReset,
    heartbeatEvery,
    fetchWait,
    isolation,
  };
}
