/** The options of a work queue. */
import {
  checkOptions,
  compile,
  ConfigError,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
  requireWith,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import { QueueDelay } from './queue-delay.ts';
import type { QueueProtocol } from './queue-protocol.ts';

export interface WorkQueueOptions {
  /**
   * The delivery guarantee. With `at-most-once`, a message is finished before the consumer receives it.
   * @defaultValue `'at-least-once'`
   */
  readonly delivery?: 'at-least-once' | 'at-most-once';
  /**
   * When the broker responds to a publish or an acknowledgement. `always`: after an immediate fsync. `group`: after the
   * next periodic fsync (see `groupEvery`), which trades latency for fewer fsyncs. `never`: immediately, so a crash
   * loses unsynced writes.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | 'group' | 'never';
  /**
   * The interval between fsyncs with `fsync: 'group'`. Must be positive.
   * @defaultValue `'10ms'`
   */
  readonly groupEvery?: Duration;
  /**
   * The time that a consumer has to acknowledge a message before it is redelivered. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly visibilityTimeout?: Duration;
  /**
   * The clock of visibility timeouts. With `wall`, as in queues that keep a deadline in Redis or in a table, a forward
   * jump redelivers the messages in flight, and a backward jump delays redelivery.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The number of deliveries after which a message moves to the dead-letter queue. At least 1, or Infinity for never.
   * @defaultValue `5`
   */
  readonly maxAttempts?: number;
  /**
   * Another `workQueue` to which dead-lettered messages are published, so that workers can consume them.
   * @defaultValue Dead-lettered messages stay in the broker.
   */
  readonly deadLetterQueue?: NodeRef<QueueProtocol>;
  /**
   * Whether messages are ordered by their priority. Otherwise they are ordered only by arrival.
   * @defaultValue `true`
   */
  readonly priorities?: boolean;
  /**
   * Whether the `key` in the body of a message is its FIFO message group. Such a message has no priority.
   * @defaultValue `false`
   */
  readonly ordered?: boolean;
  /**
   * The maximum number of messages that are waiting or in flight. At least 1. Beyond it, `publish` waits or is rejected
   * (backpressure).
   * @defaultValue No limit.
   */
  readonly capacity?: number;
  /**
   * The time that a publish waits for space in a full queue before it is rejected. It should be shorter than the
   * producers' timeout.
   * @defaultValue `0`
   */
  readonly fullWait?: Duration;
  /**
   * The number of finished message ids that are remembered for deduplication.
   * @defaultValue `10_000`
   */
  readonly dedupeWindow?: number;
  /**
   * Whether `ask` requests with the same idempotency key become one message. Otherwise each, even a retry, gets its own
   * message id, and workers pass on the original key.
   * @defaultValue `true`
   */
  readonly deduplication?: boolean;
  /**
   * Whether it has the fault point `duplicate delivery`, at which an acknowledged message comes back, as in a standard SQS queue.
   * @defaultValue `false`
   */
  readonly mayDuplicate?: boolean;
  /**
   * The CPU time to enqueue, deliver or acknowledge a message.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
}

const WORK_QUEUE_OPTIONS: OptionFields<WorkQueueOptions> = {
  delivery: true,
  fsync: true,
  groupEvery: true,
  visibilityTimeout: true,
  clock: true,
  maxAttempts: true,
  deadLetterQueue: true,
  priorities: 'true or false',
  ordered: 'true or false',
  capacity: true,
  fullWait: true,
  dedupeWindow: true,
  deduplication: 'true or false',
  mayDuplicate: 'true or false',
  serviceTime: true,
};

/** The options after validation, with defaults applied. */
export interface Settings {
  readonly delivery: 'at-least-once' | 'at-most-once';
  readonly fullWait: Micros;
  readonly fsync: 'always' | 'group' | 'never';
  readonly groupEvery: Micros;
  readonly visibilityTimeout: Micros;
  readonly clock: ClockName;
  readonly maxAttempts: number;
  readonly deadLetterQueue: NodeRef<QueueProtocol> | undefined;
  readonly priorities: boolean;
  readonly ordered: boolean;
  readonly capacity: number;
  readonly dedupeWindow: number;
  readonly deduplication: boolean;
  readonly mayDuplicate: boolean;
  readonly serviceTime: Sampler | undefined;
  readonly delay: QueueDelay;
}

/** @throws ConfigError if an option is invalid. */
export function settingsOf(options: WorkQueueOptions): Settings {
  checkOptions(options, WORK_QUEUE_OPTIONS, 'workQueue');
  const { deadLetterQueue, priorities = true, ordered = false, deduplication = true } = options;
  if (deadLetterQueue !== undefined && typeof deadLetterQueue?.id !== 'string')
    throw new ConfigError('workQueue.deadLetterQueue', deadLetterQueue, 'the node of another workQueue');
  const delivery = oneOf(options.delivery ?? 'at-least-once', ['at-least-once', 'at-most-once'], 'workQueue.delivery');
  const fsync = oneOf(options.fsync ?? 'always', ['always', 'group', 'never'], 'workQueue.fsync');
  const maxAttempts = wholeNumber(options.maxAttempts ?? 5, 'workQueue.maxAttempts', { max: Infinity });
  const capacity = wholeNumber(options.capacity ?? Infinity, 'workQueue.capacity', { max: Infinity });
  const dedupeWindow = wholeNumber(options.dedupeWindow ?? 10_000, 'workQueue.dedupeWindow', {
    min: 0,
    max: Infinity,
  });
  const visibilityTimeout = parsePeriod(options.visibilityTimeout ?? '1s', 'workQueue.visibilityTimeout');
  const clock = clockOf(options, 'monotonic', 'workQueue');
  if (clock === 'wall' && delivery === 'at-most-once')
    throw new ConfigError(
      'workQueue.clock',
      clock,
      'no clock with at-most-once delivery, which has no visibility timeout',
    );
  const groupEvery = parsePeriod(options.groupEvery ?? '10ms', 'workQueue.groupEvery');
  const fullWait = parseDuration(options.fullWait ?? 0, 'workQueue.fullWait');
  requireWith(options, 'groupEvery', 'fsync', 'workQueue');
  requireWith(options, 'fullWait', 'capacity', 'workQueue');
  const serviceTime =
    options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'workQueue.serviceTime');
  const limits = { maxAttempts, capacity, dedupeWindow, deduplication, visibilityTimeout, clock, fullWait };
  return {
    delivery,
    fsync,
    groupEvery,
    serviceTime,
    deadLetterQueue,
    priorities,
    ordered,
    mayDuplicate: options.mayDuplicate ?? false,
    ...limits,
    delay: new QueueDelay(),
  };
}
