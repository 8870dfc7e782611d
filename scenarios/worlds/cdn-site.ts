/**
 * Readers use three CDN edges in front of an origin with a database, and editors write to the origin. Variants differ
 * in the cache headers and in how the caches treat them.
 */
import { boundedStaleness, exponential, fixedBackoff, ms, s } from '../../sim/index.ts';
import type { Check, Distribution, Duration, NodeRef } from '../../sim/index.ts';
import { requestMix, cdnCache, client, kvStore, lru, openLoop, ramp, webOrigin } from '../../models/index.ts';
import type {
  ComponentProtocol,
  CdnCacheOptions,
  CdnCacheProtocol,
  HttpHeaders,
  KeyOrder,
  KvProtocol,
  KvStoreState,
  WebOriginProtocol,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface CdnSite {
  readonly edges: readonly NodeRef<CdnCacheProtocol>[];
  readonly origins: readonly NodeRef<WebOriginProtocol>[];
}

export interface CdnSiteOptions extends BuildContext {
  /** The total number of reads per second. */
  readonly rate: number;
  /** The origin's `Cache-Control` header. */
  readonly control: string;
  readonly edge?: Partial<CdnCacheOptions<KeyOrder>>;
  /**
   * Whether an origin shield sits between the edges and the origin.
   * @defaultValue `false`
   */
  readonly shield?: boolean;
  /**
   * The number of origins.
   * @defaultValue `1`
   */
  readonly origins?: 1 | 2;
  /**
   * How edges learn of writes: by purge messages only, or also by polling for missed purges.
   * @defaultValue No purges.
   */
  readonly purges?: 'messages' | 'synced';
  /**
   * Whether each version of a page has its own URL.
   * @defaultValue `false`
   */
  readonly versioned?: boolean;
  /**
   * How long editors keep writing. They start before the readers.
   * @defaultValue Until one second before the end.
   */
  readonly editedFor?: Duration;
  /**
   * Whether readers fall back to the origin when their edge does not respond.
   * @defaultValue `false`
   */
  readonly fallsBack?: boolean;
  /**
   * The maximum number of attempts per read.
   * @defaultValue `1`
   */
  readonly attempts?: number;
  /**
   * The time by which the read rate has ramped up.
   * @defaultValue No ramp.
   */
  readonly grownBy?: Duration;
  /**
   * The number of pages.
   * @defaultValue `20`
   */
  readonly pages?: number;
  /**
   * The origin's service time per page. It serves four pages concurrently.
   * @defaultValue `0`
   */
  readonly service?: Distribution;
}

const EDGES = 3;
const CAPACITY = 100;
const READER_TIMEOUT = ms(500);
/** An edge's timeout for the origin. It is shorter than the readers' timeout, which leaves time for a fallback. */
const EDGE_TIMEOUT = ms(200);
/** How long an edge trusts its pages after a successful poll for purges. */
const TRUST = ms(600);
const FIRST_READ = ms(500);

/** Adds `database`, origins o1…, an optional `shield`, edges e1…, `editors`, and readers r1… that each use one edge. */
export function cdnSite(options: CdnSiteOptions): CdnSite {
  const { world, duration, rate, control, pages = 20, attempts = 1, editedFor = duration - s(1) } = options;
  const { service = 0, versioned = false, purges } = options;
  const edges = world.refs<CdnCacheProtocol>('e', EDGES);
  const origins = world.refs<WebOriginProtocol>('o', options.origins ?? 1);
  // Links are streams, except that purges are broadcast as datagrams.
  const pairs =
    purges === undefined
      ? []
      : origins.flatMap((from) => edges.map((to) => ({ from, to, transport: 'datagram' as const })));
  world.links({ transport: 'stream', pairs });
  const database = world.node<KvStoreState, KvProtocol>('database', { actor: kvStore({ role: 'database' }) });
  // Origins have a connection pool for the database, so one late packet does not hold up all their queries.
  world.links({
    pairs: origins.flatMap((origin) => [
      { from: origin, to: database, connections: 'pooled' as const },
      { from: database, to: origin, connections: 'pooled' as const },
    ]),
  });
  const headers: HttpHeaders = { 'cache-control': control };
  const purgeOptions = purges === undefined ? {} : { purges: { subscribers: edges } };
  const target = database as NodeRef as NodeRef<ComponentProtocol>;
  const origin = webOrigin({ target, headers, serviceTime: service, versioned, timeout: ms(300), ...purgeOptions });
  for (const ref of origins) world.node(ref, { actor: origin, cpu: { servers: 4 } });
  const synced = purges === 'synced' ? { purges: { log: origins[0] as NodeRef<WebOriginProtocol>, trust: TRUST } } : {};
  const own = { capacity: CAPACITY, policy: lru(), timeout: EDGE_TIMEOUT, ...synced, ...options.edge };
  const shield = (): NodeRef<CdnCacheProtocol> =>
    world.node('shield', { actor: cdnCache({ ...own, upstreams: origins, role: 'shield' }) });
  const upstreams = options.shield === true ? [shield()] : origins;
  for (const ref of edges) world.node(ref, { actor: cdnCache({ ...own, upstreams }) });
  world.node('editors', {
    actor: client({
      ...requestMix({ keys: pages, reads: 0 }),
      target: origins[0] as NodeRef<ComponentProtocol>,
      workload: openLoop({ rate: 8, until: editedFor }),
      role: 'editor',
    }),
  });
  const each = rate / EDGES;
  const load =
    options.grownBy === undefined
      ? each
      : ramp([
          [FIRST_READ, 0],
          [options.grownBy, each],
        ]);
  for (const [i, ref] of world.refs<Record<never, never>>('r', EDGES).entries()) {
    const workload = openLoop({ rate: load, from: FIRST_READ, until: duration - s(1) });
    const known = options.fallsBack === true ? [edges[i], origins[0]] : [edges[i]];
    const reader = client({
      ...requestMix({ keys: pages, reads: 1 }),
      target: known as NodeRef<ComponentProtocol>[],
      routing: 'in-order',
      workload,
      timeout: READER_TIMEOUT,
      ...(attempts === 1 ? {} : { retry: fixedBackoff({ attempts, base: ms(100), cap: ms(100) }) }),
    });
    world.node(ref, { actor: reader });
  }
  return { edges, origins };
}

/** Checks that no read is staler than `within`, and that the caches serve some pages. */
export const freshnessChecks = ({ edges }: CdnSite, within: Duration): readonly Check[] => [
  boundedStaleness({ within }),
  servesFromCache(edges),
];

export const servesFromCache = (edges: CdnSite['edges']): Check =>
  someCount('an edge serves a page from its cache', edges, 'hits', { roles: ['edge'] });

/** Caches get no clock faults, because a TTL cannot hold on a slow clock. */
export const CACHE_FAULTS = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');

/** A service time that makes the origin the bottleneck, at 100 pages per second. */
export const SLOW_PAGE = exponential({ mean: ms(40) });
