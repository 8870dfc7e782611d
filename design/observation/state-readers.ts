/** State readers for checks. Each takes nodes and returns a function that reads their state at the end of a run, or undefined if they are down. */
import type { DirtyState } from '../../models/cache/dirty-keys.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import type { DiskView, NodeRef, RunView } from '../../sim/index.ts';
import type { CourierState } from '../../models/applications/courier.ts';
import type { PaymentsState } from '../../models/applications/payments.ts';
import type { WarehouseState } from '../../models/applications/warehouse.ts';
import { valuesIn, type EngineStoreState } from '../../models/engines/engine-store.ts';
import type { EngineState, StorageEngine } from '../../models/engines/engine.ts';
import type { EventStoreState } from '../../models/event-sourcing/event-store.ts';
import { ASKED } from '../../models/event-sourcing/stored-event.ts';
import { hasFollowed } from '../../models/event-sourcing/subscription-position.ts';
import type { TrackedView } from '../../models/event-sourcing/tracked-view.ts';
import { rowsAfter } from '../../models/isolation/replicated-database.ts';
import type { TransactionalStoreState } from '../../models/isolation/transactional-store.ts';
import { messagesIn, recordsIn } from '../../models/log/log-inspection.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import type { KvStoreState } from '../../models/storage/kv-store.ts';
import { sentKeyOf } from '../../models/storage/without-deduplication.ts';
import type { EventSourceState } from '../../models/streaming/event-source.ts';
import type { WebhookReceiverState } from '../../models/webhooks/webhook-receiver.ts';

function primaryAmong(nodes: readonly NodeRef[], view: RunView): ReplicaState | undefined {
  const states = nodes.flatMap((node) => view.state<ReplicaState>(node) ?? []);
  return states.filter(({ role }) => role === 'primary').sort((a, b) => b.term - a.term)[0];
}

/** Returns the most up-to-date replica, if some nodes are destroyed and all others run. */
function bestSurvivor(nodes: readonly NodeRef[], view: RunView): ReplicaState | undefined {
  const left = nodes.filter((node) => view.node(node).status !== 'gone');
  const states = left.flatMap((node) => view.state<ReplicaState>(node) ?? []);
  if (left.length === nodes.length || states.length < left.length) return undefined;
  return states.sort((a, b) => b.term - a.term || b.log.length - a.log.length)[0];
}

/** Reads every key and value, including overwritten ones, in the log of the primary with the highest term. */
export const replicatedLog =
  (nodes: readonly NodeRef[]) =>
  (view: RunView): readonly (readonly [string, unknown])[] | undefined => {
    const log = (primaryAmong(nodes, view) ?? bestSurvivor(nodes, view))?.log;
    return log && rowsInLog(log);
  };

export const rowsInLog = (log: ReplicaState['log']): readonly (readonly [string, unknown])[] =>
  log.flatMap(({ command, rows = [] }) =>
    command !== undefined && 'value' in command ? [[command.key, command.value] as const] : rows,
  );

