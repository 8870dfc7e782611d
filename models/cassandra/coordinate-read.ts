/**
 * The read path, with blocking read repair. The coordinator queries as many replicas as the level needs, nearest first
 * (itself, then its data centre), and falls back to the next replica if one does not respond. The newest version wins.
 * If the responses differ, the coordinator updates enough stale replicas to meet the level *before* it responds, so no
 * later read at that level returns an older version. At ONE there is nothing to compare.
 *
 * A read that has taken too long (the node may have been paused) is not written back: the row may have been deleted
 * since, and its tombstone purged.
 */
import { copyOf, reject, type Flow } from '../../sim/index.ts';
import { consult, entryOf, OWN } from '../storage/cell-tables.ts';
import { ownersOf, requireServing } from '../dynamo/dynamo-state.ts';
import { gather } from '../dynamo/gather.ts';
import { withFallback, callPeer } from '../dynamo/reachability.ts';
import type { RowRead } from './cassandra-protocol.ts';
import type { CassandraSettings } from './cassandra-settings.ts';
import type { CassandraContext } from './cassandra-state.ts';
import { isMet, required, type QuorumRequirement } from './consistency-level.ts';
import { putCopy } from './coordinate-write.ts';
import { isLive } from './liveness.ts';
import type { RowCell } from './row-versions.ts';

/** One node's version of the row. */
interface Copy {
  readonly node: string;
  readonly cell: RowCell;
}

export function* read(
  { key, level }: RowRead,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<{ readonly value: unknown }> {
  requireServing(ctx.state);
  if (level === 'ANY') throw reject('invalid-level', 'ANY is only valid for writes');
  const began = ctx.clock.monotonic;
  const { datacentreOf, maxWait } = settings;
  const replicas = ownersOf(key, ctx.state, settings);
  const shares = required(level, replicas, datacentreOf, datacentreOf(ctx.self.id));
  const asks = shares.flatMap(({ nodes, needed }) => {
    const near = nearestFirst(nodes, settings, ctx).filter((node) => isLive(node, ctx));
    if (near.length < needed)
      throw reject('unavailable', `${level}: only ${near.length} of ${nodes.length} replicas are up`);
    const spare = near.slice(needed);
    return near.slice(0, needed).map((node) => ({ node, flow: fetchFrom(node, spare, key, settings, ctx) }));
  });
  const copies = (yield* gather(asks, asks.length, maxWait, ctx)).map(({ reply }) => reply);
  const latest = copies.reduce<RowCell>((cell, copy) => settings.versioning.merge(cell, copy.cell) as RowCell, null);
  if (ctx.clock.monotonic - began > maxWait) throw reject('no-quorum', 'the read took longer than maxWait');
  yield* repairRead(key, latest, copies, shares, settings, ctx);
  return { value: latest === null ? null : copyOf(latest.value) };
}

/** Sorts nodes by distance: this node, then its data centre, then the rest. Ties are broken randomly for each read. */
function nearestFirst(
  nodes: readonly string[],
  { datacentreOf }: CassandraSettings,
  ctx: CassandraContext,
): readonly string[] {
  const local = datacentreOf(ctx.self.id);
  const distance = (node: string): number => (node === ctx.self.id ? 0 : datacentreOf(node) === local ? 1 : 2);
  return ctx.random.shuffle(nodes).toSorted((a, b) => distance(a) - distance(b));
}

function fetchFrom(
  first: string,
  spare: string[],
  key: string,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<Copy> {
  return withFallback(first, spare, function* copyAt(node) {
    const cell = node === ctx.self.id ? own(key, settings, ctx) : callPeer(node, 'fetch', { key }, settings, ctx);
    return { node, cell: (yield* cell) as RowCell };
  });
}

/** Reads this node's version of the row. */
export function* own(key: string, settings: CassandraSettings, ctx: CassandraContext): Flow<unknown> {
  yield* consult(key, settings, ctx);
  return copyOf(entryOf(ctx.state, OWN, key)?.cell ?? null);
}

function* repairRead(
  key: string,
  cell: RowCell,
  copies: readonly Copy[],
  shares: readonly QuorumRequirement[],
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow {
  if (cell === null) return;
  const behind = copies.filter((copy) => settings.versioning.compare(copy.cell, cell) !== 'equal');
  if (behind.length === 0) return;
  ctx.count('read repairs', behind.length);
  const current = copies.filter((copy) => !behind.includes(copy)).map(({ node }) => node);
  const asks = behind.map(({ node }) => ({ node, flow: putCopy(node, { key, cell }, settings, ctx) }));
  yield* gather(asks, (nodes) => isMet(shares, [...current, ...nodes]), settings.maxWait, ctx);
}
