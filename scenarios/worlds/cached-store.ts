/**
 * Two application servers use cache-aside with one cache and one database. a1 is the shop, whose clients read, and a2
 * is the back office, whose clients mostly write. Variants differ only in whether a cache fill needs a lease.
 */
import { boundedStaleness, clog, ms, s, type Check, type Fault, type NodeRef } from '../../sim/index.ts';
import {
  cacheAside,
  cacheServer,
  client,
  kvOperations,
  kvStore,
  lru,
  openLoop,
  singleCache,
  type CacheAsideState,
  type CacheServerProtocol,
  type KvProtocol,
} from '../../models/index.ts';
import { cacheChecks } from './cache-checks.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface CachedStore {
  readonly clients: readonly NodeRef[];
  readonly applications: readonly NodeRef<KvProtocol>[];
  readonly cache: NodeRef<CacheServerProtocol>;
  readonly database: NodeRef<KvProtocol>;
}

export interface CachedStoreOptions extends BuildContext {
  /** The total number of operations per second. */
  readonly rate: number;
  /** Whether fills need a lease, and applications fail rather than read a possibly stale value. */
  readonly leases: boolean;
}

const CLIENTS = 4;
const KEYS = 20;
const CAPACITY = 100;
const STALE_FOR = ms(100);

/** Adds `database`, `cache`, and the applications a1 (with clients c1 and c2) and a2 (with c3 and c4). */
export function cachedStore({ world, duration, rate, leases }: CachedStoreOptions): CachedStore {
  // Links are streams, as between real servers, so requests are not duplicated or reordered.
  world.links({ transport: 'stream' });
  const database = world.node<never, KvProtocol>('database', { actor: kvStore({ role: 'database' }) as never });
  const cache = world.node<never, CacheServerProtocol>('cache', {
    actor: cacheServer({
      capacity: CAPACITY,
      policy: lru(),
      tokens: leases ? 'exclusive' : 'none',
      tokenFor: s(1),
    }) as never,
  });
  const applications = world.refs<KvProtocol>('a', 2);
  const application = cacheAside({ tier: singleCache(cache), store: database, strict: leases });
  for (const ref of applications) world.node<CacheAsideState, KvProtocol>(ref, { actor: application });
  const [front, office] = applications as [NodeRef<KvProtocol>, NodeRef<KvProtocol>];
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const [i, ref] of clients.entries()) {
    const writes = i >= CLIENTS / 2;
    const actor = client<KvProtocol>({
      target: writes ? office : front,
      workload: openLoop({ rate: rate / CLIENTS, until: duration - ms(500) }),
      timeout: s(2),
      ...kvOperations({ keys: KEYS, readShare: writes ? 0.2 : 1 }),
    });
    world.node(ref, { actor });
  }
  return { clients, applications, cache, database };
}

/**
 * Delays the database's responses to a1 twice, so that reads return after a2 has written and invalidated their keys.
 */
export function delayedReads({ database, applications: [a1] }: CachedStore): Fault[] {
  if (a1 === undefined) return [];
  return [s(2), s(4)].map((at) => clog({ from: database, to: a1, at, for: ms(900) }));
}

export function cachedStoreChecks({ cache }: CachedStore): readonly Check[] {
  return [
    boundedStaleness({ within: STALE_FOR }),
    ...cacheChecks('cache', CAPACITY),
    someCount('a read is served from the cache', [cache], 'hits', { roles: ['cache'] }),
  ];
}

/** No node is replicated and the data is on the database's disk, so each node must restart with its disk. */
export const cachedStoreNemesis = healingNemesis({
  roles: { database: RECOVERABLE_FAULTS, cache: RECOVERABLE_FAULTS, application: RECOVERABLE_FAULTS },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(5),
});
