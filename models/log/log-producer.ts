/**
 * A producer for a partitioned log, modelled on Kafka's. Messages with the same key go to the same partition, in order.
 *
 * It retries a message until it is acknowledged or its delivery timeout expires, in which case the outcome is unknown.
 * An attempt whose response was lost may have been appended, so a retry can create a duplicate. With several messages
 * in flight, a retry can also reorder them. An idempotent producer (KIP-98) numbers its messages, and the leader drops
 * duplicates and rejects gaps, so each message is stored once and in order. This guarantee does not extend across a
 * producer crash.
 *
 * Simplifications: there is no batching, and keys are hashed with MurmurHash3 (Kafka uses MurmurHash2).
 */
import { sequentialLoop } from '../base/sequential-loop.ts';
import {
  byName,
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import type { Acks } from './log-protocol.ts';
import type { LogMessage } from './log-record.ts';
import {
  askForLeaders,
  findLeader,
  emptyLeaderCache,
  RETRY_BACKOFF,
  type Brokers,
  type LeaderCache,
} from './partition-leaders.ts';
import { MAX_IN_FLIGHT, newLane, settle, startOver, takeNext, type Lane } from './producer-queues.ts';

export interface LogProducerState extends LeaderCache {
  /** The id of this producer until its next crash. */
  session: string;
  published: number;
  acknowledged: number;
  /** The send queue of each partition. */
  lanes: Record<string, Lane>;
}

export interface LogProducerOptions {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /** The partitions of the topic to write to. */
  readonly partitions: readonly string[];
  /**
   * The acknowledgement level. `none`, `leader` and `all` are Kafka's 0, 1 and all.
   * @defaultValue `'all'`, as in Kafka since 3.0.
   */
  readonly acks?: Acks;
  /**
   * Whether the producer is idempotent. This requires `acks: 'all'`.
   * @defaultValue `true` if `acks` is `all`, as in Kafka since 3.0.
   */
  readonly idempotent?: boolean;
  /**
   * The maximum number of messages in flight per partition. At most 5 for an idempotent producer.
   * @defaultValue `1`
   */
  readonly maxInFlight?: number;
  /**
   * The time between messages. Its mean must be positive.
   * @defaultValue Exponential with a mean of 50 ms.
   */
  readonly every?: Distribution;
  /**
   * The number of distinct message keys.
   * @defaultValue `16`
   */
  readonly keys?: number;
  /**
   * The timeout for one attempt. It should exceed the brokers' `requestTimeout`.
   * @defaultValue `'1500ms'`
   */
  readonly timeout?: Duration;
  /**
   * Kafka's `delivery.timeout.ms`. After this time the producer stops retrying a message, or drops it if it is still
   * queued.
   * @defaultValue `'20s'`
   */
  readonly deliveryTimeout?: Duration;
  /**
   * The time, on the producer's own clock, after which it publishes nothing more.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const LOG_PRODUCER_OPTIONS: OptionFields<LogProducerOptions> = {
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  acks: true,
  idempotent: true,
  maxInFlight: true,
  every: true,
  keys: true,
  timeout: true,
  deliveryTimeout: true,
  until: true,
};

type ProducerContext = Context<LogProducerState>;
const isAlone = ({ lanes }: LogProducerState, partition: string): boolean => lanes[partition]?.underWay.length === 1;
const settledOf = (partition: string): string => `settled/${partition}`;
const queuedFor = (partition: string): string => `queued/${partition}`;

interface Settings {
  readonly brokers: Brokers;
  readonly partitions: readonly string[];
  readonly acks: Acks;
  readonly idempotent: boolean;
  readonly maxInFlight: number;
  readonly every: Sampler;
  readonly keys: number;
  readonly timeout: Micros;
  readonly deliveryTimeout: Micros;
  readonly until: Micros;
}

/**
 * Creates a Kafka-style producer that publishes generated messages, with configurable `acks`, retries and idempotence.
 * It records each message as a `publish` operation, with the partition as the key and the message id as the input.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logProducer(options: LogProducerOptions): Actor<LogProducerState, Record<never, never>> {
  checkOptions(options, LOG_PRODUCER_OPTIONS, 'logProducer');
  const settings = settingsOf(options);
  const { partitions, maxInFlight } = settings;
  const stateOf = (session: string): LogProducerState => ({
    session,
    published: 0,
    acknowledged: 0,
    ...emptyLeaderCache(),
    lanes: byName(Object.fromEntries(partitions.map((partition) => [partition, newLane(session)]))),
  });

  return defineModel<LogProducerState, Record<never, never>>({
    role: 'producer',
    init: (ctx) => stateOf(ctx.self.id),
    recover: (_disk, ctx) => stateOf(nextIncarnation(ctx)),
    start(_state, ctx) {
      ctx.spawn(publishing(settings, ctx));
      for (const partition of partitions)
        for (let worker = 1; worker <= maxInFlight; worker++) ctx.spawn(sending(partition, worker, settings, ctx));
    },
  });
}

function settingsOf(options: LogProducerOptions): Settings {
  const { brokers, partitions, keys = 16 } = options;
  const acks = oneOf(options.acks ?? 'all', ['none', 'leader', 'all'], 'logProducer.acks');
  const idempotent = options.idempotent ?? acks === 'all';
  const maxInFlight = wholeNumber(options.maxInFlight ?? 1, 'logProducer.maxInFlight');
  if (idempotent && acks !== 'all')
    throw new ConfigError('logProducer.idempotent', idempotent, `false with acks ${acks}`);
  if (idempotent && maxInFlight > MAX_IN_FLIGHT)
    throw new ConfigError('logProducer.maxInFlight', maxInFlight, `at most ${MAX_IN_FLIGHT} when idempotent`);
  wholeNumber(partitions.length, 'logProducer.partitions.length');
  if (!Array.isArray(partitions)) throw new ConfigError('logProducer.partitions', partitions, 'a list of names');
  const every = compile(options.every ?? exponential({ mean: ms(50) }), 'logProducer.every');
  if (!(every.mean > 0))
    throw new ConfigError('logProducer.every', options.every, 'a distribution with a mean above 0');
  const timeout = parsePeriod(options.timeout ?? '1500ms', 'logProducer.timeout');
  wholeNumber(keys, 'logProducer.keys');
  const deliveryTimeout = parsePeriod(options.deliveryTimeout ?? '20s', 'logProducer.deliveryTimeout');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'logProducer.until');
  return { brokers, partitions, acks, idempotent, maxInFlight, every, keys, timeout, deliveryTimeout, until };
}

function publishing({ every, until, keys, partitions, deliveryTimeout }: Settings, ctx: ProducerContext): Flow {
  // oxlint-disable-next-line require-yield -- Queueing a message takes no time.
  return sequentialLoop({ pause: every, until }, ctx, function* enqueue() {
    const key = `k${ctx.random.between(0, keys - 1)}`;
    const partition = partitions[murmur3(key) % partitions.length] as string;
    ctx.update((state) => {
      const id = `${state.session}.${++state.published}`;
      (state.lanes[partition] as Lane).waiting.push({ id, key, expires: ctx.clock.monotonic + deliveryTimeout });
    });
    ctx.signal(queuedFor(partition));
  });
}

function* sending(partition: string, worker: number, settings: Settings, ctx: ProducerContext): Flow {
  const { idempotent } = settings;
  for (;;) {
    const next = ctx.update((state) =>
      takeNext(state.lanes[partition] as Lane, state.session, idempotent, ctx.clock.monotonic),
    );
    if (next === undefined) {
      yield* signalWithin(queuedFor(partition), '30s', ctx);
      continue;
    }
    const { order, message, expires } = next;
    const operation = ctx.invoked({ f: 'publish', key: partition, input: message.id }, `${partition}/${worker}`);
    const { outcome, why } = yield* delivered(partition, message, expires, settings, ctx);
    ctx.completed(operation, outcome, why);
    ctx.update((state) => {
      const lane = state.lanes[partition] as Lane;
      settle(lane, order);
      if (outcome === 'ok') state.acknowledged++;
      else lane.renewing = idempotent;
    });
    ctx.signal(settledOf(partition));
    ctx.signal(queuedFor(partition));
  }
}

/** Retries a message until it is acknowledged or its delivery timeout expires. */
function* delivered(
  partition: string,
  first: LogMessage,
  expires: number,
  { brokers, acks, timeout }: Settings,
  ctx: ProducerContext,
): Flow<{ readonly outcome: 'ok' | 'fail' | 'info'; readonly why?: string }> {
  let message = first;
  let definite = true;
  for (;;) {
    const leader = yield* findLeader(partition, brokers, ctx);
    if (leader === undefined) {
      if (ctx.clock.monotonic >= expires) return { outcome: definite ? 'fail' : 'info', why: 'no-leader' };
      yield* ctx.sleep(RETRY_BACKOFF);
      continue;
    }
    const request = { partition, message, acks };
    if (acks === 'none') {
      ctx.send(leader, 'produce', request);
      return { outcome: 'ok' };
    }
    const alone = isAlone(ctx.state, partition);
    try {
      yield* ctx.call(leader, 'produce', request, { timeout });
      return { outcome: 'ok' };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // An earlier attempt may have succeeded, whatever the last error says.
      definite &&= error.definite;
      // Refresh the metadata even if this message has expired, so that the next ones find the leader quickly.
      if (error.code !== 'out-of-order-sequence') yield* askForLeaders(brokers, ctx);
      if (ctx.clock.monotonic >= expires) return { outcome: definite ? 'fail' : 'info', why: error.code };
      if (error.code === 'out-of-order-sequence' && alone && isAlone(ctx.state, partition)) {
        const stamp = ctx.update((state) => startOver(state.lanes[partition] as Lane, state.session));
        message = { ...message, stamp };
      }
      // The missing predecessor may still be in flight, so wait for it.
      if (error.code === 'out-of-order-sequence') yield* signalWithin(settledOf(partition), RETRY_BACKOFF, ctx);
      else yield* ctx.sleep(RETRY_BACKOFF);
    }
  }
}
