/** Saves and restores queues, and lists the messages that have entered them. The ids of messages are never used again. */
import type { Change, SavedState, ServiceState } from '../../../programs/clients/load/service-state.ts';
import { parseIfJson } from '../../base/row-values.ts';
import { UndoLog } from '../../base/undo-log.ts';
import type { Broker } from './broker.ts';
import type { Message, Progress, Queue } from './queue.ts';

interface SavedMessage {
  readonly queue: Queue;
  /** Undefined if the message was not in the queue. */
  readonly progress: Progress | undefined;
}

type Settings = Pick<Queue, 'attributes' | 'tags' | 'redrive' | 'modified' | 'purgedAt' | 'purgeEndsAt'>;

const copySettings = ({ attributes, tags, redrive, modified, purgedAt, purgeEndsAt }: Settings): Settings => ({
  attributes: new Map(attributes),
  tags: new Map(tags),
  redrive,
  modified,
  purgedAt,
  purgeEndsAt,
});

function progressOf({ visibleAt, receiveCount, firstReceivedAt, receivedAt, purgeAt }: Progress): Progress {
  return { visibleAt, receiveCount, firstReceivedAt, receivedAt, purgeAt };
}

function changeOf({ name }: Queue, { body, attributes, groupId }: Message): Change {
  const values = attributes.map(([key, { StringValue, BinaryValue }]) => [key, StringValue ?? BinaryValue]);
  const after = { body: parseIfJson(body), attributes: Object.fromEntries(values) as unknown };
  return { table: name, after: groupId === undefined ? after : { ...after, groupId } };
}

export class BrokerState implements ServiceState {
  readonly kind = 'messages';
  private readonly broker: Broker;
  private readonly now: () => number;
  private readonly soon: (act: () => void) => void;
  private readonly log = new UndoLog<Message, SavedMessage>();

  /** `soon` runs a function in the server's own event. */
  constructor(broker: Broker, now: () => number, soon: (act: () => void) => void) {
    this.broker = broker;
    this.now = now;
    this.soon = soon;
  }

  save(): SavedState {
    const { broker } = this;
    const savedAt = this.now();
    const queues = new Map([...broker.queues.values()].map((queue) => [queue, copySettings(queue)]));
    const deletedAt = new Map(broker.deletedAt);
    const moves = broker.moves.length;
    // A message that is delayed or in flight gets back the time that it had left, even if nothing has touched it.
    const hidden = [...queues.keys()].flatMap((queue) =>
      queue.all(savedAt).flatMap((one) => (one.visibleAt > savedAt ? [[one, queue, progressOf(one)] as const] : [])),
    );
    broker.beforeChange = (queue, message, isNew) =>
      this.log.record(message, () => ({ queue, progress: isNew ? undefined : progressOf(message) }));
    for (const queue of queues.keys()) queue.beforeChange = broker.beforeChange;
    return this.log.save({
      changes: (touched) =>
        [...touched].flatMap(([one, { queue, progress }]) => (progress ? [] : changeOf(queue, one))),
      restore: (touched) => {
        const messages = new Map(touched);
        for (const [message, queue, progress] of hidden)
          messages.set(message, {
            queue,
            progress: { ...progress, visibleAt: progress.visibleAt + this.now() - savedAt },
          });
        this.restoreMessages(messages);
        broker.queues.clear();
        for (const [queue, settings] of queues)
          broker.queues.set(queue.name, Object.assign(queue, copySettings(settings)));
        broker.deletedAt = new Map(deletedAt);
        broker.moves.length = moves;
      },
    });
  }

  private restoreMessages(messages: ReadonlyMap<Message, SavedMessage>): void {
    const byQueue = new Map<Queue, Map<Message, Progress | undefined>>();
    for (const [message, { queue, progress }] of messages)
      byQueue.set(queue, (byQueue.get(queue) ?? new Map<Message, Progress | undefined>()).set(message, progress));
    for (const [queue, own] of byQueue) {
      // The long polls can continue only in the server's own event.
      const waiters = [...queue.waiters];
      queue.waiters.clear();
      queue.restore(own);
      for (const waiter of waiters) queue.waiters.add(waiter);
      if (waiters.length > 0 && queue.nextAt() < Infinity) this.soon(() => queue.wake());
    }
  }
}
