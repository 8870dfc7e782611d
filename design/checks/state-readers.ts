/** What the checks of a document read at the end of a run, as functions of the nodes that they read it from. */
import type { DiskView, NodeRef, QueueContents, RunView } from '../../sim/index.ts';
import type { CourierState } from '../../models/applications/courier.ts';
import type { PaymentsState } from '../../models/applications/payments.ts';
import { valuesIn, type EngineStoreState } from '../../models/engines/engine-store.ts';
import type { EngineState, StorageEngine } from '../../models/engines/engine.ts';
import { rowsAfter } from '../../models/isolation/replicated-database.ts';
import type { TransactionalStoreState } from '../../models/isolation/transactional-store.ts';
import { messagesIn } from '../../models/log/log-inspection.ts';
import type { QueueState } from '../../models/queue/queue-state.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import type { KvStoreState } from '../../models/storage/kv-store.ts';
import type { EventSourceState } from '../../models/streaming/event-source.ts';
import type { WebhookReceiverState } from '../../models/webhooks/webhook-receiver.ts';
import { requestIdOf } from './request-scope.ts';

/** What clients have written of what the primary of the last term has in its log; undefined without one. Of several groups, each for keys of its own: of all. */
export const replicatedWrites =
  (...groups: readonly (readonly NodeRef[])[]) =>
  (view: RunView): readonly unknown[] | undefined => {
    const values = groups.map((nodes) => logged(nodes, view));
    if (values.includes(undefined)) return undefined;
    // Workers write too, and are no clients.
    const asked = new Set(view.operations.filter(({ f }) => f === 'write').map(({ input }) => input));
    return values.flatMap((some) => some ?? []).filter((value) => asked.has(value));
  };

function primaryAmong(nodes: readonly NodeRef[], view: RunView): ReplicaState | undefined {
  const states = nodes.flatMap((node) => view.state<ReplicaState>(node) ?? []);
  return states.filter(({ role }) => role === 'primary').sort((a, b) => b.term - a.term)[0];
}

function logged(nodes: readonly NodeRef[], view: RunView): readonly unknown[] | undefined {
  return primaryAmong(nodes, view)?.log.flatMap(({ command, rows = [] }) =>
    command !== undefined && 'value' in command ? [command.value] : rows.map(([, value]) => value),
  );
}

/** What each key of a `kvStore` holds, or of several, each for keys of its own. */
export const storedValues =
  (...nodes: readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const values = nodes.map((node) => view.state<KvStoreState>(node)?.values);
    return values.includes(undefined) ? undefined : new Map(values.flatMap((some) => [...(some ?? [])]));
  };

/** The same of `engineStore`s. */
export const engineValues =
  <S extends EngineState>(engine: StorageEngine<S>, ...nodes: readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const values = nodes.map((node) => {
      const state = view.state<EngineStoreState<S>>(node)?.engine;
      return state && valuesIn(engine, state, view.node(node).disk as DiskView);
    });
    return values.includes(undefined) ? undefined : new Map(values.flatMap((some) => [...(some ?? [])]));
  };

/** What a `workQueue` holds. */
export const queuedMessages =
  (node: NodeRef) =>
  (view: RunView): QueueContents | undefined => {
    const state = view.state<QueueState>(node);
    if (state === undefined) return undefined;
    return {
      queued: [...state.ready.map(({ id }) => id), ...Object.keys(state.inFlight)],
      dead: state.dead.map(({ id }) => id),
    };
  };

/** What each row of a `transactionalStore` holds, or of the current primary among the nodes of a `replicatedDatabase`. */
export const storedRows =
  (database: NodeRef | readonly NodeRef[]) =>
  (view: RunView): ReadonlyMap<string, unknown> | undefined => {
    const nodes = [database].flat();
    if (nodes.length > 1) {
      const log = primaryAmong(nodes, view)?.log;
      return log && rowsAfter(log);
    }
    const rows = view.state<TransactionalStoreState>(nodes[0] as NodeRef)?.table.rows;
    return rows && new Map([...rows].map(([key, versions]) => [key, versions.at(-1)?.value ?? null]));
  };

/** The event of each effect that an `inboxWorker` with this `effect` has had in its database. */
export const inboxEffects =
  (database: NodeRef | readonly NodeRef[], effect: string) =>
  (view: RunView): readonly string[] | undefined => {
    const rows = storedRows(database)(view);
    const begins = `${effect}/`;
    return (
      rows &&
      [...rows].flatMap(([key, times]) =>
        key.startsWith(begins) ? Array<string>(Number(times)).fill(requestIdOf(key.slice(begins.length))) : [],
      )
    );
  };

/** The event of each effect at a `webhookReceiver`. */
export const receivedWebhooks =
  (node: NodeRef) =>
  (view: RunView): readonly string[] | undefined =>
    view.state<WebhookReceiverState>(node)?.effects.map(requestIdOf);

/** The message that each answer of a `logProcessor` is about. */
export const processorOutputs =
  (brokers: readonly NodeRef[], partitions: readonly string[]) =>
  (view: RunView): readonly string[] | undefined =>
    messagesIn(view, brokers, partitions)?.map(({ body }) => requestIdOf(String(body)));

/** What an `eventSource` has an event about, each once. */
export const streamedEvents =
  (node: NodeRef) =>
  (view: RunView): readonly string[] | undefined => {
    const known = view.state<EventSourceState>(node)?.known;
    return known && [...new Set([...known].map(requestIdOf))];
  };

/** What a `courier` has sent something about, each once: there may be a parcel and a letter. */
export const courierDeliveries =
  (node: NodeRef) =>
  (view: RunView): readonly string[] | undefined => {
    const sent = view.state<CourierState>(node)?.sent;
    return sent && [...new Set([...sent.keys()].map(requestIdOf))];
  };

/** The order of each charge of `payments`. */
export const charges =
  (node: NodeRef) =>
  (view: RunView): readonly string[] | undefined => {
    const charged = view.state<PaymentsState>(node)?.charged;
    return charged && [...charged].flatMap(([order, times]) => Array<string>(times).fill(requestIdOf(order)));
  };
