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
import { attempt } from '../base/attempt.ts';
import { consult, entryOf, OWN } from '../storage/cell-tables.ts';
import { ownersOf, requireServing, spendServiceTime } from '../dynamo/dynamo-state.ts';
import { gather, type Answer } from '../dynamo/gather.ts';
import { withFallback, callPeer, nearestFirst } from '../dynamo/reachability.ts';
import { onCurrentRing } from '../dynamo/ring-plan.ts';
import { gatherSpeculatively } from '../dynamo/speculative-read.ts';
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

export const read = (
  request: RowRead,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<{ readonly value: unknown }> =>
  onCurrentRing(ctx, () => readAtLevel(request, { ...settings, ...settings.forReads }, ctx));

function* readAtLevel(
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
  const copies = yield* fetchCopies({ key, level }, shares, settings, ctx);
  const latest = latestOf(copies, settings);
  if (ctx.clock.monotonic - began > maxWait) throw reject('no-quorum', 'the read took longer than maxWait');
  if (settings.readRepair === 'blocking') yield* repairRead(key, copies, shares, settings, ctx);
  return { value: latest === null ? null : copyOf(latest.value) };
}

const latestOf = (copies: readonly Copy[], { versioning }: CassandraSettings): RowCell =>
  copies.reduce<RowCell>((cell, copy) => versioning.merge(cell, copy.cell) as RowCell, null);

const copiesIn = (answers: readonly Answer<Copy>[]): readonly Copy[] => answers.map(({ reply }) => reply);

function* fetchCopies(
  { key, level }: RowRead,
  shares: readonly QuorumRequirement[],
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly Copy[]> {
  const live = shares.map(({ nodes, needed }) => {
    const near = nearestFirst(ctx.random.shuffle(nodes), settings, ctx).filter((node) => isLive(node, ctx));
    if (near.length < needed)
      throw reject('unavailable', `${level}: only ${near.length} of ${nodes.length} replicas are up`);
    return { nodes: near, needed };
  });
  function* settled(answers: readonly Answer<Copy>[]): Flow {
    if (settings.readRepair === true) yield* attempt(repairRead(key, copiesIn(answers), [], settings, ctx));
  }
  if (settings.speculativeRetry !== undefined) {
    const fetch = (node: string): Flow<Copy> => fetchFrom(node, [], key, settings, ctx);
    return copiesIn(yield* gatherSpeculatively(live, fetch, settings, ctx, settled));
  }
  const asks = live.flatMap(({ nodes, needed }) => {
    const spare = nodes.slice(needed);
    return nodes.slice(0, needed).map((node) => ({ node, flow: fetchFrom(node, spare, key, settings, ctx) }));
  });
  return copiesIn(yield* gather(asks, asks.length, settings.maxWait, ctx, settled));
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
  yield* spendServiceTime(settings, ctx);
  yield* consult(key, settings, ctx);
  return copyOf(entryOf(ctx.state, OWN, key)?.cell ?? null);
}

function* repairRead(
  key: string,
  copies: readonly Copy[],
  shares: readonly QuorumRequirement[],
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow {
  const cell = latestOf(copies, settings);
  if (cell === null) return;
  const behind = copies.filter((copy) => settings.versioning.compare(copy.cell, cell) !== 'equal');
  if (behind.length === 0) return;
  ctx.count('read repairs', behind.length);
  const current = copies.filter((copy) => !behind.includes(copy)).map(({ node }) => node);
  const asks = behind.map(({ node }) => ({ node, flow: putCopy(node, { key, cell }, settings, ctx) }));
  yield* gather(asks, (nodes) => isMet(shares, [...current, ...nodes]), settings.maxWait, ctx);
}
