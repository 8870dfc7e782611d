/**
 * A service in two regions under one name. Each region has its users, who are sent to the nearest site that is healthy. What differs between the scenarios is for how
 * long they are sent to the wrong one, who says what is healthy, and what a site can bear.
 */
import { defineActor, erlang, fixedBackoff, ms, parseDuration, s, sometimes } from '../../sim/index.ts';
import type { Check, Duration, Flow, Micros, NodeRef, WorldBuilder } from '../../sim/index.ts';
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
} from '../../models/index.ts';
import type {
  ComponentResponse,
  ComponentProtocol,
  CheckedProtocol,
  FailBackOptions,
  NameServerProtocol,
  ResolverProtocol,
} from '../../models/index.ts';

export interface GlobalService {
  readonly sites: readonly NodeRef<CheckedProtocol>[];
  readonly names: NodeRef<NameServerProtocol>;
  readonly checkers: readonly NodeRef[];
}

export interface GlobalServiceOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Requests a second, of all users together. A worker of a site can do 50. */
  readonly rate: number;
  /** How long an answer may be kept. Default 500 ms. */
  readonly ttl?: Duration;
  /** The resolver of the first region keeps what it knows for so long at least. Default 0. */
  readonly holds?: Duration;
  /** Answers have the addresses of both sites. Default false: that of the nearest one. */
  readonly several?: boolean;
  /** Workers of each site. Default 4. */
  readonly workers?: number;
  /** A site refuses what would wait behind so many requests. Default: it refuses nothing. */
  readonly queue?: number;
  /** Default 3. */
  readonly checkers?: number;
  /** Checks that a site has to pass in a row before it is healthy again. Default 3. */
  readonly up?: number;
  /** How a site comes back that was found unhealthy. Default: at once. */
  readonly failBack?: FailBackOptions;
  /** A machine connects anew after so long. Default: it stays where it is for as long as that answers. */
  readonly connectedFor?: Duration;
  /** When nobody is to be sent to the first site: for as long as that is worked on. Default: never. */
  readonly drained?: { readonly from: Duration; readonly until: Duration };
}

const REGIONS = ['east', 'west'];
const USERS = 3;
/** What users wait for an attempt. */
const PATIENCE = ms(300);

/** Places the sites `east` and `west`, `names`, checkers k1…, a resolver for each region, and users with what their machine knows of the service. */
export function globalService(options: GlobalServiceOptions): GlobalService {
  const { world, duration, rate, ttl = ms(500), holds = 0, workers: servers = 4, queue } = options;
  const sites = REGIONS.map((region) => world.ref<CheckedProtocol>(region));
  const site = serverNode({
    servers,
    service: erlang({ k: 4, mean: ms(20) }),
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
  const checking = { targets: sites, tells: [names], interval: ms(200), timeout: ms(150), ...(up && { up }) };
  const checkers = world.refs<Record<never, never>>('k', options.checkers ?? 3);
  for (const ref of checkers) world.node(ref, { actor: healthChecker(checking) });
  for (const [i, region] of REGIONS.entries()) {
    const own = resolver({ servers: [names], holds: i === 0 ? holds : 0, deadline: ms(200) });
    const asked = world.node<never, ResolverProtocol>(`${region}-resolver`, { actor: own as never });
    for (let user = 1; user <= USERS; user++) {
      const known = namedAddress<ComponentProtocol>({
        name: 'shop',
        resolver: asked,
        region,
        deadline: PATIENCE - ms(50),
        ...(connectedFor && { connectedFor }),
      });
      const target = world.node(`${region}-machine-${user}`, { actor: known });
      const actor = client({
        ...requestMix({ does: true }),
        // Which site has done it.
        outcome: (reply) => ({ outcome: 'ok', output: (reply as ComponentResponse).by }),
        target,
        workload: openLoop({ rate: rate / REGIONS.length / USERS, until: duration - s(1) }),
        deadline: PATIENCE,
        retry: fixedBackoff({ attempts: 2, base: ms(50), cap: ms(50) }),
      });
      world.node(`${region}-user-${user}`, { actor });
    }
  }
  return { sites, names, checkers };
}

/** Tells the name server that a site is to be left, and that it is there again. */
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

export const somebodyMoves = ({ names }: GlobalService): Check =>
  sometimes('a site is found unhealthy', ({ metrics }) => metrics.counter(names.id, 'changes').value > 0, {
    roles: ['name-server'],
  });
