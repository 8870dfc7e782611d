/** Compares what a component has acknowledged with what it holds at the end of a run. */
import { requestIdOf } from '../../sim/history/request-ids.ts';
import { clientNodeOf, type Micros, type NodeRef, type RunView } from '../../sim/index.ts';
import { deliveriesIn, idempotencyKeyOf, isAcknowledged, originOf, requestOf } from '../observation/received-calls.ts';
import { plainWrites, type StoreWrite } from '../observation/store-writes.ts';
import {
  areGone,
  type Account,
  type EffectHolding,
  type QueueHolding,
  type Shard,
  type TableHolding,
} from './account.ts';
import { callsTo, isAmong, jobsFrom, type Entry } from './entry.ts';
import type { WorkStatus, WorkStatuses } from './work-statuses.ts';
import { IDEMPOTENCY_ROW } from './recorder.ts';
import { rowText, type Rows, type TableHistory } from './table-history.ts';

/** One idempotency key of a request, as its component knows it. */
export interface Held {
  readonly key: string;
  /** The number of times that it was done, or undefined if the component is down. */
  readonly times: number | undefined;
  readonly acknowledged?: { readonly node: string; readonly at: Micros };
  readonly shard?: number;
  /** For a store, the write and a time at which it was missing. */
  readonly missing?: StoreWrite & { readonly missingAt: Micros };
  /** For a queue, the state of a message that is not done. */
  readonly status?: WorkStatus | undefined;
}

/** Returns the idempotency keys of a request that one component knows. */
export type HeldKeyReader = (entry: Entry) => readonly Held[];

const acknowledgementOf = (call: { node: string; acknowledgedAt: Micros } | undefined): Pick<Held, 'acknowledged'> =>
  call !== undefined && isAcknowledged(call) ? { acknowledged: { node: call.node, at: call.acknowledgedAt } } : {};

/** Returns the writes of a request to one shard, including deletions. */
export const writesOf = (entry: Entry, nodes: readonly NodeRef[]): readonly StoreWrite[] =>
  [...plainWrites(callsTo(entry, nodes)).values()]
    .flat()
    .concat(entry.rows?.filter(({ node }) => isAmong(node, nodes)) ?? []);

/**
 * Returns how often a shard that does not deduplicate can have applied a write. Components that write for the same request stand for
 * different writes, so only the attempts of one count. A table has applied those to which it responded. A log can hold any of them.
 */
function applicationsOf(entry: Entry, { id, key }: StoreWrite, shard: Shard | undefined, isLog = false): number {
  if (shard?.appliesRetries !== true) return 1;
  const attempts = callsTo(entry, shard.nodes).filter(
    (call) =>
      (isLog || call.repliedAt < Infinity) && idempotencyKeyOf(call) === id && (requestOf(call)?.key ?? id) === key,
  );
  const byComponent = Map.groupBy(attempts, ({ caller }) => caller.replace(/\.\d+$/, ''));
  return Math.max(1, ...[...byComponent.values()].map(({ length }) => length));
}

/** Returns a function that lists the shards which a request has called, without visiting the others. */
function shardFinder({ shards }: TableHolding): (entry: Entry) => readonly number[] {
  const shardOf = new Map(shards.flatMap(({ nodes }, i) => nodes.map(({ id }) => [id, i] as const)));
  return ({ calls, rows = [] }) => [...new Set([...calls, ...rows].flatMap(({ node }) => shardOf.get(node) ?? []))];
}

/** Returns the holdings of a component that has kept, once, everything that it has applied. */
export function assumedHoldings(account: Account): HeldKeyReader {
  if ('queue' in account) return queueHoldings(account, () => []);
  if ('shards' in account) {
    const shardsOf = shardFinder(account);
    return (entry) =>
      shardsOf(entry).flatMap((shard) =>
        heldWrites(writesOf(entry, account.shards[shard]?.nodes ?? []), shard, (own) => ({
          times: own.some(({ repliedAt }) => repliedAt < Infinity)
            ? Math.max(...own.map((write) => applicationsOf(entry, write, account.shards[shard], account.log)))
            : 0,
        })),
      );
  }
  // A call whose response came too late has still had its effect.
  const hasReplied = (entry: Entry, key: string): boolean =>
    callsTo(entry, account.nodes).some((call) => call.repliedAt < Infinity && idempotencyKeyOf(call) === key);
  return (entry) =>
    [...deliveriesOf(entry, account)].map(([key, call]) => ({
      key,
      times: Number(isAcknowledged(call) || (account.effects === undefined && hasReplied(entry, key))),
      ...acknowledgementOf(call),
    }));
}

