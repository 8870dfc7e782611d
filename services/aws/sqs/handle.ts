/** Lets checks read the messages in SQS. */
import { reportRead, StateUnavailable } from '../../../sim/check/final-state.ts';
import { suggestion } from '../http/options.ts';
import type { Broker } from './broker.ts';
import { stateOf, type Message } from './queue.ts';

/** A message that has been neither deleted nor discarded. */
export interface SqsMessage {
  readonly id: string;
  readonly body: string;
  /** A `dead-letter` has moved to the queue's dead-letter queue, and is still there. */
  readonly state: 'visible' | 'delayed' | 'in-flight' | 'dead-letter';
  readonly receiveCount: number;
  /** The values of the message attributes. Binary values are in Base64. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly groupId: string | undefined;
}

/** Reads SQS in a check, even if its machine is down. A check that names a missing queue is undecided. */
export interface SqsHandle {
  /** Returns the names of the queues, sorted. */
  queues(): readonly string[];
  /** Returns the messages of a queue in the order of their arrival, followed by its dead letters. */
  messages(queue: string): readonly SqsMessage[];
}

const messageOf = (
  { id, body, receiveCount, attributes, groupId }: Message,
  state: SqsMessage['state'],
): SqsMessage => ({
  id,
  body,
  state,
  receiveCount,
  groupId,
  attributes: Object.fromEntries(
    attributes.map(([name, value]) => [name, value.StringValue ?? value.BinaryValue ?? '']),
  ),
});

export function sqsHandle(broker: Broker, machine: string, time: () => number): SqsHandle {
  const whyEmpty = (): string | undefined =>
    broker.isUsed ? undefined : `no client has sent or received a message through ${machine}`;
  return {
    queues() {
      reportRead(broker.queues.size > 0 ? undefined : whyEmpty());
      return [...broker.queues.keys()].sort();
    },
    messages(name) {
      const queue = broker.queues.get(name);
      const now = time();
      if (queue === undefined)
        throw new StateUnavailable(`${machine} has no queue ${name}${suggestion(name, broker.queues.keys())}`);
      reportRead(whyEmpty(), name);
      const dead =
        broker
          .deadLettersOf(queue)
          ?.all(now)
          .filter(({ source }) => source === name) ?? [];
      return [
        ...queue.all(now).map((message) => messageOf(message, stateOf(message, now))),
        ...dead.map((message) => messageOf(message, 'dead-letter')),
      ];
    },
  };
}
