/**
 * Checks first-in, first-out (FIFO) delivery within an ordering group, such as a producer, a key or a partition.
 *
 * Producers must record `publish` operations and consumers `process` operations, each with the message id as input.
 * overtaken-message.ts has the definition.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, RunView } from '../core/check.ts';
import { messageIdOf as idOf, misnamedPublishes, nameList, requestBehind } from '../core/operation-names.ts';
import type { Verdict } from '../core/verdict.ts';
import { checkMessageOrder, type Publication } from './overtaken-message.ts';

export interface MessageOrderOptions {
  /**
   * Returns the ordering group of a message, or undefined if the message may arrive in any order.
   * @defaultValue The producer.
   */
  readonly orderingKey?: (publish: Operation) => string | undefined;
  /**
   * If several subscribers each receive every message, the one to check, identified by the key of its `process`
   * operations.
   * @defaultValue All subscribers.
   */
  readonly subscriber?: string;
  /**
   * The name of the operation that publishes a message, or several names. `requestMix` records `write` or `do`.
   * @defaultValue `'publish'`
   */
  readonly published?: string | readonly string[];
  /**
   * Returns the ids of dead-lettered messages. They are exempt, because a consumer that received one earlier may still
   * process it after later messages.
   * @defaultValue None.
   */
  readonly deadLettered?: (view: RunView) => Iterable<string>;
  /**
   * The title of the check.
   * @defaultValue `'messages of one producer are processed in order'`
   */
  readonly name?: string;
}

const MESSAGE_ORDER_OPTIONS: OptionFields<MessageOrderOptions> = {
  orderingKey: true,
  subscriber: true,
  published: true,
  deadLettered: true,
  name: true,
};

/**
 * Checks FIFO message order: no message is processed before one that was published earlier in the same ordering group.
 * A job takes effect when it completes, or at any time during the job if another node responded to it.
 */
export function messageOrder(options: MessageOrderOptions = {}): Check {
  checkOptions(options, MESSAGE_ORDER_OPTIONS, 'messageOrder');
  const {
    orderingKey = ({ client }) => client,
    subscriber,
    deadLettered = () => [],
    name = 'messages of one producer are processed in order',
  } = options;
  const published = nameList(options.published ?? 'publish', 'messageOrder.published');
  const verdict = (view: RunView): Verdict => {
    const exempt = new Set([...deadLettered(view)].flatMap((id) => [id, requestBehind(id)]));
    const publishes = view.operations.filter(({ f }) => published.includes(f));
    const attempts = Map.groupBy(publishes, idOf);
    const publicationOf = (publish: Operation): Publication => ({
      id: idOf(publish),
      group: exempt.has(idOf(publish)) ? undefined : orderingKey(publish),
      sent: publish.invoked,
      acknowledged: publish.outcome === 'ok' ? publish.completed : Infinity,
      operation: publish.id,
    });
    const outcome = checkMessageOrder(
      view.operations.filter(({ f, key }) => f === 'process' && key === (subscriber ?? key)),
      // A queue without deduplication derives the message id from that of the request.
      (job) => (attempts.get(idOf(job)) ?? attempts.get(requestBehind(idOf(job))) ?? []).map(publicationOf),
    );
    const result = { check: name, kind: 'history', ...outcome } as const;
    if (outcome.status !== 'undecided') return result;
    const why = subscriber === undefined ? outcome.message : `${outcome.message} for ${subscriber}`;
    const misnamed = misnamedPublishes(published, view.operations);
    return { ...result, message: misnamed === undefined ? why : `${why}: ${misnamed}` };
  };
  return {
    name,
    kind: 'history',
    promise: 'no message overtakes one that was published before it',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}
