/**
 * Application servers use eight sharded cache servers in front of a database that can handle half of the read load. The
 * caches are warm before the load starts. Variants differ only in how keys are placed.
 */
import {
  crash,
  exponential,
  ms,
  rateLimitInvariants,
  s,
  type Check,
  type Fault,
  type NemesisLimits,
  type NodeRef,
} from '../../sim/index.ts';
import {
  cacheAside,
  cacheServer,
  client,
  kvOperations,
  kvStore,
  lru,
  openLoop,
  shardedCaches,
  type CacheAsideState,
  type CacheServerProtocol,
  type CacheServerState,
  type KeyOrder,
  type KvProtocol,
  type KvStoreState,
  type Placement,
} from '../../models/index.ts';
import { cacheChecks } from './cache-checks.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface ShardedTier {
  readonly placement: Placement;
  readonly caches: readonly NodeRef<CacheServerProtocol>[];
  readonly applications: readonly NodeRef<KvProtocol>[];
  readonly database: NodeRef<KvProtocol>;
}

export interface ShardedTierOptions extends BuildContext {
  /** The total number of reads per second. */
  readonly rate: number;
  readonly placement: (members: readonly string[]) => Placement;
}

const CACHES = 8;
const APPLICATIONS = 4;
const KEYS = 500;
const WARM_UP = s(4);
/**
 * The limit on database reads per second. Losing one of eight servers sends an eighth of the 400 reads per second to
 * the database, and so does its return. With modulo placement, seven times as many go there.
 */
const READS = 160;

/** Adds `database`, caches k1…, applications a1…, clients c1…, and a `warmer` that reads every key once. */
export function shardedTier({ world, duration, rate, placement }: ShardedTierOptions): ShardedTier {
  world.links({ transport: 'stream' });
  const database = world.node<KvStoreState, KvProtocol>('database', {
    actor: kvStore({ role: 'database', serviceTime: exponential({ mean: ms(20) }) }),
    cpu: { servers: 4 },
  });
  const caches = world.refs<CacheServerProtocol>('k', CACHES);
  const server = cacheServer({ capacity: KEYS, policy: lru() });
  for (const ref of caches) world.node<CacheServerState<KeyOrder>, CacheServerProtocol>(ref, { actor: server });
  const placed = placement(caches.map(({ id }) => id));
  const tier = shardedCaches({ servers: caches, placement: placed });
  const applications = world.refs<KvProtocol>('a', APPLICATIONS);
  const application = cacheAside({ tier, store: database });
  for (const ref of applications) world.node<CacheAsideState, KvProtocol>(ref, { actor: application });
  const warmer = client<KvProtocol>({
    target: applications,
    workload: openLoop({ gap: Math.floor(WARM_UP / KEYS), operations: KEYS }),
    operation: (_ctx, n) => ({ message: 'get', payload: { key: `k${(n % KEYS) + 1}` }, f: 'read' }),
    record: false,
  });
  world.node('warmer', { actor: warmer });
  const actor = client<KvProtocol>({
    target: applications,
    workload: openLoop({ rate: rate / APPLICATIONS, from: WARM_UP, until: duration - ms(500) }),
    ...kvOperations({ keys: KEYS, readShare: 1 }),
  });
  for (const ref of world.refs<Record<never, never>>('c', APPLICATIONS)) world.node(ref, { actor });
  return { caches, applications, database, placement: placed };
}

/** Crashes one cache server for 1.5 s. It restarts empty. */
export function lostCache({ caches: [k1] }: ShardedTier): Fault[] {
  return k1 === undefined ? [] : [crash({ node: k1, at: s(5), for: ms(1_500) })];
}

export const shardedTierChecks = ({ caches }: ShardedTier): readonly Check[] => [
  ...rateLimitInvariants<CacheAsideState>({
    roles: ['application'],
    counts: ({ loads }) => ({ admitted: loads }),
    bound: { limit: READS, window: s(1) },
    across: 'all nodes',
    group: 'reads of the database',
  }).slice(0, 1),
  ...cacheChecks('cache', KEYS),
  someCount('a read is served from a cache', caches, 'hits', { roles: ['cache'] }),
];

/** The ID of the check that limits the applications' database reads. */
export const DATABASE_READS = 'no more than the limit is admitted (reads of the database)';

/**
 * The claim covers the loss of one cache server at a time, after warm-up. Losing several would multiply the database
 * load.
 */
const limits: NemesisLimits = {
  roles: { cache: ['crash', 'pause'], application: [], database: [], client: [] },
  maxConcurrentDown: 1,
  maxFaults: 3,
  minDuration: ms(500),
  quietBefore: WARM_UP + s(1),
  quietAfter: s(2),
};

export const shardedTierNemesis = { profiles: ['crashes'], limits };
