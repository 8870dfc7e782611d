/**
 * Gateways enforce a per-second rate limit for each tenant. The service behind them has ample capacity, so only the
 * limit is under test. Tenants normally stay below it. Variants differ in how the gateways count.
 */
import { ms, rateLimitInvariants, s, sometimes } from '../../sim/index.ts';
import type { Actor, Check, NodeRef, RateLimitOptions, RunView } from '../../sim/index.ts';
import {
  centralLimiter,
  client,
  inAnyWindow,
  limitStore,
  openLoop,
  requestsWithin,
  serverNode,
  slidingWindowLog,
  type Counting,
  type LimiterPolicy,
  type LimiterState,
  type LimitStoreProtocol,
  type RequestBound,
  type ServiceProtocol,
  type SlidingWindowLogState,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface LimitedService {
  readonly clients: readonly NodeRef[];
  readonly gateways: readonly NodeRef<ServiceProtocol>[];
  /** The store that holds the gateways' shared counters, if there is one. */
  readonly store: NodeRef<LimitStoreProtocol> | undefined;
  readonly service: NodeRef<ServiceProtocol>;
}

export interface LimitedServiceOptions<G, S> extends BuildContext {
  /** The number of requests per second from each tenant. */
  readonly rate: number;
  /**
   * The number of tenants.
   * @defaultValue `1`
   */
  readonly tenants?: number;
  /**
   * The number of gateways.
   * @defaultValue `1`
   */
  readonly gateways?: number;
  /**
   * The actor of the shared counter store.
   * @defaultValue No store.
   */
  readonly store?: Actor<S, LimitStoreProtocol>;
  /** Creates the actor that each gateway runs. */
  readonly gateway: (
    service: NodeRef<ServiceProtocol>,
    store: NodeRef<LimitStoreProtocol>,
  ) => Actor<G, ServiceProtocol>;
  /**
   * Whether each tenant always uses the same gateway, with tenants spread evenly. Otherwise each request goes to any
   * gateway.
   * @defaultValue `false`
   */
  readonly sticky?: boolean;
}

/** Returns the tenant of a request, which is the key that gateways count by. */
export const tenantOf = (_message: string, payload: unknown): string => (payload as { readonly key: string }).key;

/** Adds `service`, an optional `store`, gateways g1… and one client per tenant. */
export function limitedService<G, S = never>(options: LimitedServiceOptions<G, S>): LimitedService {
  const { world, duration, rate, tenants = 1, sticky = false } = options;
  const service = world.node('service', serverNode({ servers: 8, serviceTime: ms(2) }));
  const store = options.store === undefined ? undefined : world.node('store', { actor: options.store });
  const gateways = world.refs<ServiceProtocol>('g', options.gateways ?? 1);
  // If there is no store, the gateways do not use this argument.
  const actor = options.gateway(service, store as NodeRef<LimitStoreProtocol>);
  for (const ref of gateways) world.node(ref, { actor });
  const clients = world.refs<Record<never, never>>('c', tenants);
  for (const [i, ref] of clients.entries()) {
    const key = `tenant-${ref.id}`;
    const home = gateways[i % gateways.length] as NodeRef<ServiceProtocol>;
    const tenant = client<ServiceProtocol>({
      target: sticky ? home : gateways,
      workload: openLoop({ rate, until: duration - ms(250) }),
      operation: () => ({ message: 'request', payload: { key }, key }),
      timeout: ms(250),
    });
    world.node(ref, { actor: tenant });
  }
  return { clients, gateways, store, service };
}

export interface CentralServiceOptions extends Pick<
  LimitedServiceOptions<unknown, unknown>,
  'world' | 'duration' | 'rate'
> {
  /** The number of requests that a tenant may make in any second. */
  readonly limit: number;
  readonly counting: (policy: LimiterPolicy<SlidingWindowLogState>) => Counting;
  readonly onStoreFailure?: 'open' | 'closed';
}

/**
 * Adds four gateways that count in one store. The store loses its counters in a crash, and then waits before it admits
 * requests again.
 */
export function centralService({ limit, counting, onStoreFailure, ...rest }: CentralServiceOptions): LimitedService {
  const policy = slidingWindowLog({ limit });
  const central = { counting: counting(policy), onStoreFailure: onStoreFailure ?? 'closed', keyOf: tenantOf };
  return limitedService({
    ...rest,
    gateways: 4,
    store: limitStore({ policy, afterCrash: 'wait' }),
    gateway: (target, store) => centralLimiter({ target, store, ...central }),
  });
}

/**
 * Checks that the limit holds, and that some request hit it, because a run that stays below the limit proves nothing.
 */
export const limitChecks = (limit: number, { gateways }: LimitedService): readonly Check[] => [
  limitHolds(inAnyWindow(limit, s(1)), 'the limit holds in any second'),
  sometimes('a request is rate limited', (view) => refused(view, gateways) > 0, { roles: ['client'] }),
];

/** Checks the limit at a single gateway, using the time of admission rather than the time of the response. */
export const gateKeeps = (bound: RateLimitOptions<LimiterState<unknown>>['bound']): readonly Check[] =>
  rateLimitInvariants<LimiterState<unknown>>({
    counts: ({ admitted }) => ({ admitted }),
    bound,
    roles: ['limiter'],
  }).filter((check) => check.name === GATE_KEEPS);

export const GATE_KEEPS = 'no more than the limit is admitted';

export const limitHolds = (bound: RequestBound, name: string): Check => requestsWithin(bound, { name });

const refused = (view: RunView, gateways: readonly NodeRef[]): number =>
  gateways.reduce((sum, { id }) => sum + view.metrics.counter(id, 'limited').value, 0);

/**
 * Unreplicated nodes must restart. Limiters and the counter store get no clock faults, because they measure a second by
 * their own clocks. The service is not slowed, because several slowdowns together can make one request outlast the run,
 * and the limiter cannot restore goodput then.
 */
const ON_TIME = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');
const NOT_SLOWED = RECOVERABLE_FAULTS.filter((family) => family !== 'slow');
export const limitNemesis = healingNemesis({ roles: { server: NOT_SLOWED, limiter: ON_TIME, 'limit-store': ON_TIME } });
