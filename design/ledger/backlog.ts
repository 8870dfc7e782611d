/** Reads the work that still waits in queues, outboxes and logs. */
import { sum } from '../../sim/base/collections.ts';
import type { Micros, NodeRef, RunView } from '../../sim/index.ts';
import type { DirtyState } from '../../models/cache/dirty-keys.ts';
import type { EventStoreState } from '../../models/event-sourcing/event-store.ts';
import { hasFollowed } from '../../models/event-sourcing/subscription-position.ts';
import type { ReactorState } from '../../models/event-sourcing/reaction.ts';
import type { GroupCoordinatorState } from '../../models/log/group-state.ts';
import { leadingReplica, recordsIn } from '../../models/log/log-inspection.ts';
import type { LogConsumerState, PartitionCursor } from '../../models/log/partition-reader.ts';
import { eventsIn } from '../../models/outbox/outbox-event.ts';
import type { QueueState } from '../../models/queue/queue-state.ts';
import type { WebhookReceiverState } from '../../models/webhooks/webhook-receiver.ts';
import type { WebhookSenderState } from '../../models/webhooks/webhook-sender.ts';
import { processorOutputs, storedRows } from '../observation/state-readers.ts';

/** A place where accepted work can wait. */
export type BacklogSource =
  | QueueBacklog
  | { readonly kind: 'webhooks' | 'endpoint' | 'write-back'; readonly node: NodeRef }
  | { readonly kind: 'outbox'; readonly database: readonly NodeRef[]; readonly relay?: NodeRef }
  | { readonly kind: 'reactor'; readonly node: NodeRef; readonly store: NodeRef; readonly type: string }
  | ProcessorBacklog;

export interface QueueBacklog {
  readonly kind: 'queue';
  readonly node: NodeRef;
  /** The workers that consume it, if they are known. */
  readonly consumers?: readonly NodeRef[];
  readonly maxAttempts?: number;
  readonly visibilityTimeout?: Micros;
  /** Where a message goes after its last attempt: to another queue, or to the broker's own list. Without it, the message is dropped. */
  readonly deadLetters?: QueueBacklog | 'kept';
  /** Set if it receives nothing but the dead letters of other queues. */
  readonly isDeadLetterQueue?: true;
}

/** The partitions of a log, and the brokers that hold them. */
export interface Topic {
  readonly brokers: readonly NodeRef[];
  readonly partitions: readonly string[];
}

export interface ProcessorBacklog {
  readonly kind: 'processor';
  readonly group: string;
  readonly members: readonly NodeRef[];
  readonly coordinator: NodeRef;
  readonly brokers: readonly NodeRef[];
  readonly input: readonly string[];
  readonly output: readonly string[];
  /** The name of its log, if it commits offsets before it makes its calls. */
  readonly commitsFirst?: string;
  /** The queue, or the publisher and the topic, that gets a message after its last attempt. */
  readonly deadLetters?: { readonly node: NodeRef; readonly topic?: Topic };
  readonly overloadAdvice?: string;
}

/** Returns the name of a source in messages, the nodes that store its work, and those that process it, if they are known. */
export function partiesOf(source: BacklogSource): {
  readonly name: string;
  readonly keepers: readonly NodeRef[];
  readonly consumers: readonly NodeRef[] | undefined;
} {
  switch (source.kind) {
    case 'queue':
      return { name: source.node.id, keepers: [source.node], consumers: source.consumers };
    case 'outbox': {
      const { database, relay } = source;
      return { name: relay?.id ?? 'the outbox', keepers: database, consumers: relay && [relay] };
    }
    case 'reactor':
      return { name: source.node.id, keepers: [source.store], consumers: [source.node] };
    case 'processor':
      return { name: source.group, keepers: source.brokers, consumers: source.members };
    default:
      return { name: source.node.id, keepers: [source.node], consumers: [source.node] };
  }
}

