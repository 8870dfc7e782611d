/**
 * A router in front of the shards. It caches the shard map, which may be stale, and forwards each request to the owner
 * in that map. One router shared by all clients is a proxy; one per client models client-side routing.
 *
 * Each request names its shard and epoch. A `moved` rejection means that the map is stale or the shard is being moved.
 * The router then refreshes the map and retries until `maxWait` has elapsed. A request with an unknown outcome is not
 * retried.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type Op,
} from '../../sim/internal.ts';
import type { StoredValue } from '../replication/command.ts';
import type { Addressed, MapProtocol, RouterProtocol, ShardProtocol } from './shard-protocol.ts';
import { shardOf, type Sharding, type ShardMap } from './sharding.ts';

export interface ShardRouterOptions<C = unknown> {
  /** The sharding scheme of the map. */
  readonly sharding: Sharding<C>;
  /** The initial shard map. */
  readonly map: ShardMap<C>;
  /** All shard servers that own a shard or may receive one. */
  readonly servers: readonly NodeRef<ShardProtocol>[];
  /** The node that runs the map service. */
  readonly mapService: NodeRef<MapProtocol>;
  /**
   * The interval between refreshes of the map.
   * @defaultValue `'200ms'`
   */
  readonly refreshEvery?: Duration;
  /**
   * The timeout for each call to a shard server or the map service.
   * @defaultValue `'250ms'`
   */
  readonly timeout?: Duration;
  /**
   * The maximum time for which a request that is rejected with `moved` is retried.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
  /**
   * The delay between attempts.
   * @defaultValue `'30ms'`
   */
  readonly retryAfter?: Duration;
}

const SHARD_ROUTER_OPTIONS: OptionFields<ShardRouterOptions<never>> = {
  sharding: 'a sharding, such as hashSharding()',
  map: 'a shard map created by shardMap()',
  servers: 'a list of servers',
  mapService: 'the node of a map service',
  refreshEvery: true,
  timeout: true,
  maxWait: true,
  retryAfter: true,
};

export interface RouterState {
  map: ShardMap;
  /** The number of retries after `moved` rejections. */
  retried: number;
}

interface Settings {
  readonly sharding: Sharding;
  readonly servers: ReadonlyMap<string, NodeRef<ShardProtocol>>;
  readonly mapService: NodeRef<MapProtocol>;
  readonly refreshEvery: Micros;
  readonly deadline: Micros;
  readonly maxWait: Micros;
  readonly retryAfter: Micros;
}

type RouterContext = Context<RouterState>;

/**
 * Creates a router for a sharded store, which forwards each request to the owner of its shard and retries during
 * resharding.
 * @throws ConfigError if an option is invalid.
 */
export function shardRouter<C>(options: ShardRouterOptions<C>): Actor<RouterState, RouterProtocol> {
  checkOptions(options, SHARD_ROUTER_OPTIONS, 'shardRouter');
  const settings = settingsOf(options);
  return defineModel<RouterState, RouterProtocol>({
    role: 'router',
    init: () => ({ map: copyOf(options.map), retried: 0 }),
    start: (_state, ctx) => ctx.spawn(keepUp(settings, ctx)),
    flows: {
      read: ({ key }, ctx) =>
        routed(settings, ctx, () => {
          const [server, address] = placeOf(key, settings, ctx);
          return ctx.call(server, 'read', { ...address, key }, { timeout: settings.deadline });
        }),
      update: (command, ctx) =>
        routed(settings, ctx, () => {
          const [server, address] = placeOf(command.key, settings, ctx);
          return ctx.call(server, 'update', { ...address, command }, { timeout: settings.deadline });
        }),
      *scan(_request, ctx) {
        const parts = yield* routed(settings, ctx, () => scanAll(settings, ctx));
        return { values: Object.assign({}, ...parts.map(({ values }) => values)) as Record<string, StoredValue> };
      },
    },
  });
}

function settingsOf<C>(options: ShardRouterOptions<C>): Settings {
  if (options.servers.length === 0)
    throw new ConfigError('shardRouter.servers', options.servers, 'at least one server');
  const span = (field: 'refreshEvery' | 'timeout' | 'maxWait' | 'retryAfter', fallback: Micros): Micros =>
    parseDuration(options[field] ?? fallback, `shardRouter.${field}`);
  return {
    sharding: options.sharding as Sharding,
    servers: new Map(options.servers.map((server) => [server.id, server])),
    mapService: options.mapService,
    refreshEvery: span('refreshEvery', ms(200)),
    deadline: span('timeout', ms(250)),
    maxWait: span('maxWait', ms(1_000)),
    retryAfter: span('retryAfter', ms(30)),
  };
}

function placeOf(
  key: string,
  { sharding, servers }: Settings,
  ctx: RouterContext,
): readonly [NodeRef<ShardProtocol>, Addressed] {
  const { id: shard, epoch, owner } = shardOf(sharding, ctx.state.map, key);
  return [servers.get(owner) as NodeRef<ShardProtocol>, { shard, epoch }];
}

/** Scans all servers in parallel, with one request for all shards of each. */
function scanAll({ servers, deadline }: Settings, ctx: RouterContext) {
  const shards = new Map<string, Addressed[]>();
  for (const { id: shard, epoch, owner } of ctx.state.map.shards)
    shards.set(owner, [...(shards.get(owner) ?? []), { shard, epoch }]);
  return ctx.all(
    [...shards].map(([owner, own]) =>
      ctx.call(servers.get(owner) as NodeRef<ShardProtocol>, 'scan', { shards: own }, { timeout: deadline }),
    ),
  );
}

function* routed<R>(settings: Settings, ctx: RouterContext, ask: () => Op<R>): Flow<R> {
  const until = ctx.clock.monotonic + settings.maxWait;
  for (;;) {
    try {
      return yield* ask();
    } catch (error) {
      const isRefusal = error instanceof CallError && error.code === 'moved' && error.definite;
      if (!isRefusal || ctx.clock.monotonic >= until) throw error;
    }
    ctx.update((state) => state.retried++);
    yield* refresh(settings, ctx);
    yield* ctx.sleep(settings.retryAfter);
  }
}

function* keepUp(settings: Settings, ctx: RouterContext): Flow {
  for (;;) {
    yield* ctx.sleep(settings.refreshEvery);
    yield* refresh(settings, ctx);
  }
}

/** Fetches the map and keeps it if it is newer. Failures are ignored. */
function* refresh({ mapService, deadline }: Settings, ctx: RouterContext): Flow {
  try {
    const { map } = yield* ctx.call(mapService, 'map', {}, { timeout: deadline });
    ctx.update((state) => {
      if (map.epoch > state.map.epoch) state.map = copyOf(map);
    });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}
