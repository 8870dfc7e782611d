/** The `cache` component. */
import { cacheServer, type CacheServerOptions } from '../../models/cache/cache-server.ts';
import { cache, type CacheOptions } from '../../models/cache/cache.ts';
import type { ExpiryOptions } from '../../models/cache/expiry.ts';
import { fifo } from '../../models/cache/fifo.ts';
import type { HitRateOptions } from '../../models/cache/hit-rate.ts';
import { lfu } from '../../models/cache/lfu.ts';
import { lru } from '../../models/cache/lru.ts';
import type { EvictionPolicy } from '../../models/cache/policy.ts';
import { singleFlight } from '../../models/cache/single-flight.ts';
import { writeBehind, type WriteBehindOptions } from '../../models/cache/write-behind.ts';
import { requestCalls } from '../../models/server/request-calls.ts';
import type { Micros } from '../../sim/index.ts';
import type { ComponentDesign } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, MAX_DURATION, upTo } from '../core/limits.ts';
import { ABSENT, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, keyCount, oneOf, percent, period, yesOrNo } from '../core/value-types.ts';
import { flushCache } from '../framework/action-handlers.ts';
import { actionsOn, NEW_SCALE, SCALE, type ActionHandler } from '../framework/actions.ts';
import {
  CACHE_SHARDING,
  CACHE_VIRTUAL_NODES,
  cacheNodesOf,
  HIT_RATE,
  LOOKUP_TIME,
  membershipsOf,
  placementOf,
  WRITE_POLICY,
} from '../framework/cache-calls.ts';
import { CIRCUIT_BREAKER } from '../framework/call-fields.ts';
import { BACKOFF, CALL_TIMEOUT, downstreamCalls, onlyCall, RETRIES } from '../framework/calls.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import { initialInstances, withController } from '../framework/controller.ts';
import { listedCacheProblems } from '../framework/listed-caches.ts';
import type { Preset } from '../framework/preset.ts';
import { CALL_READ_FROM, isProxy } from '../framework/replication.ts';
import { CAPACITY, CLOCK, clockOptionOf, CORES, cpuOf, instancesField } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, defined, refOf, refsOf, type Site } from '../framework/site.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';
import type { TableHolding } from '../ledger/account.ts';
import { withUnflushed } from '../observation/state-readers.ts';

const MAX_NODES = 100;

const NODES: Field<number> = {
  ...instancesField('The number of nodes. Callers spread the keys over those in their region.', { max: MAX_NODES }),
  synonyms: ['replicas', 'nodes'],
};
const WORKING_SET = field(
  'working set',
  keyCount,
  'The number of keys that a cold cache with a `hit rate` must load. After about as many lookups, it has regained two thirds of its hit rate.',
  { default: '1000', limit: upTo(LIMITS.freeCount) },
);
const TTL = field('ttl', after, 'The time after which an entry expires.', {
  absent: 'never',
  key: 'expires',
  keywords: noLimit(ABSENT),
});
const TTL_JITTER = field(
  'ttl jitter',
  percent,
  'The largest share by which each TTL is shortened at random, so that entries do not expire together.',
  { absent: 'none', synonyms: ['jitter'] },
);

const EVICTION = field(
  'eviction',
  oneOf('lru', 'lfu', 'fifo'),
  'The key that a full node evicts: the least recently used, the least frequently used, or the oldest.',
  { default: 'lru', synonyms: ['eviction policy'] },
);

const FLUSH_INTERVAL = field(
  'flush interval',
  period,
  'The interval at which a write-back cache stores its changed keys. A crash loses them.',
  { default: '1s', ticks: 'per node', limit: MAX_DURATION },
);

const SINGLE_FLIGHT = field(
  'single flight',
  oneOf(
    term('yes', { key: 'one loads', synonyms: ['true', 'on'] }),
    term('no', { key: 'everybody loads', synonyms: ['false', 'off'] }),
  ),
  'Whether only one caller loads a missing key while the others wait. This prevents a cache stampede.',
  { default: 'no', key: 'on miss', synonyms: ['singleflight', 'request coalescing'] },
);