/** Reads the values of a store together with those that a `writeBehind` cache has yet to flush. */
export const withUnflushed =
  (cache: NodeRef, ...shards: readonly ((view: RunView) => Iterable<readonly [string, unknown]> | undefined)[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const stored = shards.map((rows) => rows(view));
    if (stored.includes(undefined)) return undefined;
    const dirty = [...(view.state<DirtyState>(cache)?.dirty ?? [])].map(([key, { value }]) => [key, value] as const);
    return new Map([...stored.flatMap((rows = []) => [...rows]), ...dirty]);
  };

/** Reads the stream and the data of each event in an `eventStore`. */
export const storedEvents =
  (node: NodeRef) =>
  (view: RunView): readonly (readonly [string, unknown])[] | undefined => {
    const events = view.state<EventStoreState>(node)?.events;
    return events && [...events.values()].map(({ stream, data }) => [stream, data]);
  };

/** Reads the key and the body of each message in the partitions of a log. */
export const loggedMessages =
  (brokers: readonly NodeRef[], partitions: readonly string[]) =>
  (view: RunView): readonly (readonly [string, unknown])[] | undefined => {
    const logs = partitions.map((partition) => recordsIn(view, brokers, partition));
    if (logs.includes(undefined)) return undefined;
    return logs.flatMap((log = []) => log.map(({ message }) => [message.key, message.body] as const));
  };

/** Reads the value of each key in a `kvStore`, or in several that are shards of one store. */
export const storedValues =
  (...nodes: readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const values = nodes.map((node) => view.state<KvStoreState>(node)?.values);
    return values.includes(undefined) ? undefined : new Map(values.flatMap((some) => [...(some ?? [])]));
  };

/** Reads the value of each key in an `engineStore`, or in several that are shards of one store. */
export const engineValues =
  <S extends EngineState>(engine: StorageEngine<S>, ...nodes: readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const values = nodes.map((node) => {
      const state = view.state<EngineStoreState<S>>(node)?.engine;
      return state && valuesIn(engine, state, view.node(node).disk as DiskView);
    });
    return values.includes(undefined) ? undefined : new Map(values.flatMap((some) => [...(some ?? [])]));
  };

/** Reads the value of each row in a `transactionalStore`, or in the current primary of a `replicatedDatabase`. */
export const storedRows =
  (database: NodeRef | readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const nodes = [database].flat();
    if (nodes.length > 1) {
      const log = (primaryAmong(nodes, view) ?? bestSurvivor(nodes, view))?.log;
      return log && rowsAfter(log);
    }
    const rows = view.state<TransactionalStoreState>(nodes[0] as NodeRef)?.table.rows;
    return rows && new Map([...rows].map(([key, versions]) => [key, versions.at(-1)?.value ?? null]));
  };

/** Reads the request id of each effect that an `inboxWorker` has recorded in its database under the name `effect`. */
export const inboxEffects =
  (database: NodeRef | readonly NodeRef[], effect: string) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const rows = storedRows(database)(view);
    const begins = `${effect}/`;
    return (
      rows &&
      [...rows].flatMap(([key, times]) =>
        key.startsWith(begins) ? Array<string>(Number(times)).fill(idOf(key.slice(begins.length))) : [],
      )
    );
  };

/** Reads the request id of each effect at a `webhookReceiver`. */
export const receivedWebhooks =
  (node: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined =>
    view.state<WebhookReceiverState>(node)?.effects.map(idOf);

/** Reads the request id of each output message of a `logProcessor`. */
export const processorOutputs =
  (brokers: readonly NodeRef[], partitions: readonly string[]) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined =>
    messagesIn(view, brokers, partitions)?.map(({ body }) => idOf(String(body)));

/** Reads the distinct request ids of the events in an `eventSource`. */
export const streamedEvents =
  (node: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const known = view.state<EventSourceState>(node)?.known;
    return known && [...new Set([...known].map(idOf))];
  };

/** Reads the request ids for which a `courier` has sent something. A parcel and a letter for one request count once, but a repeat counts again. */
export const courierDeliveries =
  (node: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const sent = view.state<CourierState>(node)?.sent;
    if (sent === undefined) return undefined;
    const keys = [...sent.keys()].map(sentKeyOf);
    const repeats = [...Map.groupBy(keys, String).values()].flatMap((same) => same.slice(1));
    return [...new Set(keys.map(idOf)), ...repeats.map(idOf)];
  };

/** Reads the request id of each charge at a `payments` service. An id appears once per charge. */
export const charges =
  (node: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const charged = view.state<PaymentsState>(node)?.charged;
    return charged && [...charged].flatMap(([order, times]) => Array<string>(times).fill(idOf(order)));
  };

/** Reads the request id of each item that a `warehouse` has sold. */
export const soldItems =
  (node: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const sold = view.state<WarehouseState>(node)?.sold;
    return sold && [...sold].map((order) => idOf(order));
  };

/** Reads the request id of each event that `latestValues` shows, or that a later event of its stream has replaced. */
export const projectedEvents =
  (node: NodeRef, store: NodeRef) =>
  (view: RunView, idOf = requestIdOf): readonly string[] | undefined => {
    const projection = view.state<TrackedView<ReadonlyMap<string, unknown>>>(node);
    const stored = view.state<EventStoreState>(store)?.events;
    if (projection === undefined || stored === undefined) return undefined;
    const events = [...stored.values()].filter(({ type }) => type === ASKED);
    const shown = new Map<string, number>();
    for (const { stream, version, position, data } of events) {
      const isShown = projection.view.has(stream) && projection.view.get(stream) === data;
      if (isShown && hasFollowed(projection.followed, position))
        shown.set(stream, Math.max(version, shown.get(stream) ?? 0));
    }
    return events.flatMap(({ id, stream, version }) => (version <= (shown.get(stream) ?? -1) ? idOf(id) : []));
  };
