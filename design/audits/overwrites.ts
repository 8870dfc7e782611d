/** Finds deferred writes that reach a store out of order, so that an older value replaces a newer one. */
import { warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import type { Micros, NodeRef, RunView } from '../../sim/index.ts';
import { buildAccounts } from '../build/ledger.ts';
import type { Design } from '../core/design.ts';
import { isSet } from '../core/field.ts';
import { KEYS } from '../framework/request-fields.ts';
import { refsOf, type Topology } from '../framework/site.ts';
import { shardNodesOf, type Account } from '../ledger/account.ts';
import { idempotencyKeyOf, requestOf } from '../observation/received-calls.ts';
import { timesText, type Finder } from './finder.ts';

/** A write as its client saw it. */
interface Write {
  readonly sentAt: Micros;
  acknowledgedAt: Micros;
}

function watch(store: Account, clients: readonly NodeRef[], view: RunView): () => Warning | [] {
  const senders = new Set(clients.map(({ id }) => id));
  /** The writes that the store has not applied, by request id. */
  const open = new Map<string, Write>();
  /** By key, the time at which the newest applied write was sent. */
  const newest = new Map<string, Micros>();
  let count = 0;
  for (const { id: node } of view.nodes)
    view.observe?.(node, (event, call, at) => {
      const id = senders.has(call.callerNode?.id ?? '') ? idempotencyKeyOf(call) : undefined;
      if (id === undefined) return;
      const write = open.get(id);
      if (event === 'sent' && write === undefined) open.set(id, { sentAt: at, acknowledgedAt: Infinity });
      if (event === 'succeeded' && write !== undefined) write.acknowledgedAt = Math.min(at, write.acknowledgedAt);
    });
  for (const node of shardNodesOf(store).flat())
    view.observe?.(node, (event, call) => {
      if (event !== 'replied') return;
      const id = requestIdOf(idempotencyKeyOf(call) ?? '');
      const key = requestOf(call)?.key;
      const write = open.get(id);
      if (write === undefined || key === undefined) return;
      open.delete(id);
      const sentAt = newest.get(key) ?? 0;
      // Writes that overlap at their clients have no order.
      if (write.acknowledgedAt < sentAt) count++;
      newest.set(key, Math.max(sentAt, write.sentAt));
    });
  return () =>
    count === 0
      ? []
      : warning(
          'reordered-work',
          store.name,
          `an older write replaced a newer one of the same key at ${store.name} ${timesText(count)}; deliver the writes of a key in order, or remove \`keys\` if each request creates its own row`,
        );
}

/** The default `keys` say nothing about the data. A client group that sets them states that its requests update the same rows. */
export function overwrites({ checks }: Design, topology: Topology, view: RunView): Finder {
  const clients = [...topology.components.values()]
    .filter((one) => one.type.clients !== undefined && isSet(one, KEYS))
    .flatMap(({ name }) => refsOf(topology, name));
  if (clients.length === 0 || checks.some(({ name }) => name === 'reads')) return () => [];
  const watched = buildAccounts(topology).flatMap((store) => {
    const writers = clients.filter(({ id }) => store.debts?.some((debt) => debt.clients.id === id));
    const isDeferred = store.unit === 'writes' && store.handovers !== undefined;
    return isDeferred && writers.length > 0 ? watch(store, writers, view) : [];
  });
  return () => watched.flatMap((warning) => warning());
}
