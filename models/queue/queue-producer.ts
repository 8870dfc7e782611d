/**
 * A producer that publishes messages with unique ids, one at a time. It retries each until it is acknowledged or the
 * attempts run out.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  fixedBackoff,
  ms,
  parseDuration,
  parsePeriod,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { sequentialLoop } from '../base/sequential-loop.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { QueueProtocol } from './work-queue.ts';

export interface ProducerState {
  /** The id of this producer until its next crash. */
  session: string;
  published: number;
  acknowledged: number;
}

export interface ProducerOptions {
  /** The queue to publish to. */
  readonly broker: NodeRef<QueueProtocol>;
  /**
   * The time between messages.
   * @defaultValue Exponential with a mean of 20 ms.
   */
  readonly every?: Distribution;
  /**
   * The priorities to choose from, with equal probability.
   * @defaultValue `[0]`
   */
  readonly priorities?: readonly number[];
  /**
   * The FIFO message groups to choose from, with equal probability. The key of each `publish` operation is then its
   * group. Groups cannot be combined with priorities.
   * @defaultValue No groups.
   */
  readonly groups?: readonly string[];
  /**
   * The timeout for one attempt. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The maximum number of attempts per message, 50 ms apart. The broker deduplicates them by message id.
   * @defaultValue `5`
   */
  readonly attempts?: number;
  /**
   * The time, on the producer's own clock, after which it publishes nothing more.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const PRODUCER_OPTIONS: OptionFields<ProducerOptions> = {
  broker: 'a workQueue node',
  every: true,
  priorities: true,
  groups: true,
  timeout: true,
  attempts: true,
  until: true,
};

/**
 * Creates a producer that publishes generated messages to a queue, with retries. It records each message as a `publish`
 * operation with the message id as its input.
 *
 * @throws ConfigError if an option is invalid.
 */
export function queueProducer(options: ProducerOptions): Actor<ProducerState, Record<never, never>> {
  checkOptions(options, PRODUCER_OPTIONS, 'queueProducer');
  const { broker, priorities = [0], groups = [], attempts = 5 } = options;
  const every = compile(options.every ?? exponential({ mean: ms(20) }));
  const timeout = parsePeriod(options.timeout ?? ms(200), 'queueProducer.timeout');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'queueProducer.until');
  const retry = fixedBackoff({ attempts, base: ms(50) });
  if (!Array.isArray(priorities) || priorities.length === 0 || !priorities.every(Number.isFinite))
    throw new ConfigError('queueProducer.priorities', priorities, 'a list of at least one number');
  if (!Array.isArray(groups)) throw new ConfigError('queueProducer.groups', groups, 'a list of names');
  if (groups.length > 0 && priorities.some((priority) => priority !== 0))
    throw new ConfigError('queueProducer.priorities', priorities, 'no priorities, because message groups are FIFO');

  function* publish(ctx: Context<ProducerState>): Flow {
    const id = ctx.update((state) => `${state.session}.${++state.published}`);
    const priority = ctx.random.pick(priorities);
    const group = groups.length === 0 ? '' : ctx.random.pick(groups);
    let definite = true;
    const operation = ctx.invoked({ f: 'publish', key: group === '' ? broker.id : group, input: id });
    try {
      const attempt = () =>
        ctx.call(broker, 'publish', { id, body: { from: ctx.self.id }, priority, group }, { timeout });
      yield* ctx.retry({ ...retry, retryable: (error) => (definite &&= error.definite) || true }, attempt);
      ctx.completed(operation, 'ok', undefined, broker);
      ctx.update((state) => state.acknowledged++);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // An earlier attempt may have succeeded, whatever the last error says.
      ctx.completed(operation, definite && error.definite ? 'fail' : 'info', error.code);
    }
  }

  return defineModel<ProducerState, Record<never, never>>({
    role: 'producer',
    init: (ctx) => ({ session: ctx.self.id, published: 0, acknowledged: 0 }),
    recover: (_disk, ctx) => ({
      session: nextIncarnation(ctx),
      published: 0,
      acknowledged: 0,
    }),
    start: (_state, ctx) => ctx.spawn(sequentialLoop({ pause: every, until }, ctx, () => publish(ctx))),
  });
}
