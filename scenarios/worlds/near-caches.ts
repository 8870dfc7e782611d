/**
 * Clients use two near caches in front of one shared cache and its database. Variants differ only in how the near
 * caches learn of invalidations.
 */
import {
  boundedStaleness,
  partitionOneWay,
  s,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
} from '../../sim/index.ts';
import {
  cache,
  client,
  kvOperations,
  kvStore,
  lru,
  nearCache,
  openLoop,
  type CacheProtocol,
  type CacheState,
  type KeyOrder,
  type KvProtocol,
  type KvStoreState,
  type NearCacheOptions,
  type NearCacheProtocol,
  type NearCacheState,
} from '../../models/index.ts';
import { cacheChecks } from './cache-checks.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface NearCaches {
  readonly clients: readonly NodeRef[];
  readonly near: readonly NodeRef<NearCacheProtocol>[];
  readonly shared: NodeRef<CacheProtocol>;
  readonly database: NodeRef<KvProtocol>;
}

export interface NearCachesOptions extends BuildContext {
  /** The total number of operations per second. */
  readonly rate: number;
  readonly coherence: NonNullable<NearCacheOptions<unknown>['coherence']>;
  /** With `synced`, how long a near cache trusts its entries after a successful poll. */
  readonly trust?: Micros;
}

const CLIENTS = 4;
const KEYS = 20;
const CAPACITY = 100;

/** Adds `database`, `shared`, near caches n1 and n2, and clients c1… that each use one near cache. */
export function nearCaches({ world, duration, rate, coherence, trust }: NearCachesOptions): NearCaches {
  const near = world.refs<NearCacheProtocol>('n', 2);
  const shared = world.ref<CacheProtocol>('shared');
  // Links are streams, except that the shared cache broadcasts to the near caches by datagram.
  const pairs = near.map((to) => ({ from: shared, to, transport: 'datagram' as const }));
  world.links({ transport: 'stream', pairs });
  const database = world.node<KvStoreState, KvProtocol>('database', { actor: kvStore({ role: 'database' }) });
  world.node<CacheState<KeyOrder>, CacheProtocol>(shared, {
    actor: cache({
      store: database,
      capacity: CAPACITY,
      policy: lru(),
      feed: { subscribers: near },
      role: 'shared-cache',
    }),
  });
  const actor = nearCache({
    remote: shared,
    capacity: CAPACITY,
    policy: lru(),
    coherence,
    ...(trust === undefined ? {} : { trust }),
  });
  for (const ref of near) world.node<NearCacheState<KeyOrder>, NearCacheProtocol>(ref, { actor });
  // Each near cache has two clients. Those of n1 only read, so only invalidation messages tell it that an entry is
  // stale.
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const [i, ref] of clients.entries()) {
    const reads = i < CLIENTS / 2;
    const target = near[reads ? 0 : 1] as NodeRef<KvProtocol>;
    world.node(ref, {
      actor: client<KvProtocol>({
        target,
        workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
        ...kvOperations({ keys: KEYS, readShare: reads ? 1 : 0.7 }),
      }),
    });
  }
  return { clients, near, shared, database };
}

/** Drops all messages from the shared cache to n1 for two seconds. */
export function lostInvalidations({ near: [n1], shared }: NearCaches): Fault[] {
  return n1 === undefined ? [] : [partitionOneWay({ at: s(3), for: s(2), from: [shared], to: [n1] })];
}

const STALE_FOR = s(1);

export const nearCacheChecks = ({ near }: NearCaches): readonly Check[] => [
  boundedStaleness({ within: STALE_FOR }),
  ...cacheChecks('near-cache', CAPACITY),
  someCount('a near cache invalidates an entry', near, 'invalidated', { roles: ['near-cache'] }),
];

/** Near caches get no clock faults, because they measure the staleness bound by their own clocks. */
const ON_TIME = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');
export const nearCacheNemesis = healingNemesis({
  roles: { database: RECOVERABLE_FAULTS, 'shared-cache': RECOVERABLE_FAULTS, 'near-cache': ON_TIME },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(5),
});
