/**
 * An ephemeral subscription: a reader that belongs to no consumer group and commits no offsets. It starts at the end of
 * each partition and receives every message while it is up. After a crash it starts at the end again, and misses the
 * messages published in the meantime.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  defineModel,
  ms,
  parseDuration,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  byName,
} from '../../sim/internal.ts';
import { criteriaOf, type Criteria } from './message-filter.ts';
import {
  askForLeaders,
  findLeader,
  emptyLeaderCache,
  refreshLeaders,
  RETRY_BACKOFF,
  type Brokers,
  type LeaderCache,
} from './partition-leaders.ts';
import { commonEnd, knownEpoch, type ReadPosition } from './read-position.ts';

export interface EphemeralSubscriberState extends LeaderCache {
  /** The next offset to read in each partition, or null until the end of the partition is known. */
  positions: Record<string, number | null>;
  /** The leader epochs of the last record received from each partition. */
  read: Record<string, ReadPosition>;
  received: number;
}

export interface EphemeralSubscriberOptions {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /** The partitions to read. */
  readonly partitions: readonly string[];
  /**
   * The maximum time that a fetch waits for a message.
   * @defaultValue `'300ms'`
   */
  readonly fetchWait?: Duration;
  /**
   * A filter on the messages.
   * @defaultValue All messages.
   */
  readonly criteria?: Criteria;
}

type SubscriberContext = Context<EphemeralSubscriberState>;

const readIn = ({ read }: EphemeralSubscriberState, partition: string): ReadPosition => read[partition] as ReadPosition;

const EPHEMERAL_SUBSCRIBER_OPTIONS: OptionFields<EphemeralSubscriberOptions> = {
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  fetchWait: true,
  criteria: true,
};

/**
 * Creates a pub/sub subscriber without a consumer group, which only receives the messages published while it is up. It
 * records each message as a `process` operation, with its own node id as the key and the message id as the input.
 *
 * @throws ConfigError if an option is invalid.
 */
export function ephemeralSubscriber(
  options: EphemeralSubscriberOptions,
): Actor<EphemeralSubscriberState, Record<never, never>> {
  checkOptions(options, EPHEMERAL_SUBSCRIBER_OPTIONS, 'ephemeralSubscriber');
  const { brokers, partitions, fetchWait = '300ms' } = options;
  if (!Array.isArray(partitions))
    throw new ConfigError('ephemeralSubscriber.partitions', partitions, 'a list of names');
  const settings: Settings = {
    brokers,
    wait: parseDuration(fetchWait, 'ephemeralSubscriber.fetchWait'),
    fits: criteriaOf(options.criteria, 'ephemeralSubscriber.criteria'),
  };

  function* following(partition: string, ctx: SubscriberContext): Flow {
    for (;;) {
      try {
        if (yield* readOnce(partition, settings, ctx)) continue;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        if (error.code === 'offset-out-of-range') {
          const { end } = error.detail as { readonly end: number };
          ctx.update((state) => void (state.positions[partition] = end));
          continue;
        }
        yield* askForLeaders(brokers, ctx);
      }
      yield* ctx.sleep(RETRY_BACKOFF);
    }
  }

  const fresh = (): EphemeralSubscriberState => ({
    ...emptyLeaderCache(),
    positions: byName(),
    read: byName(Object.fromEntries(partitions.map((partition) => [partition, { epoch: 0, validIn: 0 }]))),
    received: 0,
  });
  return defineModel<EphemeralSubscriberState, Record<never, never>>({
    role: 'subscriber',
    init: fresh,
    recover: fresh,
    start(_state, ctx) {
      for (const partition of partitions) ctx.spawn(following(partition, ctx));
    },
  });
}

interface Settings {
  readonly brokers: Brokers;
  readonly wait: Micros;
  readonly fits: ReturnType<typeof criteriaOf>;
}

/**
 * Fetches and processes one batch. Returns false if the partition has no leader.
 * @throws CallError if a request fails.
 */
function* readOnce(partition: string, { brokers, wait, fits }: Settings, ctx: SubscriberContext): Flow<boolean> {
  const leader = yield* findLeader(partition, brokers, ctx);
  const common = yield* commonEnd(partition, readIn(ctx.state, partition), brokers, ctx);
  if (leader === undefined || common === undefined) return false;
  if (common !== 'known')
    ctx.update((state) => {
      const read = readIn(state, partition);
      read.validIn = common.validIn;
      if (common.offset >= (state.positions[partition] ?? 0)) return;
      state.positions[partition] = common.offset;
      read.epoch = common.epoch;
    });
  // Without a position, fetch beyond the end: the error reports the end offset.
  if (ctx.state.positions[partition] === undefined)
    ctx.narrator?.say(`has no position in ${partition}, and starts at its end`);
  const offset = ctx.state.positions[partition] ?? Number.MAX_SAFE_INTEGER;
  const leaderEpoch = knownEpoch(ctx.state, partition, readIn(ctx.state, partition));
  const request = { partition, offset, wait, leaderEpoch };
  const { records } = yield* ctx.call(leader, 'fetch', request, { timeout: wait + ms(500) });
  if (records.length === 0) yield* refreshLeaders(brokers, ctx);
  for (const { offset: at, epoch, message } of records) {
    if (message.marker !== undefined || !fits(message)) {
      ctx.update((state) => void (state.positions[partition] = at + 1));
      continue;
    }
    const operation = ctx.invoked({ f: 'process', key: ctx.self.id, input: message.id, background: true }, partition);
    ctx.update((state) => {
      state.positions[partition] = at + 1;
      state.read[partition] = { epoch, validIn: leaderEpoch };
      state.received++;
    });
    ctx.completed(operation, 'ok', undefined, ctx.self);
  }
  return true;
}
