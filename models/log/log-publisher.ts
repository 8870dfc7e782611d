/**
 * The way into a log for any other part: each request but a read becomes a message, and is answered when all in-sync replicas have it.
 *
 * The operation's name is its producer id. So the leader knows a request that comes again, also through another publisher or after a crash of this one.
 */
import { checkOptions, ConfigError, defineActor, parsePeriod, reject } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, OptionFields } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { IdempotentWriter } from './idempotent-writer.ts';
import { nobodyKnown, type Brokers, type KnowsLeaders } from './partition-leaders.ts';

export interface LogPublisherOptions {
  readonly brokers: Brokers;
  /** Of one topic. A request's key chooses among them. */
  readonly partitions: readonly string[];
  /** After that it stops trying, and says that the message may or may not be there. Default 3 s. */
  readonly deliveryTimeout?: Duration;
}

const OPTIONS: OptionFields<LogPublisherOptions> = {
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  deliveryTimeout: true,
};

/** A message has the name of its operation as its id. Counter: published. Throws ConfigError. */
export function logPublisher(options: LogPublisherOptions): Actor<KnowsLeaders, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'logPublisher');
  const { brokers, partitions } = options;
  for (const field of ['brokers', 'partitions'] as const)
    if (options[field].length === 0) throw new ConfigError(`logPublisher.${field}`, options[field], 'at least one');
  const timeout = parsePeriod(options.deliveryTimeout ?? '3s', 'logPublisher.deliveryTimeout');
  function* givesUp(partition: string, ctx: Context<KnowsLeaders>): Flow {
    yield* ctx.sleep(timeout);
    throw reject('delivery-timeout', `${partition} has not acknowledged the message`, undefined, false);
  }
  return defineActor<KnowsLeaders, ComponentProtocol>({
    role: 'publisher',
    init: nobodyKnown,
    flows: {
      *ask(asked, ctx) {
        if (asked.op === 'read') return { by: ctx.self.id };
        const { operation: id = ownName(ctx), key = id, value: body = id } = asked;
        const partition = partitions[murmur3(key) % partitions.length] as string;
        const writer = new IdempotentWriter(id, brokers, ctx);
        yield* ctx.race([writer.write(partition, { id, key, body }), givesUp(partition, ctx)]);
        ctx.count('published');
        return { by: ctx.self.id };
      },
    },
  });
}
