/**
 * Readers all over the world at three edges of a CDN, an origin with its database, and editors who write at the origin. What differs between the scenarios is
 * what answers say of caching, and what the caches make of it.
 */
import { boundedStaleness, exponential, fixedBackoff, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Distribution, Duration, Micros, NodeRef, WorldBuilder } from '../../sim/index.ts';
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
import { COMES_BACK } from './claims.ts';

export interface DeliveredSite {
  readonly edges: readonly NodeRef<CdnCacheProtocol>[];
  readonly origins: readonly NodeRef<WebOriginProtocol>[];
}

export interface DeliveredSiteOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Reads a second, of all readers together. */
  readonly rate: number;
  /** What the origin says of caching. */
  readonly control: string;
  readonly edge?: Partial<CdnCacheOptions<KeyOrder>>;
  /** Edges ask a cache that asks the origin. Default false. */
  readonly shield?: boolean;
  /** Default 1. */
  readonly origins?: 1 | 2;
  /** Edges are told of what was written: by messages alone, or they also ask what they have missed. Default: they are not. */
  readonly purges?: 'messages' | 'synced';
  /** Each version of a page has an address of its own. Default false. */
  readonly versioned?: boolean;
  /** Editors write so long; readers begin when they have begun. Default: to the end. */
  readonly editedFor?: Duration;
  /** Readers know the origin, and turn to it when their edge does not answer. Default false. */
  readonly fallsBack?: boolean;
  /** Attempts of a reader at one page. Default 1. */
  readonly attempts?: number;
  /** When the last readers have come. Default: all come at once. */
  readonly grownBy?: Duration;
  /** Default 20. */
  readonly pages?: number;
  /** What the origin takes for a page, which it can do for four at once. Default nothing. */
  readonly service?: Distribution;
}

const EDGES = 3;
const CAPACITY = 100;
const PATIENCE = ms(500);
/** Of an edge with an origin: there is time to turn to something else. */
const OF_AN_EDGE = ms(200);
/** For how long edges trust what they have heard of purges. */
const TRUST = ms(600);
const FIRST_READ = ms(500);

/** Places `database`, origins o1…, perhaps `shield`, edges e1…, `editors`, and readers r1… who keep to one edge each. */
export function deliveredSite(options: DeliveredSiteOptions): DeliveredSite {
  const { world, duration, rate, control, pages = 20, attempts = 1, editedFor = duration - s(1) } = options;
  const { service = 0, versioned = false, purges } = options;
  const edges = world.refs<CdnCacheProtocol>('e', EDGES);
  const origins = world.refs<WebOriginProtocol>('o', options.origins ?? 1);
  // Connections, except for what tells of purges: telling everybody is a matter of datagrams.
  const pairs =
    purges === undefined
      ? []
      : origins.flatMap((from) => edges.map((to) => ({ from, to, transport: 'datagram' as const })));
  world.links({ transport: 'stream', pairs });
  const database = world.node<KvStoreState, KvProtocol>('database', { actor: kvStore({ role: 'database' }) });
  const headers: HttpHeaders = { 'cache-control': control };
  const told = purges === undefined ? {} : { purges: { subscribers: edges } };
  const target = database as NodeRef as NodeRef<ComponentProtocol>;
  const origin = webOrigin({ target, headers, service, versioned, deadline: ms(300), ...told });
  for (const ref of origins) world.node(ref, { actor: origin, cpu: { servers: 4 } });
  const synced = purges === 'synced' ? { purges: { log: origins[0] as NodeRef<WebOriginProtocol>, trust: TRUST } } : {};
  const own = { capacity: CAPACITY, policy: lru(), deadline: OF_AN_EDGE, ...synced, ...options.edge };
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
      deadline: PATIENCE,
      ...(attempts === 1 ? {} : { retry: fixedBackoff({ attempts, base: ms(100), cap: ms(100) }) }),
    });
    world.node(ref, { actor: reader });
  }
  return { edges, origins };
}

/** That nothing is read that was replaced longer ago, and that pages come out of the caches. */
export const freshnessChecks = ({ edges }: DeliveredSite, within: Duration): readonly Check[] => [
  boundedStaleness({ within }),
  servesFromCache(edges),
];

export const servesFromCache = (edges: DeliveredSite['edges']): Check =>
  sometimes(
    'an edge serves what it holds',
    (view) => edges.some(({ id }) => view.metrics.counter(id, 'hits').value > 0),
    {
      roles: ['edge'],
    },
  );

/** Nothing is claimed for a cache whose own clock runs slow: freshness is a matter of time. */
export const ON_TIME = COMES_BACK.filter((family) => family !== 'clock');

/** What the origin takes where it is to be the bottleneck: it can do 100 pages a second. */
export const SLOW_PAGE = exponential({ mean: ms(40) });
