/** The state of a shard server, and how it is rebuilt from the log. */
import { copyOf, type Context, type DiskView, byName } from '../../sim/index.ts';
import type { Entries, Entry } from './shard-protocol.ts';
import type { Shard, Sharding } from './sharding.ts';

/** A shard's data and status on one server. */
export interface HeldShard {
  /** The keys that the shard covers, or null if a misrouted request created it (without fencing). */
  covers: unknown;
  epoch: number;
  /**
   * `owner`: the shard is served here. `loaded`: its data has arrived but it is not activated yet. `released`: it has
   * been given up to another server.
   */
  role: 'owner' | 'released' | 'loaded';
  entries: Record<string, Entry>;
  /** The value of the change counter when each key last changed. */
  changedAt: Record<string, number>;
}

export interface ShardServerState {
  /** The highest epoch that the server has acted on. */
  epoch: number;
  shards: Record<string, HeldShard>;
  /**
   * The change counter. It is valid only within the incarnation identified by `life`, because a crash can reuse its
   * values.
   */
  changes: number;
  life: number;
  /** Whether an fsync has failed. The server then rejects all requests until it restarts. */
  failed: boolean;
}

export type ShardRecord =
  | { readonly event: 'wrote'; readonly shard: string; readonly key: string; readonly entry: Entry }
  | { readonly event: 'made' | 'owned' | 'released' | 'dropped'; readonly shard: string; readonly epoch: number }
  | {
      readonly event: 'loaded';
      readonly shard: string;
      readonly epoch: number;
      readonly covers: unknown;
      readonly entries: Entries;
    }
  | {
      readonly event: 'divided';
      readonly shard: string;
      readonly epoch: number;
      readonly into: string;
      readonly parts: readonly [unknown, unknown];
    };

export type ServerContext = Context<ShardServerState>;

const LOG = 'shards';

export function bootState(ctx: ServerContext, shards: readonly Shard[]): ShardServerState {
  const state: ShardServerState = { epoch: 0, shards: byName(), changes: 0, life: ctx.random.uint32(), failed: false };
  for (const { id, covers, owner, epoch } of shards) {
    if (owner !== ctx.self.id) continue;
    state.shards[id] = { covers: copyOf(covers), epoch, role: 'owner', entries: byName(), changedAt: byName() };
    state.epoch = Math.max(state.epoch, epoch);
  }
  return state;
}

/** Replays the log onto the first-boot state. */
export function recovered(state: ShardServerState, disk: DiskView, sharding: Sharding): ShardServerState {
  for (const record of disk.log<ShardRecord>(LOG)) changeBy(state, record, sharding);
  return state;
}

/** Truncates a torn record, which would otherwise hide all records appended after it. */
export function cutTornRecord({ disk }: Pick<ServerContext, 'disk'>): void {
  if (disk.damage().length > 0) disk.truncate(LOG, disk.log(LOG).length);
}

/**
 * Logs a change and then applies it, so that a full disk leaves the state unchanged. It is durable after the next
 * fsync.
 */
export function record(state: ShardServerState, ctx: ServerContext, entry: ShardRecord, sharding: Sharding): void {
  ctx.disk.append(LOG, entry);
  changeBy(state, entry, sharding);
}

function changeBy(state: ShardServerState, change: ShardRecord, sharding: Sharding): void {
  if (change.event === 'wrote') {
    const held = state.shards[change.shard];
    if (held === undefined) return;
    held.entries[change.key] = change.entry;
    held.changedAt[change.key] = ++state.changes;
    return;
  }
  const { event, shard, epoch } = change;
  state.epoch = Math.max(state.epoch, epoch);
  const held = state.shards[shard];
  if (event === 'loaded') {
    const entries = byName({ ...change.entries });
    state.shards[shard] = { covers: copyOf(change.covers), epoch, role: 'loaded', entries, changedAt: byName() };
    for (const key of Object.keys(entries)) (state.shards[shard] as HeldShard).changedAt[key] = ++state.changes;
  } else if (event === 'made') {
    state.shards[shard] = { covers: null, epoch, role: 'owner', entries: byName(), changedAt: byName() };
  } else if (event === 'dropped') delete state.shards[shard];
  else if (held !== undefined) {
    held.epoch = epoch;
    if (change.event === 'divided') halve(state, held, change, sharding);
    else held.role = change.event === 'owned' ? 'owner' : 'released';
  }
}

function halve(
  state: ShardServerState,
  held: HeldShard,
  { into, epoch, parts }: Extract<ShardRecord, { event: 'divided' }>,
  sharding: Sharding,
): void {
  const [first, second] = copyOf(parts);
  const other: HeldShard = { covers: second, epoch, role: held.role, entries: byName(), changedAt: byName() };
  held.covers = first;
  for (const [key, entry] of Object.entries(held.entries)) {
    if (!sharding.holds(second, key)) continue;
    other.entries[key] = entry;
    other.changedAt[key] = held.changedAt[key] ?? 0;
    delete held.entries[key];
    delete held.changedAt[key];
  }
  state.shards[into] = other;
}