const LEASES = field(
  'leases',
  yesOrNo,
  'Whether a loaded value is rejected if its key was written during the load. This prevents a stale refill with cache-aside.',
  { default: 'no' },
);

const LOCK_TIMEOUT = field(
  'lock timeout',
  period,
  'The time after which a lease or the lock of `single flight` expires, as when its holder has crashed. Each other caller waits for at most 1s.',
  { default: '10s', limit: MAX_DURATION },
);

function tokensOf(cache: Component): NonNullable<CacheServerOptions<never>['tokens']> {
  if (valueOf(cache, SINGLE_FLIGHT) !== 'one loads') return valueOf(cache, LEASES) ? 'shared' : 'none';
  return valueOf(cache, LEASES) ? 'exclusive' : 'advisory';
}

/** Returns whether anything in a cache expires: its entries, its leases, or the locks of `single flight`. */
export const expires = (cache: Component): boolean => valueOf(cache, TTL) !== undefined || tokensOf(cache) !== 'none';

const writesBack = (component: ComponentDesign): boolean => valueOf(component, WRITE_POLICY) === 'write back';

const tableOptions = (
  component: Component,
  site: Site,
): Pick<CacheOptions<unknown>, 'capacity' | 'policy' | 'serviceTime'> => ({
  capacity: valueOf(component, CAPACITY),
  policy: site.use({ fifo, lfu, lru })[valueOf(component, EVICTION)]() as EvictionPolicy<unknown>,
  ...defined({ serviceTime: valueOf(component, LOOKUP_TIME) }),
});

const expiryOptions = (component: Component): ExpiryOptions =>
  defined({ ttl: valueOf(component, TTL), jitter: valueOf(component, TTL_JITTER) });

const storeOptions = (
  component: Component,
  site: Site,
): Pick<WriteBehindOptions<never>, 'store' | 'via' | 'timeout'> => ({
  store: refOf(site, onlyCall(component).to),
  via: site.use({ requestCalls }).requestCalls(downstreamCalls(component.calls, site)),
  timeout: valueOf(onlyCall(component), CALL_TIMEOUT),
});

/** Rejects each of these fields that differs from its default. */
const unsupported = (component: Component, fields: readonly Field[], reason: string): readonly Inconsistency[] =>
  fields.flatMap((one) =>
    problemIf(valueOf(component, one) !== one.fallback, pathTo(component, one), `${reason}; remove \`${one.name}\``),
  );

const ringWarnings = (cache: Component, design: Validation): readonly Inconsistency[] =>
  noEffectIf(
    isSet(cache, CACHE_VIRTUAL_NODES) &&
      (valueOf(cache, CACHE_SHARDING) === 'modulo' || design.valuesOf(cache, NODES).every((nodes) => nodes === 1)),
    pathTo(cache, CACHE_VIRTUAL_NODES),
    'there is no hash ring; set several `instances` with `sharding: consistent hash`',
  );

/** Returns the number of nodes that a cache ever has. */
const totalNodes = (cache: Component): number => new Set(membershipsOf(cache).flatMap(({ nodes }) => nodes)).size;

/** Callers know the times of the changes, so the operator only announces them. */
const scaleCache: ActionHandler = {
  type: SCALE,
  initialValue: initialInstances,
  validate(action, cache) {
    if (writesBack(cache)) return [{ message: 'a write-back cache is one node; use another `write policy`' }];
    const message = `expected at least 1 node, and at most ${MAX_NODES} different nodes during the run`;
    return valueOf(action, NEW_SCALE) === 0 || totalNodes(cache) > MAX_NODES ? [{ field: NEW_SCALE, message }] : [];
  },
  steps: (action, { name }) => [{ label: `scale ${name} to ${valueOf(action, NEW_SCALE)}`, orders: [] }],
};

const REDIS: Preset = {
  name: 'redis',
  product: 'Redis 7',
  source: 'https://redis.io/docs/latest/commands/expire/',
  values: [{ field: CLOCK, text: 'wall', setting: 'EXPIRE' }],
  differences: [
    'A full node evicts keys, as with `maxmemory-policy allkeys-lru`; the default of Redis is `noeviction`.',
    'There are no snapshots and no replicas, so a restarted node is empty.',
    'Callers shard the keys, and `scale` copies none; Redis Cluster migrates them.',
  ],
};

