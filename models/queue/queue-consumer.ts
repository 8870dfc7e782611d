/**
 * A consumer that receives a message, processes it, applies its side effect and acknowledges it.
 *
 * A crash between the effect and the acknowledgement causes a redelivery, so under at-least-once delivery the effect
 * can happen twice. An idempotent consumer writes the message id to its own disk together with the effect, and skips
 * ids that it finds there. That record is local, so two consumers can still both process a message that was redelivered
 * while the first was slow. A shared `effectStore` prevents this.
 */
import {
  CallError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  parseDuration,
  parsePeriod,
  checkFraction,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { inShare } from '../hashing/hash-sampling.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';
import { consume, type ProcessOutcome } from './consumer-loop.ts';
import type { EffectStoreProtocol } from './effect-store.ts';
import type { Delivered } from './queue-state.ts';
import type { QueueProtocol } from './work-queue.ts';

export interface ConsumerState {
  /** The id of this consumer until its next crash. */
  session: string;
  /** The number of effects that it has sent to the store. */
  begun: number;
  /** The ids of the messages that took effect, in order. A repeated id is a duplicate effect. */
  effects: string[];
  /** The ids of the processed messages, which are also stored on disk. Empty unless the consumer is idempotent. */
  done: Set<string>;
  /** The number of duplicate deliveries that it skipped. */
  skipped: number;
  /** Whether an fsync has failed. The consumer then stops until it restarts. */
  broken: boolean;
}

export interface ConsumerOptions {
  /** The queue to consume. */
  readonly broker: NodeRef<QueueProtocol>;
  /**
   * The time to process one message.
   * @defaultValue Exponential with a mean of 10 ms.
   */
  readonly work?: Distribution;
  /**
   * Whether to deduplicate messages by id, on the consumer's own disk or in `store` if one is given.
   * @defaultValue `false`
   */
  readonly idempotent?: boolean;
  /**
   * The `effectStore` that records the side effects.
   * @defaultValue The consumer's own state.
   */
  readonly store?: NodeRef<EffectStoreProtocol>;
  /**
   * The interval at which the consumer extends the visibility timeout while it processes a message. It should be
   * shorter than that timeout.
   * @defaultValue Never.
   */
  readonly extendEvery?: Duration;
  /**
   * The fraction of poison messages, whose processing always fails, from 0 to 1. The message id decides which ones they
   * are.
   * @defaultValue `0`
   */
  readonly poison?: number;
  /**
   * The long-poll time of a receive request.
   * @defaultValue `'500ms'`
   */
  readonly wait?: Duration;
  /**
   * The number of messages that are processed concurrently. At least 1.
   * @defaultValue `1`
   */
  readonly concurrency?: number;
}

const CONSUMER_OPTIONS: OptionFields<ConsumerOptions> = {
  broker: 'a workQueue node',
  work: true,
  idempotent: 'true or false',
  store: true,
  extendEvery: true,
  poison: true,
  wait: true,
  concurrency: true,
};

const DONE = 'done';
type ConsumerContext = Context<ConsumerState>;

interface Settings {
  readonly broker: NodeRef<QueueProtocol>;
  readonly store: NodeRef<EffectStoreProtocol> | undefined;
  readonly idempotent: boolean;
  readonly poison: number;
  readonly concurrency: number;
  readonly work: Sampler;
  readonly wait: Micros;
  readonly extendEvery: Micros;
}

/**
 * Creates a queue consumer that processes and acknowledges messages, optionally as an idempotent consumer. It records
 * each side effect as a `process` operation with the message id as its input.
 *
 * @throws ConfigError if an option is invalid.
 */
export function queueConsumer(options: ConsumerOptions): Actor<ConsumerState, Record<never, never>> {
  checkOptions(options, CONSUMER_OPTIONS, 'queueConsumer');
  const settings = settingsOf(options);
  return defineModel<ConsumerState, Record<never, never>>({
    role: 'consumer',
    init: (ctx) => consumerNamed(ctx.self.id, []),
    recover(disk, ctx) {
      const done = recoverLog<string>(DONE, disk, ctx);
      return consumerNamed(nextIncarnation(ctx), done);
    },
    start(_state, ctx) {
      for (let worker = 1; worker <= settings.concurrency; worker++) ctx.spawn(consuming(worker, settings, ctx));
    },
  });
}

function settingsOf(options: ConsumerOptions): Settings {
  const { broker, store, idempotent = false, poison = 0, concurrency = 1 } = options;
  const work = compile(options.work ?? exponential({ mean: ms(10) }));
  const wait = parseDuration(options.wait ?? ms(500), 'queueConsumer.wait');

  const extendEvery =
    options.extendEvery === undefined ? Infinity : parsePeriod(options.extendEvery, 'queueConsumer.extendEvery');
  wholeNumber(concurrency, 'queueConsumer.concurrency');
  checkFraction(poison, 'queueConsumer.poison');
  return { broker, store, idempotent, poison, concurrency, work, wait, extendEvery };
}

function* consuming(worker: number, settings: Settings, ctx: ConsumerContext): Flow {
  yield* consume(
    {
      queue: settings.broker,
      session: `${ctx.state.session}/${worker}`,
      wait: settings.wait,
      isRunning: () => !ctx.state.broken,
      process: (message) => handle(message, worker, settings, ctx),
      onFailure: () => ms(50),
    },
    ctx,
  );
}

function* handle(message: Delivered, worker: number, settings: Settings, ctx: ConsumerContext): Flow<ProcessOutcome> {
  const { broker, store, poison } = settings;
  const { id } = message;
  if (ctx.state.done.has(id)) {
    ctx.update((state) => state.skipped++);
  } else {
    const operation = ctx.invoked({ f: 'process', key: broker.id, input: id, background: true }, `${worker}`);
    yield* working(message, settings, ctx);
    if (inShare(id, poison)) {
      ctx.completed(operation, 'fail', 'poison');
      return 'skipped';
    }
    if (store === undefined) {
      yield* applyLocally(id, settings, ctx);
      ctx.completed(operation, 'ok', undefined, ctx.self);
    } else yield* applyInStore(id, operation, store, settings, ctx);
  }
  return 'done';
}

function* working({ id, receipt }: Delivered, { broker, work, extendEvery }: Settings, ctx: ConsumerContext): Flow {
  let left = work.sample(ctx.random);
  while (left > extendEvery) {
    yield* ctx.sleep(extendEvery);
    left -= extendEvery;
    ctx.send(broker, 'extend', { id, receipt });
  }
  yield* ctx.sleep(left);
}

/**
 * Applies the effect in the store. If the store does not respond, the message is not acknowledged and is redelivered.
 */
function* applyInStore(
  id: string,
  operation: number,
  to: NodeRef<EffectStoreProtocol>,
  { idempotent }: Settings,
  ctx: ConsumerContext,
): Flow {
  const by = ctx.update((state) => `${state.session}/${++state.begun}`);
  try {
    const first = yield* ctx.call(to, 'apply', { id, by, once: idempotent }, { timeout: ms(200) });
    const own = first.by === by;
    ctx.update((state) => (own ? void state.effects.push(id) : state.skipped++));
    ctx.completed(operation, own ? 'ok' : 'fail', own ? undefined : 'done before', to);
  } catch (error) {
    if (error instanceof CallError) ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
    throw error;
  }
}

/** Applies the effect locally. An idempotent consumer also makes the message id durable. */
function* applyLocally(id: string, { idempotent }: Settings, ctx: ConsumerContext): Flow {
  if (idempotent) ctx.disk.append(DONE, id);
  ctx.update((state) => {
    state.effects.push(id);
    if (idempotent) state.done.add(id);
  });
  if (idempotent) yield* syncOrStop(ctx, (state) => void (state.broken = true));
}

const consumerNamed = (session: string, done: readonly string[]): ConsumerState => ({
  session,
  begun: 0,
  effects: [],
  done: new Set(done),
  skipped: 0,
  broken: false,
});
