/** The queues that exist at the start of a run, and the behaviour of standard queues. */
import { checkOptions, ConfigError, parseDuration, type Duration, type OptionFields } from '../../../sim/index.ts';
import { SECOND } from '../http/api.ts';
import { booleanFrom, listFrom, namedEntries } from '../http/options.ts';
import { isFifo, isQueueName, MAX_RECEIVE_COUNT, RANGES } from './attributes.ts';
import { Broker } from './broker.ts';
import { isMessageBody } from './message.ts';
import { Queue } from './queue.ts';

/** The settings of a queue. Durations are whole seconds, within the limits of SQS. */
export interface SqsQueueOptions {
  /**
   * The time for which a received message is hidden from other consumers.
   * @defaultValue `'30s'`
   */
  readonly visibilityTimeout?: Duration;
  /**
   * The time for which a new message is hidden.
   * @defaultValue `0`
   */
  readonly delay?: Duration;
  /**
   * The time after which a message is discarded.
   * @defaultValue 4 days.
   */
  readonly retention?: Duration;
  /**
   * The time for which a receive request waits for a message, unless it specifies its own.
   * @defaultValue `0`
   */
  readonly waitTime?: Duration;
  /**
   * Whether a FIFO queue uses the hash of the body as the default deduplication id.
   * @defaultValue `false`
   */
  readonly contentBasedDeduplication?: boolean;
  /**
   * The name of the dead-letter queue. It is created if `queues` does not list it.
   * @defaultValue None.
   */
  readonly deadLetterQueue?: string;
  /**
   * The number of deliveries after which a message moves to the dead-letter queue.
   * @defaultValue `10`
   */
  readonly maxReceiveCount?: number;
  /**
   * The bodies of the initial messages. In a FIFO queue they form the message group `initial`.
   * @defaultValue `[]`
   */
  readonly messages?: readonly string[];
}

export interface SqsSettings {
  /**
   * The queues that exist from the start: a list of names, or options for each name. A name that ends in `.fifo` creates
   * a FIFO queue.
   * @defaultValue `[]`
   */
  readonly queues?: readonly string[] | Readonly<Record<string, SqsQueueOptions>>;
  /**
   * The probability that a standard queue repeats a delivery within a second, even if the message has been deleted.
   * @defaultValue `0.01`
   */
  readonly duplicates?: number;
  /**
   * The probability that a standard queue lets later messages overtake a message.
   * @defaultValue `0.1`
   */
  readonly reorder?: number;
}

export const SQS_SETTINGS: OptionFields<SqsSettings> = { queues: true, duplicates: true, reorder: true };

const QUEUE: OptionFields<SqsQueueOptions> = {
  visibilityTimeout: true,
  delay: true,
  retention: true,
  waitTime: true,
  contentBasedDeduplication: true,
  deadLetterQueue: true,
  maxReceiveCount: true,
  messages: true,
};

const DURATIONS = [
  ['visibilityTimeout', 'VisibilityTimeout'],
  ['delay', 'DelaySeconds'],
  ['retention', 'MessageRetentionPeriod'],
  ['waitTime', 'ReceiveMessageWaitTimeSeconds'],
] as const;

const QUEUE_NAME = 'a queue name: up to 80 letters, digits, hyphens and underscores, with .fifo for a FIFO queue';

function attributesFrom(name: string, given: SqsQueueOptions, where: string): ReadonlyMap<string, string> {
  const attributes = new Map<string, string>();
  for (const [option, attribute] of DURATIONS) {
    if (given[option] === undefined) continue;
    const seconds = parseDuration(given[option], `${where}.${option}`) / SECOND;
    const [least, most] = RANGES[attribute];
    if (!Number.isInteger(seconds) || seconds < least || seconds > most)
      throw new ConfigError(`${where}.${option}`, given[option], `whole seconds from '${least}s' to '${most}s'`);
    attributes.set(attribute, String(seconds));
  }
  if (booleanFrom(given.contentBasedDeduplication ?? false, `${where}.contentBasedDeduplication`)) {
    if (!isFifo(name))
      throw new ConfigError(
        `${where}.contentBasedDeduplication`,
        true,
        `false, or a FIFO queue, such as '${name}.fifo'`,
      );
    attributes.set('ContentBasedDeduplication', 'true');
  }
  return attributes;
}

function redriveFrom(name: string, given: SqsQueueOptions, where: string): Queue['redrive'] {
  const { deadLetterQueue: queue, maxReceiveCount = 10 } = given;
  if (queue === undefined && given.maxReceiveCount === undefined) return undefined;
  if (typeof queue !== 'string' || !isQueueName(queue) || queue === name || isFifo(queue) !== isFifo(name)) {
    const example = name.replace(/(\.fifo)?$/, '-dead$1');
    throw new ConfigError(
      `${where}.deadLetterQueue`,
      queue,
      `the name of another queue of the same type, such as '${example}'`,
    );
  }
  if (!Number.isInteger(maxReceiveCount) || maxReceiveCount < 1 || maxReceiveCount > MAX_RECEIVE_COUNT)
    throw new ConfigError(`${where}.maxReceiveCount`, maxReceiveCount, `an integer from 1 to ${MAX_RECEIVE_COUNT}`);
  return { queue, maxReceiveCount };
}

/**
 * Returns a function that creates the broker of a run.
 * @throws ConfigError if an option is invalid.
 */
export function brokerFactory(settings: SqsSettings, product: string): (now: number) => Broker {
  const { queues = [], duplicates = 0.01, reorder = 0.1 } = settings;
  for (const [name, value] of Object.entries({ duplicates, reorder }))
    if (typeof value !== 'number' || !(value >= 0 && value <= 1))
      throw new ConfigError(`${product}.${name}`, value, 'a probability from 0 to 1');
  const plans = namedEntries(queues, `${product}.queues`, isQueueName, QUEUE_NAME).map(([name, given]) => {
    const where = `${product}.queues.${name}`;
    const { messages = [] } = checkOptions(given, QUEUE, where);
    listFrom(
      messages,
      `${where}.messages`,
      isMessageBody,
      'a list of non-empty strings; use JSON.stringify for other values',
    );
    return { name, messages, attributes: attributesFrom(name, given, where), redrive: redriveFrom(name, given, where) };
  });
  return (now) => {
    const broker = new Broker({ duplicates, reorder });
    for (const { redrive } of plans) if (redrive) broker.queues.set(redrive.queue, new Queue(redrive.queue, now));
    for (const { name, messages, attributes, redrive } of plans) {
      const queue = new Queue(name, now);
      broker.configure(queue, attributes);
      queue.redrive = redrive;
      for (const [i, body] of messages.entries()) {
        const ids = queue.isFifo && { groupId: 'initial', deduplicationId: `initial-${i}` };
        queue.send({ body, attributes: [], systemAttributes: [], ...ids }, now);
      }
      broker.queues.set(name, queue);
    }
    return broker;
  };
}