/**
 * A cache has three forms, which share these traits. Without `calls`, it is `CACHE`, and its callers fill it. With a
 * call to a store, it is `READ_THROUGH`, or `WRITE_BACK` under that write policy. `formOf` chooses.
 */
const COMMON: Omit<ComponentType, 'build'> = {
  ...term('cache', { synonyms: ['redis', 'memcached'] }),
  description:
    'An in-memory cache. For cache-aside, list it under `calls` before the store that it caches, or name it in the `cache` option of a call; a call with no store after it is a plain lookup. For read-through, call only the cache, and let it call the store.',
  presets: [REDIS],
  fields: [
    NODES,
    CAPACITY,
    TTL,
    WRITE_POLICY,
    EVICTION,
    TTL_JITTER,
    CLOCK,
    HIT_RATE,
    WORKING_SET,
    SINGLE_FLIGHT,
    LEASES,
    LOCK_TIMEOUT,
    CACHE_SHARDING,
    CACHE_VIRTUAL_NODES,
    FLUSH_INTERVAL,
    LOOKUP_TIME,
    CORES,
  ],
  calls: {
    count: 'at most one',
    routesToShards: true,
    options: [CALL_TIMEOUT, RETRIES, BACKOFF, CIRCUIT_BREAKER, CALL_READ_FROM],
  },
  spreadsKeys: true,
  actions: [scaleCache],
  derive: (cache) =>
    actionsOn(cache, SCALE).length === 0 || writesBack(cache)
      ? cache.values
      : withController(cache, initialInstances(cache), totalNodes(cache)),
  rejectCaller: (caller, cache, design) =>
    isProxy(caller) && design.valuesOf(cache, NODES).some((nodes) => nodes > 1)
      ? `type ${caller.type.name} cannot route requests to the node that holds their key; put a server in front of "${cache.name}"`
      : undefined,
};

const cacheTtl = (component: Component): Micros => valueOf(component, TTL) ?? Infinity;

const readThroughProblems = (cache: Component, design: Validation): readonly Inconsistency[] => [
  ...unsupported(cache, [HIT_RATE, WORKING_SET], 'a cache that calls its store hits only the keys that it holds'),
  ...ringWarnings(cache, design),
  ...harmless(
    noEffectIf(
      isSet(cache, LEASES),
      pathTo(cache, LEASES),
      'a cache that calls its store always discards a load that a write overlaps; remove it',
    ),
  ),
  ...noEffectIf(
    isSet(cache, LOCK_TIMEOUT),
    pathTo(cache, LOCK_TIMEOUT),
    'a cache that calls its store gives its callers no locks; set the `timeout` of that call',
  ),
  ...problemIf(
    design.valuesOf(cache, WRITE_POLICY).includes('cache aside'),
    pathTo(cache, WRITE_POLICY),
    'a cache that calls its store is read-through; move the store to the `calls` of its callers, or use `invalidate`',
  ),
];

/** It loads a missing key from its store, and passes each write on before it responds. */
const READ_THROUGH: ComponentType = {
  ...COMMON,
  probes: {},
  cacheTtl,
  validate: readThroughProblems,
  build(component, site) {
    const use = site.use({ cache, singleFlight });
    const policy = valueOf(component, WRITE_POLICY);
    return asNode({
      ...cpuOf(component),
      actor: use.cache({
        ...tableOptions(component, site),
        ...expiryOptions(component),
        ...(isSet(component, TTL) && clockOptionOf(component)),
        ...storeOptions(component, site),
        ...(valueOf(component, SINGLE_FLIGHT) === 'one loads' && { refresh: use.singleFlight() }),
        ...(policy !== 'invalidate' && { onWrite: policy === 'write through' ? 'update' : 'ignore' }),
      }),
    });
  },
};

