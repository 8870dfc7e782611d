/**
 * Checks first-in, first-out (FIFO) delivery within an ordering group, such as a producer, a key or a partition.
 *
 * Only the first time that a message is processed counts, because a redelivery may arrive at any time. Producers must
 * record `publish` operations and consumers `process` operations, each with the message id as input. The check takes
 * O(n log n).
 */
import { clientText } from '../../history/client-groups.ts';
import { appendTo } from '../../base/collections.ts';
import { checkOptions, renamedTo, type OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, RunView } from '../core/check.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import { messageIdOf as idOf, misnamedPublishes, nameList, requestBehind } from '../core/operation-names.ts';
import type { Verdict } from '../core/verdict.ts';
import { plural } from '../core/plural.ts';

export interface MessageOrderOptions {
  /**
   * Returns the ordering group of a message, or undefined if the message may arrive in any order.
   * @defaultValue The producer.
   */
  readonly orderingKey?: (publish: Operation) => string | undefined;
  /** @deprecated Use `orderingKey`. */
  readonly lane?: (publish: Operation) => string | undefined;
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
  /** @deprecated Use `deadLettered`. */
  readonly setAside?: (view: RunView) => Iterable<string>;
  /**
   * The title of the check.
   * @defaultValue `'messages of one producer are processed in order'`
   */
  readonly name?: string;
}

const MESSAGE_ORDER_OPTIONS: OptionFields<MessageOrderOptions> = {
  orderingKey: true,
  lane: renamedTo('orderingKey'),
  subscriber: true,
  published: true,
  deadLettered: true,
  setAside: renamedTo('deadLettered'),
  name: true,
};

interface Message {
  readonly publish: Operation;
  readonly process: Operation;
}

/**
 * Checks FIFO message order: no message is processed before one that was published earlier in the same ordering group.
 */
export function messageOrder(given: MessageOrderOptions = {}): Check {
  const options = checkOptions(given, MESSAGE_ORDER_OPTIONS, 'messageOrder');
  const {
    orderingKey = ({ client }) => client,
    subscriber,
    deadLettered = () => [],
    name = 'messages of one producer are processed in order',
  } = options;
  const published = nameList(options.published ?? 'publish', 'messageOrder.published');
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const aside = new Set([...deadLettered(view)].flatMap((id) => [id, requestBehind(id)]));
    const kept = (publish: Operation): string | undefined =>
      aside.has(idOf(publish)) ? undefined : orderingKey(publish);
    const lanes = lanesOf(view.operations, published, kept, subscriber);
    let compared = 0;
    for (const [which, messages] of lanes) {
      compared += messages.length;
      const found = overtaken(messages);
      if (found === undefined) continue;
      const { first, second } = found;
      const sentence =
        `${idOf(second.publish)} was published after ${idOf(first.publish)} (${which}), but ${clientText(second.process)} had processed it ` +
        `before ${clientText(first.process)} started on the earlier message`;
      const operations = [first.publish, second.publish, second.process, first.process].map(({ id }) => id);
      const witness = {
        sentence,
        at: first.process.completedAt,
        operations,
        mandatory: operations,
        facts: { lane: which },
      };
      return { ...base, status: 'violated', message: sentence, witness };
    }
    if (compared === 0) {
      const whose = subscriber === undefined ? '' : ` for ${subscriber}`;
      const misnamed = misnamedPublishes(published, view.operations);
      const why = `no message was published and processed${whose}`;
      return notEvaluated({ name, kind: 'history' }, misnamed === undefined ? why : `${why}: ${misnamed}`);
    }
    return {
      ...base,
      status: 'held',
      message: `${plural(compared, 'message')} in ${plural(lanes.size, 'ordering group')}`,
    };
  };
  return {
    name,
    kind: 'history',
    promise: 'no message overtakes one that was published before it',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** Returns the messages that were both acknowledged and processed, by ordering group and in publication order. */
function lanesOf(
  operations: readonly Operation[],
  published: readonly string[],
  lane: (publish: Operation) => string | undefined,
  subscriber: string | undefined,
): Map<string, Message[]> {
  const processed = new Map<string, Operation>();
  for (const op of operations) {
    if (op.f !== 'process' || op.outcome !== 'ok' || (subscriber !== undefined && op.key !== subscriber)) continue;
    const known = processed.get(idOf(op));
    if (known === undefined || op.completed < known.completed) processed.set(idOf(op), op);
  }
  // A queue without deduplication derives the message id from that of the request.
  const derived = new Map([...processed.values()].toReversed().map((op) => [requestBehind(idOf(op)), op]));
  const lanes = new Map<string, Message[]>();
  for (const publish of operations) {
    if (!published.includes(publish.f) || publish.outcome !== 'ok') continue;
    const process = processed.get(idOf(publish)) ?? derived.get(idOf(publish));
    const which = lane(publish);
    if (process === undefined || which === undefined) continue;
    appendTo(lanes, which, { publish, process });
  }
  return lanes;
}

/**
 * Finds two messages of which the later one was definitely processed first. It sweeps in publication order and tracks,
 * among earlier messages, the one whose processing started last.
 */
function overtaken(messages: readonly Message[]): { readonly first: Message; readonly second: Message } | undefined {
  const byEnd = messages.toSorted((a, b) => a.publish.completed - b.publish.completed);
  const byBegin = messages.toSorted((a, b) => a.publish.invoked - b.publish.invoked);
  let next = 0;
  let last: Message | undefined;
  for (const second of byBegin) {
    for (; next < byEnd.length; next++) {
      const earlier = byEnd[next] as Message;
      if (earlier.publish.completed > second.publish.invoked) break;
      if (last === undefined || earlier.process.invoked > last.process.invoked) last = earlier;
    }
    if (last !== undefined && second.process.completed < last.process.invoked) return { first: last, second };
  }
  return undefined;
}
