/**
 * A service runs in two regions under one DNS name, and each region's users are routed to the nearest healthy site.
 * Variants differ in how long stale routes last, how health is determined, and how much capacity a site has.
 */
import { defineActor, erlang, fixedBackoff, ms, parseDuration, s } from '../../sim/index.ts';
import type { Check, Duration, Flow, NodeRef } from '../../sim/index.ts';
import {
  requestMix,
  client,
  healthChecker,
  latencyRouting,
  multivalueRouting,
  namedAddress,
  nameServer,
  openLoop,
  resolver,
  serverNode,
  type ComponentResponse,
  type ComponentProtocol,
  type CheckedProtocol,
  type FailBackOptions,
  type NameServerProtocol,
  type ResolverProtocol,
} from '../../models/index.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface GlobalService {
  readonly sites: readonly NodeRef<CheckedProtocol>[];
  readonly names: NodeRef<NameServerProtocol>;
  readonly checkers: readonly NodeRef[];
}

export interface GlobalServiceOptions extends BuildContext {
  /** The total number of requests per second. One worker can handle 50. */
  readonly rate: number;
  /**
   * The TTL of DNS responses.
   * @defaultValue 500 ms.
   */
  readonly ttl?: Duration;
  /**
   * The minimum time for which the first region's resolver caches a response, regardless of its TTL.
   * @defaultValue `0`
   */
  readonly holds?: Duration;
  /**
   * Whether DNS responses list both sites instead of only the nearest.
   * @defaultValue `false`
   */
  readonly several?: boolean;
  /**
   * The number of workers per site.
   * @defaultValue `4`
   */
  readonly workers?: number;
  /**
   * The queue length beyond which a site rejects requests.
   * @defaultValue No limit.
   */
  readonly queue?: number;
  /**
   * The number of health checkers.
   * @defaultValue `3`
   */
  readonly checkers?: number;
  /**
   * The number of consecutive health checks that a site must pass to count as healthy again.
   * @defaultValue `3`
   */
  readonly up?: number;
  /**
   * How traffic returns to a site that was unhealthy.
   * @defaultValue Immediately.
   */
  readonly failBack?: FailBackOptions;
  /**
   * The time after which a client reconnects.
   * @defaultValue A client keeps its connection for as long as it works.
   */
  readonly connectedFor?: Duration;
  /**
   * The maintenance window, during which no traffic is routed to the first site.
   * @defaultValue None.
   */
  readonly drained?: { readonly from: Duration; readonly until: Duration };
}

const REGIONS = ['east', 'west'];
const USERS = 3;
/** The users' timeout per attempt. */
const TIMEOUT = ms(300);

/**
 * Adds the sites `east` and `west`, the name server `names`, checkers k1…, one resolver per region, and users, each
 * with a machine that caches the service's address.
 */
export function globalService(options: GlobalServiceOptions): GlobalService {
  const { world, duration, rate, ttl = ms(500), holds = 0, workers: servers = 4, queue } = options;
  const sites = REGIONS.map((region) => world.ref<CheckedProtocol>(region));
  const site = serverNode({
    servers,
    serviceTime: erlang({ k: 4, mean: ms(20) }),
    role: 'site',
    ...(queue === undefined ? {} : { queue }),
  });
  for (const ref of sites) world.node(ref, site);
  const far = { east: { east: 1, west: 9 }, west: { east: 9, west: 1 } };
  const routing = options.several === true ? multivalueRouting() : latencyRouting(far);
  const records = sites.map((target) => ({ target: target as NodeRef, region: target.id }));
  const { up, failBack, connectedFor, drained } = options;
  const names = world.node('names', {
    actor: nameServer({ zone: { shop: { records, routing, ttl } }, ...(failBack && { failBack }) }),
  });
  if (drained !== undefined) world.node('operator', { actor: drainer(names, REGIONS[0] as string, drained) });
  const checking = { targets: sites, notify: [names], interval: ms(200), timeout: ms(150), ...(up && { up }) };
  const checkers = world.refs<Record<never, never>>('k', options.checkers ?? 3);
  for (const ref of checkers) world.node(ref, { actor: healthChecker(checking) });
  for (const [i, region] of REGIONS.entries()) {
    const own = resolver({ servers: [names], minTtl: i === 0 ? holds : 0, timeout: ms(200) });
    const asked = world.node<never, ResolverProtocol>(`${region}-resolver`, { actor: own as never });
    for (let user = 1; user <= USERS; user++) {
      const known = namedAddress<ComponentProtocol>({
        name: 'shop',
        resolver: asked,
        region,
        timeout: TIMEOUT - ms(50),
        ...(connectedFor && { connectedFor }),
      });
      const target = world.node(`${region}-machine-${user}`, { actor: known });
      const actor = client({
        ...requestMix({ sideEffects: true }),
        // The output records which site served the request.
        outcome: (reply) => ({ outcome: 'ok', output: (reply as ComponentResponse).by }),
        target,
        workload: openLoop({ rate: rate / REGIONS.length / USERS, until: duration - s(1) }),
        timeout: TIMEOUT,
        retry: fixedBackoff({ attempts: 2, base: ms(50), cap: ms(50) }),
      });
      world.node(`${region}-user-${user}`, { actor });
    }
  }
  return { sites, names, checkers };
}

/** Creates an operator that instructs the name server to drain a site, and later to restore it. */
const drainer = (
  names: NodeRef<NameServerProtocol>,
  target: string,
  { from, until }: NonNullable<GlobalServiceOptions['drained']>,
) =>
  defineActor<Record<never, never>, Record<never, never>>({
    role: 'operator',
    init: () => ({}),
    start: (_state, ctx) =>
      ctx.spawn(
        (function* (): Flow {
          yield* ctx.sleep(from);
          yield* ctx.call(names, 'drain', { target, drained: true });
          yield* ctx.sleep(parseDuration(until, 'until') - ctx.clock.monotonic);
          yield* ctx.call(names, 'drain', { target, drained: false });
        })(),
      ),
  });

export const siteMarkedUnhealthy = ({ names }: GlobalService): Check =>
  someCount('a site is marked unhealthy', [names], 'changes', { roles: ['name-server'] });
