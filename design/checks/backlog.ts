/** Reads the work that still waits in queues, outboxes and logs when a run ends. Checks report it as pending, not as lost. */
import type { NodeRef, RunView } from '../../sim/index.ts';
import type { EventStoreState } from '../../models/event-sourcing/event-store.ts';
import { hasFollowed } from '../../models/event-sourcing/subscription-position.ts';
import type { ReactorState } from '../../models/event-sourcing/reaction.ts';
import type { GroupCoordinatorState } from '../../models/log/group-state.ts';
import { leadingReplica } from '../../models/log/log-inspection.ts';
import type { LogConsumerState } from '../../models/log/partition-reader.ts';
import { eventsIn } from '../../models/outbox/outbox-event.ts';
import type { Delivery, QueueState } from '../../models/queue/queue-state.ts';
import type { WebhookReceiverState } from '../../models/webhooks/webhook-receiver.ts';
import type { WebhookSenderState } from '../../models/webhooks/webhook-sender.ts';
import { storedRows } from './state-readers.ts';
import { requestIdOf } from './request-scope.ts';
import { FOREVER } from '../core/special-values.ts';

/** A place where accepted work can wait. */
export type BacklogSource =
  | { readonly kind: 'queue' | 'webhooks' | 'endpoint'; readonly node: NodeRef }
  | { readonly kind: 'outbox'; readonly database: readonly NodeRef[] }
  | { readonly kind: 'reactor'; readonly node: NodeRef; readonly store: NodeRef; readonly type: string }
  | ProcessorBacklog;

interface ProcessorBacklog {
  readonly kind: 'processor';
  readonly group: string;
  readonly members: readonly NodeRef[];
  readonly coordinator: NodeRef;
  readonly brokers: readonly NodeRef[];
  readonly input: readonly string[];
  readonly output: readonly string[];
}

/** Returns the ids of the client requests that wait in any of `sources`, or undefined if one of them is down and cannot be read. */
export function pendingRequests(view: RunView, sources: readonly BacklogSource[]): ReadonlySet<string> | undefined {
  const pending = new Set<string>();
  for (const source of sources) {
    const ids = waitingIn(source, view);
    if (ids === undefined) return undefined;
    for (const id of ids) pending.add(requestIdOf(id));
  }
  return pending;
}

function waitingIn(source: BacklogSource, view: RunView): Iterable<string> | undefined {
  switch (source.kind) {
    case 'queue':
      return deliverableMessages(source.node, view);
    case 'webhooks':
      return view.state<WebhookSenderState>(source.node)?.pending.keys();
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

/** Returns the messages that a queue can still deliver. Without redelivery, a message whose job has failed stays in flight permanently. */
export function deliverableMessages(queue: NodeRef, view: RunView): readonly string[] | undefined {
  const state = view.state<QueueState>(queue);
  if (state === undefined) return undefined;
  const jobs = view.operations.filter(({ f, key }) => f === 'process' && key === queue.id);
  const lastOutcomes = new Map(jobs.map(({ input, outcome }) => [input, outcome]));
  // The deadline is below FOREVER if the broker's wall clock is behind.
  const isAbandoned = ({ message, visibleAt }: Delivery): boolean =>
    visibleAt >= FOREVER / 2 && ['fail', 'info'].includes(lastOutcomes.get(message.id) ?? '');
  const inFlight = Object.values(state.inFlight).filter((delivery) => !isAbandoned(delivery));
  return [...state.ready, ...inFlight.map(({ message }) => message)].map(({ id }) => id);
}

function unhandledEvents(source: BacklogSource & { kind: 'reactor' }, view: RunView): readonly string[] | undefined {
  const [reactor, store] = [view.state<ReactorState>(source.node), view.state<EventStoreState>(source.store)];
  if (reactor === undefined || store === undefined) return undefined;
  const unread = [...store.events.values()].filter(
    ({ type, position }) => type === source.type && !hasFollowed(reactor.followed, position),
  );
  return [...unread.map(({ id }) => id), ...(reactor.unfinished ?? [])];
}

function unprocessedMessages(source: ProcessorBacklog, view: RunView): readonly string[] | undefined {
  const { group, members, coordinator, brokers, input, output } = source;
  const groups = view.state<GroupCoordinatorState>(coordinator)?.groups;
  if (groups === undefined) return undefined;
  const ids: string[] = [];
  for (const partition of input) {
    const log = leadingReplica(view, brokers, partition)?.log;
    if (log === undefined) return undefined;
    // A member that commits first may still be working on messages below the committed offset.
    const cursors = members.flatMap((member) => view.state<LogConsumerState>(member)?.partitions[partition] ?? []);
    const next = Math.min(groups[group]?.committed[partition] ?? 0, ...cursors.map(({ processed }) => processed));
    for (const { offset, message } of log) if (offset >= next) ids.push(message.id);
  }
  // The offsets of a transaction can be committed before its results are visible.
  for (const partition of output)
    for (const { message } of leadingReplica(view, brokers, partition)?.log ?? []) ids.push(String(message.body));
  return ids;
}
