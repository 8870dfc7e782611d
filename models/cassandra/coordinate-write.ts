/**
 * The write path, with hinted handoff. The coordinator assigns a timestamp unless the client supplied one, and sends
 * the write to all replicas in parallel. It responds once enough replicas for the level have it on disk. If too few
 * appear to be reachable, it rejects the write without doing anything.
 *
 * For a replica that is down or does not respond, the coordinator stores a *hint* on its own disk and delivers it
 * later. A replica that has been down for longer than the hint window gets no hints and depends on repair. Hints count
 * towards the level only at ANY.
 */
import { CallError, copyOf, reject, type Flow, type Micros } from '../../sim/index.ts';
import { durable } from '../storage/commit-log.ts';
import { ownersOf, requireServing, spendServiceTime } from '../dynamo/dynamo-state.ts';
import { gather } from '../dynamo/gather.ts';
import { hint } from '../dynamo/hinted-handoff.ts';
import { callPeer } from '../dynamo/reachability.ts';
import { onCurrentRing, pendingOwnersOf } from '../dynamo/ring-plan.ts';
import type { RowWrite } from './cassandra-protocol.ts';
import type { CassandraSettings } from './cassandra-settings.ts';
import type { CassandraContext } from './cassandra-state.ts';
import { isMet, required, type QuorumRequirement } from './consistency-level.ts';
import { isLive } from './liveness.ts';
import type { RowVersion } from './row-versions.ts';
import { keepRow } from './views.ts';

/** A row version that is being sent to the row's replicas. */
export interface RowCopy {
  readonly key: string;
  readonly cell: RowVersion;
}

export function* write(
  request: RowWrite,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<{ readonly timestamp: Micros }> {
  requireServing(ctx.state);
  const { key, value, level } = request;
  const { replicas, shares, live } = replicasFor(request, settings, ctx);
  if (!isMet(shares, live))
    throw reject('unavailable', `${level}: only ${live.length} of ${replicas.length} replicas are up`);
  const takenAt = ctx.clock.wall;
  const at =
    request.timestamp ?? ctx.update((state) => (state.lastTimestamp = Math.max(takenAt, state.lastTimestamp + 1)));
  const copy: RowCopy = { key, cell: { at, value: copyOf(value), takenAt } };
  yield* onCurrentRing(ctx, () => replicate(request, copy, settings, ctx));
  return { timestamp: at };
}

interface Replicas {
  readonly replicas: readonly string[];
  readonly live: readonly string[];
  readonly shares: readonly QuorumRequirement[];
}

/** While the ring changes, a write must meet its level among both the old and the new owners. */
function replicasFor({ key, level }: RowWrite, settings: CassandraSettings, ctx: CassandraContext): Replicas {
  const { datacentreOf } = settings;
  const rings = [ownersOf(key, ctx.state, settings), pendingOwnersOf(key, ctx.state, settings)];
  const replicas = [...new Set(rings.flat())];
  const shares = rings.flatMap((owners) =>
    owners.length === 0 ? [] : required(level, owners, datacentreOf, datacentreOf(ctx.self.id)),
  );
  return { replicas, shares, live: replicas.filter((node) => isLive(node, ctx)) };
}

function* replicate(request: RowWrite, copy: RowCopy, settings: CassandraSettings, ctx: CassandraContext): Flow {
  const { maxWait } = settings;
  const { replicas, shares, live } = replicasFor(request, settings, ctx);
  const hinted = replicas.filter((node) => !live.includes(node) && hint(node, copy, settings, ctx));
  const asks = live.map((node) => ({ node, flow: storeAt(node, copy, settings, ctx) }));
  if (request.level === 'ANY') {
    const hints = hinted.slice(0, 1).map((node) => ({ node, flow: durable(settings, ctx) }));
    try {
      yield* gather([...asks, ...hints], 1, maxWait, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (!live.some((node) => node !== ctx.self.id && hint(node, copy, settings, ctx))) throw error;
      yield* durable(settings, ctx);
    }
  } else yield* gather(asks, (nodes) => isMet(shares, nodes), maxWait, ctx);
}

function* storeAt(node: string, copy: RowCopy, settings: CassandraSettings, ctx: CassandraContext): Flow<void> {
  try {
    yield* putCopy(node, copy, settings, ctx);
    ctx.update((state) => void delete state.downSince[node]);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (node !== ctx.self.id) hint(node, copy, settings, ctx);
    throw error;
  }
}

/** Durably stores a row version on a node, which may be this one. Fails with CallError. */
export function* putCopy(node: string, copy: RowCopy, settings: CassandraSettings, ctx: CassandraContext): Flow<void> {
  if (node === ctx.self.id) yield* keepCopy(copy, settings, ctx);
  else yield* callPeer(node, 'store', copy, settings, ctx);
}

/** Does a replica's part of a write. */
export function* keepCopy(copy: RowCopy, settings: CassandraSettings, ctx: CassandraContext): Flow<void> {
  yield* spendServiceTime(settings, ctx);
  yield* keepRow(copy, settings, ctx);
}
