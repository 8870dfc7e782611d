/**
 * The authority on shard ownership, which also coordinates moves and splits.
 *
 * It logs every step before acting on it, so the map that it serves is durable and it resumes an interrupted step after
 * a crash. A move has five steps: its epoch is fixed, the new owner takes the data, the map is switched, the new owner
 * is activated, and after `dropAfter` the old owner drops its copy. Each step is retried until it succeeds, and only
 * one move or split runs at a time.
 *
 * The service is a single node. While it is down, routers use their cached maps and no shard moves.
 */
import {
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  reject,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type DiskView,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { succeeds } from '../base/attempt.ts';
import type { MapProtocol, ShardProtocol } from './shard-protocol.ts';
import { splitShard, moveShard, shardNamed, type Sharding, type ShardMap } from './sharding.ts';

/** A resharding step: moving a shard to another server, or splitting it. */
export type Reshard =
  | { readonly kind: 'move'; readonly shard: string; readonly to: string }
  | { readonly kind: 'split'; readonly shard: string; readonly at: string; readonly into: string };

export interface MapServiceOptions<C = unknown> {
  /** The sharding scheme of the map. */
  readonly sharding: Sharding<C>;
  /** The initial shard map. */
  readonly map: ShardMap<C>;
  /** All shard servers that own a shard or may receive one. */
  readonly servers: readonly NodeRef<ShardProtocol>[];
  /**
   * The scheduled moves and splits, in order. `after` is the start time on the service's clock.
   * @defaultValue No steps.
   */
  readonly plan?: readonly (Reshard & { readonly after: Duration })[];
  /**
   * How long the old owner keeps a shard's data after the move.
   * @defaultValue `'500ms'`
   */
  readonly dropAfter?: Duration;
  /**
   * The timeout for each call to a shard server.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The delay before a failed step is retried.
   * @defaultValue `'50ms'`
   */
  readonly retryAfter?: Duration;
}

const MAP_SERVICE_OPTIONS: OptionFields<MapServiceOptions<never>> = {
  sharding: 'a sharding, such as hashSharding()',
  map: 'a shard map created by shardMap()',
  servers: 'a list of servers',
  plan: true,
  dropAfter: true,
  timeout: true,
  retryAfter: true,
};

/** A log record, which holds the service's complete state. */
interface Known {
  readonly serial: number;
  readonly map: ShardMap;
  /** The queue of moves and splits. The first one is in progress. */
  readonly work: readonly Work[];
  /** The number of `plan` entries that have been queued. */
  readonly planned: number;
  /** The number of completed moves and splits. */
  readonly done: number;
}

type Work = Reshard & {
  readonly phase: 'asked' | 'begun' | 'switched';
  /** The map's epoch after this step. It and `from`, the previous owner, are set when the step begins. */
  readonly epoch: number;
  readonly from: string;
};

export interface MapServiceState {
  /** The durable state, which the service serves and acts on. */
  known: Known;
  /** The latest logged state, which may not be durable yet. */
  written: Known;
  /** Whether an fsync has failed. The map then cannot change until a restart. */
  failed: boolean;
}

interface Settings {
  readonly sharding: Sharding;
  readonly servers: ReadonlyMap<string, NodeRef<ShardProtocol>>;
  readonly plan: readonly { readonly step: Reshard; readonly after: Micros }[];
  readonly dropAfter: Micros;
  readonly timeout: Micros;
  readonly retryAfter: Micros;
}

type MapContext = Context<MapServiceState>;

const LOG = 'maps';
const WORK = 'work';

/**
 * Creates the map service of a sharded store, which stores the shard map and coordinates online resharding.
 * @throws ConfigError if an option is invalid.
 */
export function mapService<C>(options: MapServiceOptions<C>): Actor<MapServiceState, MapProtocol> {
  checkOptions(options, MAP_SERVICE_OPTIONS, 'mapService');
  const settings = settingsOf(options);
  const first: Known = { serial: 0, map: copyOf(options.map), work: [], planned: 0, done: 0 };
  const stateOf = (known: Known): MapServiceState => ({ known: copyOf(known), written: copyOf(known), failed: false });
  return defineModel<MapServiceState, MapProtocol>({
    role: 'map',
    init: () => stateOf(first),
    recover: (disk: DiskView) => stateOf(disk.log<Known>(LOG).at(-1) ?? first),
    start(_state, ctx) {
      if (ctx.disk.damage().length > 0) ctx.disk.truncate(LOG, ctx.disk.log(LOG).length);
      ctx.spawn(followPlan(settings, ctx));
      ctx.spawn(reshard(settings, ctx));
    },
    on: { map: (state) => ({ map: copyOf(state.known.map) }) },
    flows: {
      *move({ shard, to }, ctx) {
        const { map } = ctx.state.known;
        shardNamed(map, shard);
        serverNamed(settings, to);
        const problem = problemOf(settings.sharding, moveShard(map, shard, to));
        if (problem !== undefined) throw reject('not-allowed', problem);
        yield* ask({ kind: 'move', shard, to }, ctx);
        return {};
      },
      *split({ shard, at, into }, ctx) {
        yield* ask({ kind: 'split', shard, at, into }, ctx);
        return {};
      },
    },
  });
}

function settingsOf<C>(options: MapServiceOptions<C>): Settings {
  const { map, plan = [] } = options;
  const servers = new Map(options.servers.map((server) => [server.id, server]));
  for (const { id, owner } of map.shards)
    if (!servers.has(owner)) throw new ConfigError(`mapService.map: owner of ${id}`, owner, 'one of the servers');
  const stray = plan.find((step) => step.kind === 'move' && !servers.has(step.to));
  if (stray !== undefined) throw new ConfigError('mapService.plan: to', stray, 'one of the servers');
  return {
    sharding: options.sharding as Sharding,
    servers,
    plan: plan.map(({ after, ...step }) => ({ step, after: parseDuration(after, 'mapService.plan: after') })),
    dropAfter: parseDuration(options.dropAfter ?? ms(500), 'mapService.dropAfter'),
    timeout: parseDuration(options.timeout ?? ms(1_000), 'mapService.timeout'),
    retryAfter: parseDuration(options.retryAfter ?? ms(50), 'mapService.retryAfter'),
  };
}

function serverNamed({ servers }: Settings, id: string): NodeRef<ShardProtocol> {
  const server = servers.get(id);
  if (server === undefined) throw reject('no-such-server', id);
  return server;
}

/** Logs a state change and applies it once it is durable. */
function* commit(ctx: MapContext, change: (known: Known) => Partial<Known>): Flow {
  if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
  const next = ctx.update((state): Known => {
    const { written } = state;
    const known = copyOf({ ...written, ...change(written), serial: written.serial + 1 });
    ctx.disk.append(LOG, known);
    state.written = known;
    return copyOf(known);
  });
  yield* syncOrStop(ctx, (state) => (state.failed = true));
  ctx.update((state) => {
    if (next.serial > state.known.serial) state.known = next;
  });
}

function* ask(step: Reshard, ctx: MapContext, planned?: number): Flow {
  const work: Work = { ...step, phase: 'asked', epoch: 0, from: '' };
  yield* commit(ctx, (known) => ({ work: [...known.work, work], planned: planned ?? known.planned }));
  ctx.signal(WORK);
}

function* followPlan(settings: Settings, ctx: MapContext): Flow {
  for (;;) {
    const { planned } = ctx.state.written;
    const next = settings.plan[planned];
    if (next === undefined) return;
    yield* ctx.sleep(Math.max(0, next.after - ctx.clock.monotonic) as Micros);
    yield* orLater(settings, ctx, ask(next.step, ctx, planned + 1));
  }
}

function* reshard(settings: Settings, ctx: MapContext): Flow {
  for (;;) {
    const work = copyOf(ctx.state.known.work[0]);
    if (work === undefined) yield* orLater(settings, ctx, waitForWork(settings, ctx));
    else yield* orLater(settings, ctx, advance(work, settings, ctx));
  }
}

function* waitForWork({ timeout }: Settings, ctx: MapContext): Flow {
  yield* ctx.wait(WORK, timeout);
}

/** Runs a step. If it fails, waits for `retryAfter` so that the caller can retry. */
function* orLater({ retryAfter }: Settings, ctx: MapContext, step: Flow): Flow {
  if (!(yield* succeeds(step))) yield* ctx.sleep(retryAfter);
}

const isDone = ({ work, done }: Known): Partial<Known> => ({ work: work.slice(1), done: done + 1 });

function* advance(work: Work, settings: Settings, ctx: MapContext): Flow {
  const { shard, phase } = work;
  if (phase === 'asked') yield* begin(work, settings, ctx);
  else if (work.kind === 'split') yield* split(work, settings, ctx);
  else if (phase === 'begun') yield* handOver(work, settings, ctx);
  else {
    const { epoch } = work;
    const deadline = settings.timeout;
    yield* ctx.call(serverNamed(settings, work.to), 'activate', { shard, epoch }, { timeout: deadline });
    yield* ctx.sleep(settings.dropAfter);
    yield* ctx.call(serverNamed(settings, work.from), 'drop', { shard, epoch }, { timeout: deadline });
    yield* commit(ctx, isDone);
  }
}

/** Fixes the step's epoch and makes it durable before any server hears of it. An impossible step is discarded. */
function* begin(work: Work, { sharding }: Settings, ctx: MapContext): Flow {
  yield* commit(ctx, ({ map, work: all }) => {
    const from = map.shards.find(({ id }) => id === work.shard)?.owner;
    if (from === undefined || !isPossible(work, map, sharding)) return { work: all.slice(1) };
    return { work: [{ ...work, phase: 'begun', epoch: map.epoch + 1, from }, ...all.slice(1)] };
  });
}

/** Returns the reason why the sharding scheme rejects a map, or undefined if it is valid. */
function problemOf(sharding: Sharding, map: ShardMap): string | undefined {
  try {
    sharding.check(map.shards);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}

function isPossible(work: Work, map: ShardMap, sharding: Sharding): boolean {
  if (work.kind === 'move') {
    const isElsewhere = shardNamed(map, work.shard).owner !== work.to;
    return isElsewhere && problemOf(sharding, moveShard(map, work.shard, work.to)) === undefined;
  }
  try {
    splitShard(sharding, map, { id: work.shard, at: work.at, into: work.into });
    return true;
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

function* handOver(work: Work & { readonly kind: 'move' }, settings: Settings, ctx: MapContext): Flow {
  const { shard, epoch, to } = work;
  const covers = copyOf(shardNamed(ctx.state.known.map, shard).covers);
  const from = serverNamed(settings, work.from);
  const request = { shard, epoch, covers, from };
  yield* ctx.call(serverNamed(settings, to), 'take', request, { timeout: settings.timeout });
  yield* commit(ctx, ({ map, work: [, ...rest] }) => ({
    map: moveShard(map, shard, to),
    work: [{ ...work, phase: 'switched' }, ...rest],
  }));
}

function* split(work: Work & { readonly kind: 'split' }, settings: Settings, ctx: MapContext): Flow {
  const { shard, at, into, epoch } = work;
  const place = { id: shard, at, into };
  const next = splitShard(settings.sharding, ctx.state.known.map, place);
  const parts = copyOf([shardNamed(next, shard).covers, shardNamed(next, into).covers] as const);
  const owner = serverNamed(settings, work.from);
  yield* ctx.call(owner, 'divide', { shard, epoch, into, parts }, { timeout: settings.timeout });
  yield* commit(ctx, (known) => ({ map: splitShard(settings.sharding, known.map, place), ...isDone(known) }));
}
