/**
 * Materialised views, which store the rows again with a different partitioning and sort order, so that a query reads
 * one partition instead of all nodes.
 *
 * As in Cassandra, each base replica is paired with one view replica. On a write it deletes the old view row and
 * inserts the new one, both with the base row's timestamp. It logs these updates as hints together with the row and
 * delivers them by hinted handoff. A view therefore lags by `handOffEvery` or more, and catches up after any crash. If
 * a base replica misses a write, its view replica stays stale until both are repaired.
 */
import { copyOf, reject, type Flow, type NodeRef } from '../../sim/index.ts';
import { gather } from '../dynamo/gather.ts';
import { ownersOf, requireServing } from '../dynamo/dynamo-state.ts';
import { PARTITION_END } from '../dynamo/preference-list.ts';
import { consult, entryOf, keep, keepDurably, OWN, ownEntries } from '../storage/cell-tables.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import type { CassandraProtocol, FoundRow, ViewRead } from './cassandra-protocol.ts';
import type { CassandraSettings, RowView } from './cassandra-settings.ts';
import type { CassandraContext, CassandraState } from './cassandra-state.ts';
import { isMet, required } from './consistency-level.ts';
import { isLive } from './liveness.ts';
import type { RowCell, RowVersion } from './row-versions.ts';

/** A row's key and version. */
interface KeyedRow {
  readonly key: string;
  readonly cell: RowVersion;
}

const partitionOf = (view: string, partition: string): string => `${view} ${partition}${PARTITION_END}`;

/** Durably merges a row version, together with the resulting view updates. Fails with CallError. */
export function* keepRow({ key, cell }: KeyedRow, settings: CassandraSettings, ctx: CassandraContext): Flow<void> {
  // A write to a view row causes no further view updates.
  if (settings.views.size > 0 && !key.includes(PARTITION_END)) {
    yield* consult(key, settings, ctx);
    ctx.update((state) => notifyViews(state, { key, cell }, settings, ctx));
  }
  yield* keepDurably(OWN, { key, cell }, settings, ctx);
}

function notifyViews(
  state: CassandraState,
  { key, cell }: KeyedRow,
  settings: CassandraSettings,
  ctx: CassandraContext,
): void {
  const before = (entryOf(state, OWN, key)?.cell ?? null) as RowCell;
  if (settings.versioning.compare(cell, before) !== 'after') return;
  const place = ownersOf(key, state, settings).indexOf(ctx.self.id);
  for (const [view, { partition }] of settings.views) {
    const partitions = [before, cell].map((one) =>
      one === null || one.value === null ? undefined : partitionOf(view, partition(one.value)),
    );
    const [old, present] = partitions;
    const gone: RowVersion = { ...cell, value: null };
    const changes: [string | undefined, RowVersion][] = [
      [old === present ? undefined : old, gone],
      [present, cell],
    ];
    for (const [at, version] of changes) {
      if (at === undefined) continue;
      const copies = ownersOf(at, state, settings);
      const paired = copies[Math.max(0, place) % copies.length] as string;
      // If the disk is full, the update is dropped and only repair can fix the view.
      unlessDiskFull(() => keep(state, paired === ctx.self.id ? OWN : paired, `${at}${key}`, version, settings, ctx));
    }
  }
}

/** Reads the rows of one partition of a view, in the view's order. */
export function* readView(
  { view, partition, level }: ViewRead,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<{ readonly rows: readonly FoundRow[] }> {
  requireServing(ctx.state);
  const known = settings.views.get(view);
  if (known === undefined) throw reject('no-such-view', `the view ${view} is not defined in cassandra.views`);
  if (level === 'ANY') throw reject('invalid-level', 'ANY is only valid for writes');
  const { datacentreOf, maxWait, versioning } = settings;
  const begins = partitionOf(view, partition);
  const replicas = ownersOf(begins, ctx.state, settings);
  const shares = required(level, replicas, datacentreOf, datacentreOf(ctx.self.id));
  const live = replicas.filter((node) => isLive(node, ctx));
  if (!isMet(shares, live))
    throw reject('unavailable', `${level}: only ${live.length} of ${replicas.length} replicas are up`);
  const asks = live.map((node) => ({ node, flow: sectionAt(node, begins, settings, ctx) }));
  const rows = new Map<string, RowCell>();
  for (const { reply } of yield* gather(asks, (nodes) => isMet(shares, nodes), maxWait, ctx))
    for (const { key, cell } of reply) rows.set(key, versioning.merge(rows.get(key) ?? null, cell) as RowCell);
  const there = [...rows].flatMap(([key, cell]): FoundRow[] =>
    cell === null || cell.value === null ? [] : [{ key: key.slice(begins.length), value: copyOf(cell.value) }],
  );
  return { rows: inOrder(there, known) };
}

/** Sorts rows in the view's order, breaking ties by key. */
function inOrder(rows: readonly FoundRow[], { order }: RowView<unknown>): readonly FoundRow[] {
  const placeOf = ({ key, value }: FoundRow): string | number => (order === undefined ? key : order(value));
  return rows.toSorted((a, b) => {
    const one = placeOf(a);
    const other = placeOf(b);
    return one === other ? (a.key < b.key ? -1 : 1) : one < other ? -1 : 1;
  });
}

function* sectionAt(
  node: string,
  begins: string,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly KeyedRow[]> {
  if (node === ctx.self.id) return yield* ownSection(begins, settings, ctx);
  const peer = settings.peers[node] as NodeRef<CassandraProtocol>;
  return yield* ctx.call(peer, 'section', { begins }, { timeout: settings.attempt });
}

/** Returns this node's rows of a partition, including tombstones. */
export function* ownSection(
  begins: string,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly KeyedRow[]> {
  requireServing(ctx.state);
  const rows = [...ownEntries(ctx.state)].flatMap(([key, { cell }]) =>
    key.startsWith(begins) && cell !== null ? [{ key, cell: copyOf(cell) as RowVersion }] : [],
  );
  for (const { key } of rows) yield* consult(key, settings, ctx);
  return rows;
}