/** Reads a component at the end of a run. `tables` has the earlier contents of each shard of a store. */
export function finalHoldings(
  account: Account,
  view: RunView,
  entries: ReadonlyMap<string, Entry>,
  statuses: WorkStatuses,
  tables: readonly TableHistory[],
): HeldKeyReader {
  if ('shards' in account) return tableHoldings(account, view, entries, tables);
  if ('queue' in account) {
    const inQueue = statuses.in(account.queue);
    return queueHoldings(account, ({ id }) => inQueue && (inQueue.get(id) ?? []));
  }
  return account.effects === undefined ? assumedHoldings(account) : effectHoldings(account, view);
}

function heldWrites(
  writes: readonly StoreWrite[],
  shard: number,
  stateOf: (own: readonly StoreWrite[]) => Pick<Held, 'times' | 'missing'>,
): readonly Held[] {
  const byId = Map.groupBy(
    writes.filter(({ value }) => value !== null),
    ({ id }) => id,
  );
  return [...byId].map(([key, own]) => ({
    key,
    shard,
    ...acknowledgementOf(own.find(isAcknowledged)),
    ...stateOf(own),
  }));
}

function tableHoldings(
  account: Account & TableHolding,
  view: RunView,
  entries: ReadonlyMap<string, Entry>,
  tables: readonly TableHistory[],
): HeldKeyReader {
  const shardsOf = shardFinder(account);
  const byShard = account.shards.map(() => new Map<Entry, readonly StoreWrite[]>());
  for (const entry of entries.values())
    for (const shard of shardsOf(entry))
      byShard[shard]?.set(entry, writesOf(entry, account.shards[shard]?.nodes ?? []));
  const held = new Map<Entry, Held[]>();
  for (const [shard, { nodes, rows, appliesRetries }] of account.shards.entries()) {
    const writes = byShard[shard] as ReadonlyMap<Entry, readonly StoreWrite[]>;
    if (writes.size === 0) continue;
    const contents = areGone(account.keepers ?? nodes, view) ? [] : rows(view);
    const final = contents && [...contents];
    const table = account.log === true ? undefined : tables[shard];
    const copies = Map.groupBy(appliesRetries === true && table === undefined ? (final ?? []) : [], ([key, value]) =>
      rowText(key, value),
    );
    const timesOf = (write: StoreWrite, entry: Entry): number =>
      Math.min(
        applicationsOf(entry, write, account.shards[shard], account.log),
        table === undefined ? (copies.get(rowText(write.key, write.value))?.length ?? 1) : Infinity,
      );
    const stateOf = writeStates([...writes.values()].flat(), final, table, view.end, timesOf);
    for (const [entry, own] of writes)
      held.getOrInsert(entry, []).push(...heldWrites(own, shard, (same) => stateOf(same, entry)));
  }
  return (entry) => held.get(entry) ?? [];
}

/** Returns a function that says whether a shard has the writes with one idempotency key. Without `table`, the rows are a log. */
function writeStates(
  all: readonly StoreWrite[],
  final: Rows | undefined,
  table: TableHistory | undefined,
  end: Micros,
  timesOf: (write: StoreWrite, entry: Entry) => number,
): (own: readonly StoreWrite[], entry: Entry) => Pick<Held, 'times' | 'missing'> {
  if (final !== undefined) table?.record(end, final);
  const seen = table?.seen() ?? new Set([...(final ?? [])].map(([key, value]) => rowText(key, value)));
  const isSeen = ({ key, value }: Pick<StoreWrite, 'key' | 'value'>): boolean => seen.has(rowText(key, value));
  const absent = final === undefined ? [] : all.filter((write) => !isSeen(write));
  const missingAt = table?.missing(all) ?? new Map(absent.map((write) => [write, end]));
  // A later write hides whether one without a response was ever applied, unless the store records its idempotency key.
  const isKept = (write: StoreWrite): boolean =>
    !missingAt.has(write) && (write.repliedAt < Infinity || isSeen(write) || isRecorded(write));
  const isRecorded = ({ id }: StoreWrite): boolean => isSeen({ key: IDEMPOTENCY_ROW + id, value: true });
  return (own, entry) => {
    const { rows = [] } = entry;
    const committed = own.filter((write) => rows.includes(write));
    // Of plain writes with one idempotency key, a store applies one, and none if a transaction has recorded that key.
    const isSkipped =
      own.some((write) => !committed.includes(write) && isKept(write)) ||
      committed.some((write) => write.key === IDEMPOTENCY_ROW + write.id && isKept(write));
    const lost = own.find(
      (write) => isAcknowledged(write) && missingAt.has(write) && (committed.includes(write) || !isSkipped),
    );
    if (lost !== undefined) return { times: 0, missing: { ...lost, missingAt: missingAt.get(lost) as Micros } };
    if (!own.some(isKept)) return { times: 0 };
    return { times: final && Math.max(...own.map((write) => timesOf(write, entry))) };
  };
}

