/**
 * Many clients read a few keys through a cache with a TTL of one second. The database cannot serve them alone: it
 * handles 100 reads per second and the load is 240. Variants differ in what happens when a value expires.
 */
import {
  exponential,
  goodputRecovers,
  ms,
  s,
  slow,
  sometimes,
  type Check,
  type Fault,
  type NodeRef,
} from '../../sim/index.ts';
import {
  cache,
  client,
  kvOperations,
  kvStore,
  lru,
  openLoop,
  type CacheProtocol,
  type CacheState,
  type KeyOrder,
  type KvProtocol,
  type KvStoreState,
  type RefreshPolicy,
} from '../../models/index.ts';
import { cacheChecks } from './cache-checks.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface HotKeys {
  readonly clients: readonly NodeRef[];
  readonly cache: NodeRef<CacheProtocol>;
  readonly database: NodeRef<KvProtocol>;
}

export interface HotKeysOptions extends BuildContext {
  /** The total number of reads per second. */
  readonly rate: number;
  readonly refresh: RefreshPolicy;
}

const CLIENTS = 4;
const KEYS = 3;
const CAPACITY = 100;
const TIMEOUT = ms(500);

/** Adds `database`, `cache` and clients c1…. */
export function hotKeys({ world, duration, rate, refresh }: HotKeysOptions): HotKeys {
  world.links({ transport: 'stream' });
  const database = world.node<KvStoreState, KvProtocol>('database', {
    actor: kvStore({ role: 'database', serviceTime: exponential({ mean: ms(40) }) }),
    cpu: { servers: 4 },
  });
  const front = world.node<CacheState<KeyOrder>, CacheProtocol>('cache', {
    actor: cache({ store: database, capacity: CAPACITY, policy: lru(), ttl: s(1), refresh, timeout: TIMEOUT }),
  });
  const actor = client<KvProtocol>({
    target: front as NodeRef<KvProtocol>,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - ms(500) }),
    timeout: TIMEOUT,
    ...kvOperations({ keys: KEYS, skew: 1, readShare: 1 }),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, cache: front, database };
}

/** Makes the database ten times slower for two seconds, during which the cached values expire. */
export const slowDatabase = ({ database }: HotKeys): Fault[] => [
  slow({ node: database, at: s(3), for: s(2), factor: 10 }),
];

/**
 * Checks that each key has one load in flight at most, so that the database never has more requests than there are
 * keys.
 */
export const hotKeyChecks = ({ cache: front }: HotKeys): readonly Check[] => [
  ...cacheChecks('cache', CAPACITY, { oneLoader: true }),
  goodputRecovers({ within: s(3) }),
  sometimes('a value is reloaded', (view) => view.metrics.counter(front.id, 'fills').value > KEYS, {
    roles: ['cache'],
  }),
];

export const hotKeyNemesis = healingNemesis({
  roles: { database: RECOVERABLE_FAULTS, cache: RECOVERABLE_FAULTS },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(5),
});