/** It merges the writes of a key, so the ledger and the checks treat it and its store together as one store. */
const WRITE_BACK: ComponentType = {
  ...COMMON,
  storesValues: true,
  forward: () => [],
  checks: { writes: IN_LEDGER, reads: linearizabilityCheck() },
  holding(subject) {
    const store = subject.components.get(onlyCall(subject.component).to) as Component;
    const holding = store.type.holding?.({ ...subject, component: store });
    const { shards } = holding as TableHolding;
    const node = refOf(subject, subject.component.name);
    const stored = shards.map((shard) => shard.rows);
    const rows = subject.use({ withUnflushed }).withUnflushed(node, ...stored);
    const every = valueOf(subject.component, FLUSH_INTERVAL);
    return {
      unit: 'writes',
      shards: [{ nodes: [node], rows }],
      keepers: shards.flatMap(({ nodes }) => nodes),
      writeBack: { node, every, stored },
    };
  },
  validate(component, design) {
    const { type } = design.components.get(onlyCall(component).to) ?? component;
    return [
      ...readThroughProblems(component, design),
      ...unsupported(
        component,
        [NODES, TTL, SINGLE_FLIGHT],
        'a write-back cache is one node, whose keys stay current without being loaded again',
      ),
      ...problemIf(
        type.checks?.['writes'] === undefined,
        pathTo(component, WRITE_POLICY),
        `a write-back cache must call a store, and type ${type.name} is none`,
      ),
    ];
  },
  build: (component, site) =>
    asNode({
      ...cpuOf(component),
      actor: site.use({ writeBehind }).writeBehind({
        ...tableOptions(component, site),
        ...storeOptions(component, site),
        every: valueOf(component, FLUSH_INTERVAL),
      }),
    }),
};

export const CACHE: ComponentType = {
  ...COMMON,
  formOf: (component) => component.calls[0] && (writesBack(component) ? WRITE_BACK : READ_THROUGH),
  validate: (component, design) => [
    ...problemIf(
      design.valuesOf(component, WRITE_POLICY).includes('write back'),
      pathTo(component, WRITE_POLICY),
      'a write-back cache writes to the store itself; move the store from the `calls` of its callers to its own',
    ),
    ...problemIf(
      isSet(component, WORKING_SET) &&
        design.valuesOf(component, HIT_RATE).length === 0 &&
        !design.isUnparsed(component, HIT_RATE),
      pathTo(component, WORKING_SET),
      '`working set` applies only to a cache with a `hit rate`; set one, or use the `keys` of the clients',
    ),
    ...ringWarnings(component, design),
    ...noEffectIf(
      isSet(component, LOCK_TIMEOUT) && tokensOf(component) === 'none',
      pathTo(component, LOCK_TIMEOUT),
      'the cache has no locks; set `single flight` or `leases`',
    ),
    ...listedCacheProblems(component, design),
  ],
  isCache: true,
  actions: [flushCache, scaleCache],
  cacheTtl,
  build(component, site, index) {
    const use = site.use({ cacheServer });
    return asNode({
      ...(isSet(component, CORES) ? cpuOf(component) : {}),
      actor: use.cacheServer({
        ...tableOptions(component, site),
        tokens: tokensOf(component),
        ...defined({ tokenFor: givenValue(component, LOCK_TIMEOUT) }),
        ...expiryOptions(component),
        ...(expires(component) ? clockOptionOf(component) : {}),
        ...hitRateOptions(component, site, index),
      }),
    });
  },
};

/** A cache with `hit rate` needs to know its share of the keys. A node that `scale` adds takes it from the ring that it joins. */
function hitRateOptions(component: Component, site: Site, index: number): HitRateOptions {
  const hitRate = valueOf(component, HIT_RATE);
  if (hitRate === undefined) return {};
  const [first, ...later] = cacheNodesOf(component, site);
  const self = refsOf(site, component.name)[index];
  const resizedTo = later.find(({ nodes }) => nodes.some(({ id }) => id === self?.id))?.nodes.length;
  const isSharded = first.nodes.length > 1 || resizedTo !== undefined;
  return {
    hitRate,
    workingSet: valueOf(component, WORKING_SET),
    ...(isSharded && { placement: placementOf(component, first.nodes, site), ...defined({ resizedTo }) }),
  };
}