/** Returns the ids of the work that waits for its turn, or undefined if the source is down. A queue's deliveries in flight do not wait. */
export function waitingIn(source: BacklogSource, view: RunView): readonly string[] | undefined {
  switch (source.kind) {
    case 'queue':
      return view.state<QueueState>(source.node)?.ready.map(({ id }) => id);
    case 'webhooks': {
      const pending = view.state<WebhookSenderState>(source.node)?.pending;
      return pending && [...pending.keys()];
    }
    case 'write-back':
      return [...(view.state<DirtyState>(source.node)?.dirty.values() ?? [])].map(({ value }) => String(value));
    case 'endpoint':
      return view.state<WebhookReceiverState>(source.node)?.unstored ?? [];
    case 'outbox': {
      const rows = storedRows(source.database)(view);
      return rows && eventsIn([...rows]).map(({ id }) => id);
    }
    case 'reactor':
      return unhandledEvents(source, view);
    case 'processor':
      return unprocessedMessages(source, view);
  }
}

/** Returns the ids of the messages in a topic, or undefined while a partition has no leader. */
export function idsIn({ brokers, partitions }: Topic, view: RunView): ReadonlySet<string> | undefined {
  const logs = partitions.map((partition) => recordsIn(view, brokers, partition));
  return logs.includes(undefined)
    ? undefined
    : new Set(logs.flatMap((log = []) => log.map(({ message }) => message.id)));
}

/** Returns the number of messages in a topic that are above the high watermark. */
export const unreplicatedIn = ({ brokers, partitions }: Topic, view: RunView): number =>
  sum(
    partitions
      .flatMap((partition) => leadingReplica(view, brokers, partition) ?? [])
      .map(({ log, highWatermark }) => log.length - highWatermark),
  );

function unhandledEvents(source: BacklogSource & { kind: 'reactor' }, view: RunView): readonly string[] | undefined {
  const reactor = view.state<ReactorState>(source.node);
  const store = view.state<EventStoreState>(source.store);
  if (reactor === undefined || store === undefined) return undefined;
  const unread = [...store.events.values()].filter(
    ({ type, position }) => type === source.type && !hasFollowed(reactor.followed, position),
  );
  return [...unread.map(({ id }) => id), ...(reactor.unfinished ?? [])];
}

/** Returns the positions in a partition of the members that are up and own it. */
export const cursorsIn = (
  partition: string,
  { members }: ProcessorBacklog,
  view: RunView,
): readonly PartitionCursor[] =>
  members
    .filter((member) => view.node(member).status === 'up')
    .flatMap((member) => view.state<LogConsumerState>(member)?.partitions[partition] ?? []);

function unprocessedMessages(source: ProcessorBacklog, view: RunView): readonly string[] | undefined {
  const { group, members, coordinator, brokers, input, output } = source;
  const groups = view.state<GroupCoordinatorState>(coordinator)?.groups;
  if (groups === undefined) return undefined;
  const ids: string[] = [];
  for (const partition of input) {
    const log = recordsIn(view, brokers, partition);
    if (log === undefined) return undefined;
    // A member that commits first may still be working on messages below the committed offset.
    const cursors = members.flatMap((member) => view.state<LogConsumerState>(member)?.partitions[partition] ?? []);
    const positions = cursors.map(({ processed, written }) => Math.min(processed, written?.offset ?? processed));
    // The committed offset can be seconds behind, and matters only to the next owner.
    const isOwned = cursorsIn(partition, source, view).length > 0;
    const next = Math.min(isOwned ? Infinity : (groups[group]?.committed[partition] ?? 0), ...positions);
    for (const { offset, message } of log) if (offset >= next) ids.push(message.id);
  }
  // The offsets of a transaction can be committed before its results are visible.
  const visible = new Set(processorOutputs(brokers, output)(view, String));
  for (const partition of output)
    for (const { message } of leadingReplica(view, brokers, partition)?.log ?? [])
      if (!visible.has(String(message.body))) ids.push(String(message.body));
  return ids;
}
