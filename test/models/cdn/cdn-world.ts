/** A small CDN with clients, edges, an optional shield, an origin and its store. */
import { constant, ms, s, type Distribution, type NodeRef } from '../../../sim/index.ts';
import { cdnCache, kvStore, lru, webOrigin } from '../../../models/index.ts';
import type {
  ComponentProtocol,
  CdnCacheOptions,
  CdnCacheProtocol,
  HttpHeaders,
  KeyOrder,
  WebOriginOptions,
} from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

type Ctx = Parameters<Parameters<typeof runner>[0]>[0];
export type Edge = NodeRef<CdnCacheProtocol>;

interface CdnWorldOptions {
  readonly edges?: number;
  readonly shield?: boolean;
  /** Whether caches receive purges and poll for missed ones. */
  readonly synced?: boolean;
  readonly headers?: HttpHeaders;
  readonly edge?: Partial<CdnCacheOptions<KeyOrder>>;
  readonly origin?: Partial<WebOriginOptions>;
  readonly secondOrigin?: boolean;
  /** The origin's service time. */
  readonly service?: Distribution;
  readonly seed?: string;
}

export interface CdnWorld {
  readonly world: World;
  readonly edges: readonly Edge[];
  count(node: string, name: string): number;
}

/** Builds the CDN, with a latency of 1 ms on every link. */
export function cdnWorld(options: CdnWorldOptions = {}): CdnWorld {
  const { edges = 1, shield = false, headers = { 'cache-control': 'max-age=60' }, seed = 'cdn' } = options;
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)), transport: 'stream' });
  const refs = world.refs<CdnCacheProtocol>('e', edges);
  const store = world.node('store', { actor: kvStore({ fsync: 'never' }) });
  const target = store as NodeRef as NodeRef<ComponentProtocol>;
  const { service = 0, synced = false } = options;
  const origin = world.node('origin', {
    actor: webOrigin({
      target,
      headers,
      serviceTime: service,
      ...(synced ? { purges: { subscribers: refs } } : {}),
      ...options.origin,
    }),
    cpu: { servers: 1_000 },
  });
  const own = {
    capacity: 100,
    policy: lru(),
    timeout: s(2),
    ...(synced ? { purges: { log: origin } } : {}),
    ...options.edge,
  };
  const second = webOrigin({ target, headers });
  const origins = options.secondOrigin === true ? [origin, world.node('second', { actor: second })] : [origin];
  const upstreams = shield ? [world.node('shield', { actor: cdnCache({ ...own, upstreams: origins }) })] : origins;
  for (const ref of refs) world.node(ref, { actor: cdnCache({ upstreams, ...own }) });
  return { world, edges: refs, count: (node, name) => world.metrics.counter(node, name).value };
}

/** Runs `body` and returns what it has logged by `until`. */
export function told(
  { world }: CdnWorld,
  body: (ctx: Ctx, log: (line: string) => void) => Generator<never, unknown, never>,
  until = s(60),
): string[] {
  world.node('client', { actor: runner(body as never) });
  drive(world, until);
  return world.named('client').state as string[];
}
