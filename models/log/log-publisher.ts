/**
 * A gateway through which any component can write to a log. Each request other than a read becomes a message, and is
 * acknowledged once all in-sync replicas have it.
 *
 * The request's idempotency key serves as the producer id. The leader therefore detects a retry, even through another
 * publisher or after this one has crashed.
 */
import { checkOptions, ConfigError, defineModel, oneOf, parsePeriod, reject, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, OptionFields } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';
import { ATTEMPT_TIMEOUT, IdempotentWriter } from './idempotent-writer.ts';
import type { Acks } from './log-protocol.ts';
import { emptyLeaderCache, type Brokers, type LeaderCache } from './partition-leaders.ts';
import { BufferedSend } from './buffered-send.ts';

export interface LogPublisherOptions {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /** The partitions of the topic to write to. The request's key selects one. */
  readonly partitions: readonly string[];
  /**
   * The time after which the publisher stops retrying and reports an unknown outcome.
   * @defaultValue `'3s'`
   */
  readonly deliveryTimeout?: Duration;
  /**
   * Kafka's `request.timeout.ms`: the timeout for each attempt. It should be below `deliveryTimeout`.
   * @defaultValue `'1500ms'`
   */
  readonly requestTimeout?: Duration;
  /**
   * The replicas that must have a message before it is acknowledged.
   * @defaultValue `'all'`
   */
  readonly acks?: Acks;
  /**
   * Kafka's `retries`. With it, messages wait in order behind a failing one.
   * @defaultValue Each message is retried separately, without a limit.
   */
  readonly retries?: number;
}

const OPTIONS: OptionFields<LogPublisherOptions> = {
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  deliveryTimeout: true,
  requestTimeout: true,
  acks: true,
  retries: true,
};

/**
 * Creates a gateway that publishes each write request to a partitioned log, with its idempotency key as the message id.
 *
 * Counter: `published`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logPublisher(options: LogPublisherOptions): Actor<LeaderCache, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'logPublisher');
  const { brokers, partitions, retries } = options;
  if (retries !== undefined) wholeNumber(retries, 'logPublisher.retries', { min: 0, max: Infinity });
  for (const field of ['brokers', 'partitions'] as const)
    if (options[field].length === 0) throw new ConfigError(`logPublisher.${field}`, options[field], 'at least one');
  const acks = oneOf(options.acks ?? 'all', ['none', 'leader', 'all'], 'logPublisher.acks');
  const timeout = parsePeriod(options.deliveryTimeout ?? '3s', 'logPublisher.deliveryTimeout');
  const requestTimeout = parsePeriod(options.requestTimeout ?? ATTEMPT_TIMEOUT, 'logPublisher.requestTimeout');
  function* givesUp(partition: string, ctx: Context<LeaderCache>): Flow {
    yield* ctx.sleep(timeout);
    throw reject('delivery-timeout', `${partition} has not acknowledged the message`, undefined, false);
  }
  return defineModel<LeaderCache, ComponentProtocol>({
    role: 'publisher',
    init: emptyLeaderCache,
    flows: {
      *ask(asked, ctx) {
        if (asked.op === 'read') return { by: ctx.self.id };
        const { operation: id = newIdempotencyKey(ctx), key = id, value: body = id } = asked;
        const partition = partitions[murmur3(key) % partitions.length] as string;
        const writer = new IdempotentWriter(id, brokers, ctx, undefined, requestTimeout);
        const send = retries === undefined ? undefined : new BufferedSend(partition, retries, ctx);
        try {
          const write = writer.write(partition, { id, key, body }, acks, send && ((produce) => send.retry(produce)));
          yield* ctx.race([write, givesUp(partition, ctx)]);
        } finally {
          send?.leave();
        }
        ctx.count('published');
        if (acks === 'none')
          ctx.narrator?.say(`reports ${sentKeyOf(id)} as published without an acknowledgement from a broker`);
        ctx.announceMessage('stored', id, undefined, key);
        return { by: ctx.self.id };
      },
    },
  });
}
