/**
 * A key-value server that owns some shards and can move them while clients write.
 *
 * To move a shard, the new owner copies it while the old owner keeps serving. The old owner then durably releases it
 * and returns the changes since the copy. The new owner starts serving only after it has the data on disk and the map
 * service has durably switched. At most one server serves a shard at any instant; between release and activation none
 * does (the write stop). Every step can be retried, and epochs make late messages harmless.
 *
 * With `fencing`, a server serves only shards that it owns in the request's epoch, and rejects other requests with
 * `moved`. Without it, the server accepts any request, like stores that leave sharding to clients: a write to a shard
 * that it has given away recreates the shard.
 *
 * As in kv-store.ts, a response waits until the data that it depends on is durable, and a failed fsync stops the server
 * until it restarts.
 *
 * Simplifications: the log is not compacted, and a shard is transferred in one message.
 */
import {
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  reject,
  byName,
  type OptionFields,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { applyChange } from '../replication/apply-change.ts';
import type { Command, StoredValue } from '../replication/command.ts';
import type { Addressed, Copied, Entries, Entry, Handover, Released, ShardProtocol } from './shard-protocol.ts';
import { bootState, cutTornRecord, record, recovered } from './shard-state.ts';
import type { HeldShard, ServerContext, ShardServerState } from './shard-state.ts';
import type { Sharding, ShardMap } from './sharding.ts';

export interface ShardServerOptions<C = unknown> {
  /** The sharding scheme of the map. */
  readonly sharding: Sharding<C>;
  /** The initial shard map, which determines the shards that this server owns at first boot. */
  readonly map: ShardMap<C>;
  /**
   * Whether the server rejects requests for shards that it does not own in the request's epoch.
   * @defaultValue `true`
   */
  readonly fencing?: boolean;
  /**
   * The timeout for each call to another shard server.
   * @defaultValue `'300ms'`
   */
  readonly timeout?: Duration;
}

const SHARD_SERVER_OPTIONS: OptionFields<ShardServerOptions<never>> = {
  sharding: 'a sharding, such as hashSharding()',
  map: 'a shard map created by shardMap()',
  fencing: true,
  timeout: true,
};

interface Settings {
  readonly sharding: Sharding;
  readonly fencing: boolean;
  readonly timeout: Micros;
}

/**
 * Creates a key-value server for sharding, which owns some shards and can hand them over while clients write. It
 * reports the counters `served` and `moved` (rejections).
 */
export function shardServer<C>(options: ShardServerOptions<C>): Actor<ShardServerState, ShardProtocol> {
  checkOptions(options, SHARD_SERVER_OPTIONS, 'shardServer');
  const { map, fencing = true, timeout = ms(300) } = options;
  const sharding = options.sharding as Sharding;
  const settings: Settings = { sharding, fencing, timeout: parseDuration(timeout, 'shardServer.timeout') };
  return defineModel<ShardServerState, ShardProtocol>({
    role: 'shard',
    init: (ctx) => bootState(ctx, map.shards),
    recover: (disk, ctx) => recovered(bootState(ctx, map.shards), disk, sharding),
    start: (_state, ctx) => cutTornRecord(ctx),
    flows: {
      read: (request, ctx) =>
        durably(ctx, (state) => {
          const { entries } = held(state, admitted(state, request, request.key, settings, ctx));
          return { value: copyOf(entries[request.key]?.value ?? null) };
        }),
      update: (request, ctx) =>
        durably(ctx, (state) => {
          const shard = admitted(state, request, request.command.key, settings, ctx);
          return { applied: update(state, shard, request.command, settings, ctx) };
        }),
      scan: ({ shards }, ctx) =>
        durably(ctx, (state) => {
          const values: Record<string, StoredValue> = byName();
          for (const shard of shards) {
            const { entries } = held(state, admitted(state, shard, undefined, settings, ctx));
            for (const [key, { value }] of Object.entries(entries)) if (value !== null) values[key] = copyOf(value);
          }
          return { values };
        }),
      ...handover(settings),
    },
  });
}

/** Returns the handlers that move and split shards. */
function handover(settings: Settings) {
  const { sharding } = settings;
  return {
    take: (request, ctx) => take(request, settings, ctx),
    copy: (request, ctx) =>
      durably(ctx, (state): Copied => {
        const { entries } = given(state, request);
        return { entries: copyOf(entries), at: state.changes, life: state.life };
      }),
    release: (request, ctx) =>
      durably(ctx, (state): Released => {
        const outgoing = given(state, request);
        const { shard, epoch, life, since } = request;
        if (outgoing.role === 'owner') record(state, ctx, { event: 'released', shard, epoch }, sharding);
        return life === state.life
          ? { entries: changedSince(outgoing, since), whole: false }
          : { entries: copyOf(outgoing.entries), whole: true };
      }),
    activate: ({ shard, epoch }, ctx) =>
      durably(ctx, (state) => {
        const loaded = state.shards[shard];
        if (loaded === undefined || loaded.epoch !== epoch || loaded.role === 'released')
          throw reject('not-loaded', `${ctx.self.id} does not have ${shard} of epoch ${epoch}`);
        if (loaded.role === 'loaded') record(state, ctx, { event: 'owned', shard, epoch }, sharding);
        return {};
      }),
    drop: ({ shard, epoch }, ctx) =>
      durably(ctx, (state) => {
        const left = state.shards[shard];
        if (left?.role === 'released' && left.epoch === epoch)
          record(state, ctx, { event: 'dropped', shard, epoch }, sharding);
        return {};
      }),
    divide: ({ shard, epoch, into, parts }, ctx) =>
      durably(ctx, (state) => {
        const whole = state.shards[shard];
        if (whole?.role !== 'owner') throw reject('moved', `${ctx.self.id} does not own ${shard}`);
        if (whole.epoch < epoch) record(state, ctx, { event: 'divided', shard, epoch, into, parts }, sharding);
        return {};
      }),
  } satisfies Actor<ShardServerState, ShardProtocol>['flows'];
}

/** Runs one step and returns its result once all data that it depends on is durable. */
function* durably<R>(ctx: ServerContext, step: (state: ShardServerState) => R): Flow<R> {
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
  const reply = ctx.update(step);
  yield* syncOrStop(ctx, (state) => (state.failed = true));
  return reply;
}

const held = (state: ShardServerState, shard: string): HeldShard => state.shards[shard] as HeldShard;

/**
 * Returns the id of the shard that serves a client's request, or rejects with `moved`. `key` is undefined for a scan.
 */
function admitted(
  state: ShardServerState,
  { shard, epoch }: Addressed,
  key: string | undefined,
  { sharding, fencing }: Settings,
  ctx: ServerContext,
): string {
  ctx.count('served');
  if (fencing) {
    const { role, epoch: own } = state.shards[shard] ?? { role: 'released', epoch: 0 };
    if (role === 'owner' && own === epoch) return shard;
  } else {
    const holds = (covers: unknown): boolean => key !== undefined && covers !== null && sharding.holds(covers, key);
    const id = Object.keys(state.shards).find((one) => holds(held(state, one).covers)) ?? shard;
    if (state.shards[id] === undefined) record(state, ctx, { event: 'made', shard, epoch: state.epoch }, sharding);
    if (held(state, id).role === 'owner') return id;
  }
  ctx.count('moved');
  throw reject('moved', `${ctx.self.id} does not own ${shard} of epoch ${epoch}`);
}

/** Applies a command and returns whether it took effect. A duplicate is not applied again and returns true. */
function update(
  state: ShardServerState,
  shard: string,
  command: Command,
  { sharding }: Settings,
  ctx: ServerContext,
): boolean {
  const { key, session, seq } = command;
  const { value, sessions }: Entry = held(state, shard).entries[key] ?? { value: null, sessions: byName() };
  if ((sessions[session] ?? 0) >= seq) return true;
  const after = applyChange(value, command);
  if (after === undefined) return false;
  const entry = { value: copyOf(after), sessions: byName(sessions) };
  entry.sessions[session] = seq;
  record(state, ctx, { event: 'wrote', shard, key, entry }, sharding);
  return true;
}

/**
 * Returns the shard to hand over, if it is still served here or was released for this same move. Otherwise rejects with
 * `moved`.
 */
function given(state: ShardServerState, { shard, epoch }: Handover): HeldShard {
  const outgoing = state.shards[shard];
  const isServed = outgoing?.role === 'owner' && outgoing.epoch < epoch;
  const isReleased = outgoing?.role === 'released' && outgoing.epoch === epoch;
  if (outgoing !== undefined && (isServed || isReleased)) return outgoing;
  throw reject('moved', `${shard} is not here to be handed over in epoch ${epoch}`);
}

function changedSince({ entries, changedAt }: HeldShard, since: number): Entries {
  return copyOf(byName(Object.fromEntries(Object.entries(entries).filter(([key]) => (changedAt[key] ?? 0) > since))));
}

function* take(
  { shard, epoch, covers, from }: Parameters<ShardProtocol['take']>[0],
  { sharding, timeout }: Settings,
  ctx: ServerContext,
): Flow<Record<never, never>> {
  const isHere = (state: ShardServerState): boolean => (state.shards[shard]?.epoch ?? 0) >= epoch;
  if (!isHere(ctx.state)) {
    const copy = yield* ctx.call(from, 'copy', { shard, epoch }, { timeout });
    const { life, at: since } = copy;
    const rest = yield* ctx.call(from, 'release', { shard, epoch, life, since }, { timeout });
    const entries = rest.whole ? rest.entries : byName({ ...copy.entries, ...rest.entries });
    return yield* durably(ctx, (state) => {
      // Another attempt may have finished first, and clients may have written since.
      if (!isHere(state)) record(state, ctx, { event: 'loaded', shard, epoch, covers, entries }, sharding);
      return {};
    });
  }
  return yield* durably(ctx, () => ({}));
}