/** Returns the first acknowledgement of each idempotency key. Workers acknowledge a message by completing its job. */
function deliveriesOf(
  entry: Entry,
  { nodes, workers, perRequest = false }: EffectHolding,
): ReadonlyMap<string, { node: string; acknowledgedAt: Micros }> {
  const calls = deliveriesIn(callsTo(entry, nodes), perRequest ? () => entry.id : undefined);
  if (workers === undefined) return calls;
  const jobs = new Map<string, { node: string; acknowledgedAt: Micros }>();
  for (const job of entry.jobs ?? []) {
    const node = clientNodeOf(job);
    if (!isAmong(node, workers)) continue;
    const key = perRequest ? entry.id : originOf(String(job.input), calls);
    const acknowledgedAt = job.outcome === 'ok' ? job.completedAt : Infinity;
    if (acknowledgedAt <= (jobs.get(key)?.acknowledgedAt ?? Infinity)) jobs.set(key, { node, acknowledgedAt });
  }
  return jobs;
}

function effectHoldings(account: Account & EffectHolding, view: RunView): HeldKeyReader {
  const { effects, keepers, alternatives = [], perRequest = false } = account;
  const present = areGone(keepers ?? [], view) ? [] : effects?.(view, String);
  const own = Map.groupBy(present ?? [], requestIdOf);
  const elsewhere = Map.groupBy(
    alternatives.flatMap((other) => other(view, String) ?? []),
    requestIdOf,
  );
  return (entry) => {
    const deliveries = deliveriesOf(entry, account);
    const ids = own.has(entry.id) ? [own, elsewhere].flatMap((one) => one.get(entry.id) ?? []) : [];
    const done = Map.groupBy(ids, (id) => (perRequest ? entry.id : originOf(id, deliveries)));
    return [...new Set([...deliveries.keys(), ...done.keys()])].map((key) => ({
      key,
      times: present && (done.get(key)?.length ?? 0),
      ...acknowledgementOf(deliveries.get(key)),
    }));
  };
}

/** Of several messages with one idempotency key, the one that has come furthest counts. */
const PROGRESS: readonly WorkStatus['state'][] = ['done', 'pending', 'deadLettered', 'lost'];

function queueHoldings(
  { queue }: QueueHolding,
  statusesOf: (entry: Entry) => readonly WorkStatus[] | undefined,
): HeldKeyReader {
  return (entry) => {
    const deliveries = deliveriesIn(callsTo(entry, [queue.node]));
    const all = statusesOf(entry);
    const statuses = Map.groupBy(all ?? [], ({ id }) => originOf(id, deliveries));
    const jobs = Map.groupBy(jobsFrom(entry, queue.node), ({ input }) => originOf(String(input), deliveries));
    return [...deliveries].map(([key, call]): Held => {
      const common = { key, ...acknowledgementOf(call) };
      const attempts = jobs.get(key) ?? [];
      const times = attempts.filter(({ outcome }) => outcome === 'ok').length;
      if (times > 0) return { times, ...common };
      const status = PROGRESS.flatMap((state) => statuses.get(key)?.find((one) => one.state === state) ?? [])[0];
      if (status?.state === 'done') return { ...common, times: 1 };
      const isRunning = attempts.some(({ outcome }) => outcome === 'pending');
      const running: WorkStatus | undefined = isRunning ? { id: key, source: queue, state: 'pending' } : undefined;
      return { ...common, times: all && 0, status: status?.state === 'pending' ? status : (running ?? status) };
    });
  };
}
