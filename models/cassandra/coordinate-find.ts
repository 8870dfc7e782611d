/**
 * Secondary index queries. Indexes are local: each node indexes only the rows that it replicates. The coordinator must
 * therefore query enough nodes to cover every range at the consistency level, however few rows match.
 *
 * A stale replica may match a row by its old value, or miss it by its new one. The coordinator therefore reads every
 * candidate row at the consistency level, and drops those that do not match (replica filtering protection, since
 * Cassandra 3.0.21).
 */
import { reject, type Flow, type NodeRef } from '../../sim/index.ts';
import { gather } from '../dynamo/gather.ts';
import { requireServing } from '../dynamo/dynamo-state.ts';
import { PARTITION_END } from '../dynamo/preference-list.ts';
import { consult, ownEntries } from '../storage/cell-tables.ts';
import type { CassandraProtocol, FoundRow, RowFind } from './cassandra-protocol.ts';
import type { CassandraSettings } from './cassandra-settings.ts';
import type { CassandraContext } from './cassandra-state.ts';
import { isMet, required } from './consistency-level.ts';
import { read } from './coordinate-read.ts';
import { isLive } from './liveness.ts';
import type { RowCell } from './row-versions.ts';

type Wanted = Pick<RowFind, 'index' | 'value'>;

export function* find(
  { level, ...wanted }: RowFind,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<{ readonly rows: readonly FoundRow[] }> {
  requireServing(ctx.state);
  if (level === 'ANY') throw reject('invalid-level', 'ANY is only valid for writes');
  const indexed = indexOf(wanted, settings);
  const { datacentreOf, maxWait, placementOf, replicas } = settings;
  const local = datacentreOf(ctx.self.id);
  const shares = placementOf(ctx.state.ring).lists.flatMap((list) =>
    required(level, list.slice(0, replicas), datacentreOf, local),
  );
  const live = Object.keys(ctx.state.members).filter((node) => isLive(node, ctx));
  if (!isMet(shares, live)) throw reject('unavailable', `${level}: too few replicas are up for some key ranges`);
  const asks = live.map((node) => ({ node, flow: matchesAt(node, wanted, settings, ctx) }));
  const answers = yield* gather(asks, (nodes) => isMet(shares, nodes), maxWait, ctx);
  const rows: FoundRow[] = [];
  for (const key of [...new Set(answers.flatMap(({ reply }) => reply))].toSorted()) {
    const { value } = yield* read({ key, level }, settings, ctx);
    if (value !== null && indexed(value) === wanted.value) rows.push({ key, value });
  }
  return { rows };
}

function* matchesAt(
  node: string,
  wanted: Wanted,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly string[]> {
  if (node === ctx.self.id) return yield* ownMatches(wanted, settings, ctx);
  const peer = settings.peers[node] as NodeRef<CassandraProtocol>;
  return yield* ctx.call(peer, 'matches', wanted, { timeout: settings.attempt });
}

/** Returns the keys of the rows that match in this node's local index. */
export function* ownMatches(
  wanted: Wanted,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly string[]> {
  requireServing(ctx.state);
  const indexed = indexOf(wanted, settings);
  const keys: string[] = [];
  for (const [key, { cell }] of ownEntries(ctx.state)) {
    const value = (cell as RowCell)?.value ?? null;
    // Skip the rows of views, which duplicate base rows.
    if (value !== null && !key.includes(PARTITION_END) && indexed(value) === wanted.value) keys.push(key);
  }
  for (const key of keys) yield* consult(key, settings, ctx);
  return keys;
}

function indexOf({ index }: Wanted, { indexes }: CassandraSettings): (value: unknown) => unknown {
  const indexed = Object.hasOwn(indexes, index) ? indexes[index] : undefined;
  if (indexed === undefined) throw reject('no-such-index', `the index ${index} is not defined in cassandra.indexes`);
  return indexed;
}
