/** The `cache` component. */
import { cacheServer } from '../../models/cache/cache-server.ts';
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
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, MAX_DURATION, upTo } from '../core/limits.ts';
import { ABSENT, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, keyCount, oneOf, percent, period } from '../core/value-types.ts';
import { flushCache } from '../framework/action-handlers.ts';
import {
  CACHE_SHARDING,
  cacheNodesOf,
  HIT_RATE,
  LOOKUP_TIME,
  placementOf,
  WRITE_POLICY,
} from '../framework/cache-calls.ts';
import { CIRCUIT_BREAKER } from '../framework/call-fields.ts';
import { BACKOFF, CALL_TIMEOUT, downstreamCalls, onlyCall, RETRIES } from '../framework/calls.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import { listedCacheProblems } from '../framework/listed-caches.ts';
import { CALL_READ_FROM, isProxy } from '../framework/replication.ts';
import { CAPACITY, CLOCK, clockOptionOf, CORES, cpuOf, instancesField } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, defined, refOf, type Site } from '../framework/site.ts';
import { pathTo, problemIf, type Inconsistency } from '../framework/validation.ts';
import type { TableHolding } from '../ledger/account.ts';
import { withUnflushed } from '../observation/state-readers.ts';

const NODES = instancesField('The number of nodes. Callers spread the keys over those in their region.', { max: 100 });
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

/** Returns whether anything in a cache expires: its entries, or the leases of `single flight`. */
export const expires = (cache: Component): boolean =>
  valueOf(cache, TTL) !== undefined || valueOf(cache, SINGLE_FLIGHT) === 'one loads';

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

const unsupported = (component: Component, fields: readonly Field[], reason: string): readonly Inconsistency[] =>
  fields.flatMap((one) =>
    problemIf(valueOf(component, one) !== one.fallback, pathTo(component, one), `${reason}; remove \`${one.name}\``),
  );

const COMMON: Omit<ComponentType, 'build'> = {
  ...term('cache', { synonyms: ['redis', 'memcached'] }),
  description:
    'An in-memory cache. For cache-aside, list it under `calls` before the store that it caches, or name it in the `cache` option of a call; a call with no store after it is a plain lookup. For read-through, call only the cache, and let it call the store.',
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
    CACHE_SHARDING,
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
  rejectCaller: (caller, cache, design) =>
    isProxy(caller) && design.valuesOf(cache, NODES).some((nodes) => nodes > 1)
      ? `type ${caller.type.name} cannot route requests to the node that holds their key; put a server in front of "${cache.name}"`
      : undefined,
};

const cacheTtl = (component: Component): Micros => valueOf(component, TTL) ?? Infinity;
const HOLDS_VALUES = 'a cache that calls its store hits only the keys that it holds';

const READ_THROUGH: ComponentType = {
  ...COMMON,
  probes: {},
  cacheTtl,
  validate: (component) => unsupported(component, [HIT_RATE, WORKING_SET], HOLDS_VALUES),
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
    const rows = subject.use({ withUnflushed }).withUnflushed(node, ...shards.map((shard) => shard.rows));
    return { unit: 'writes', shards: [{ nodes: [node], rows }], keepers: shards.flatMap(({ nodes }) => nodes) };
  },
  validate(component, design) {
    const { type } = design.components.get(onlyCall(component).to) ?? component;
    return [
      ...unsupported(component, [HIT_RATE, WORKING_SET], HOLDS_VALUES),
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
    ...listedCacheProblems(component, design),
  ],
  isCache: true,
  actions: [flushCache],
  cacheTtl,
  build(component, site) {
    const use = site.use({ cacheServer });
    return asNode({
      ...(isSet(component, CORES) ? cpuOf(component) : {}),
      actor: use.cacheServer({
        ...tableOptions(component, site),
        tokens: valueOf(component, SINGLE_FLIGHT) === 'one loads' ? 'exclusive' : 'none',
        ...expiryOptions(component),
        ...(expires(component) ? clockOptionOf(component) : {}),
        ...hitRateOptions(component, site),
      }),
    });
  },
};

function hitRateOptions(component: Component, site: Site): HitRateOptions {
  const hitRate = valueOf(component, HIT_RATE);
  if (hitRate === undefined) return {};
  const peers = cacheNodesOf(component.name, site);
  const workingSet = valueOf(component, WORKING_SET);
  return { hitRate, workingSet, ...(peers.length > 1 ? { placement: placementOf(component.name, site) } : {}) };
}
