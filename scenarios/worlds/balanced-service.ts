/**
 * Clients call a service of five servers through load balancers. There is capacity to lose a server: each can handle
 * 500 requests per second and receives 30. Variants differ in how the load balancers handle a dead or slow server, and
 * how clients handle a dead load balancer.
 */
import { always, latencySlo, exponential, fixedBackoff, ms, noRequestLost, s, sometimes } from '../../sim/index.ts';
import type { Actor, Check, Micros, NemesisLimits, NodeRef, RunView } from '../../sim/index.ts';
import { client, loadBalancer, openLoop, serverNode, virtualAddress } from '../../models/index.ts';
import type { BalancerPolicy, LoadBalancerOptions, LoadBalancerState, ServiceProtocol } from '../../models/index.ts';
import type { BuildContext } from './variants.ts';

type Options = LoadBalancerOptions<ServiceProtocol, unknown>;
export type Policy = BalancerPolicy<unknown>;

export interface BalancedService {
  readonly clients: readonly NodeRef[];
  readonly balancers: readonly NodeRef<ServiceProtocol>[];
  readonly servers: readonly NodeRef<ServiceProtocol>[];
}

export interface BalancedServiceOptions extends BuildContext {
  /** The total number of requests per second. */
  readonly rate: number;
  readonly balancer: Omit<Options, 'backends' | 'vrrp'>;
  /**
   * One load balancer, two that share a virtual address, or two that clients know.
   * @defaultValue `'one'`
   */
  readonly redundancy?: Redundancy;
  /**
   * The maximum number of client attempts per request.
   * @defaultValue `1`
   */
  readonly attempts?: number;
}

export const REDUNDANCIES = ['one', 'shared-address', 'both-known'] as const;
export type Redundancy = (typeof REDUNDANCIES)[number];

const CLIENTS = 4;
const SERVERS = 5;
/** The latency objective. A server takes 8 ms on average, and exceeds this for one request in 250,000. */
const IN_TIME = ms(100);

/** Adds s1…s5, lb1, c1…c4 and, depending on the redundancy, lb2 and `address`. */
export function balancedService(options: BalancedServiceOptions): BalancedService {
  const { world, duration, rate, redundancy = 'one', attempts = 1 } = options;
  const servers = world.refs<ServiceProtocol>('s', SERVERS);
  for (const ref of servers) world.node(ref, serverNode({ servers: 4, serviceTime: exponential({ mean: ms(8) }) }));
  const balancers = world.refs<ServiceProtocol>('lb', redundancy === 'one' ? 1 : 2);
  const target = redundancy === 'shared-address' ? sharedAddress(options, balancers, servers) : balancers;
  if (redundancy !== 'shared-address')
    for (const ref of balancers) world.node(ref, { actor: balancerOf(options, servers) });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  const asker = client<ServiceProtocol>({
    target,
    // Clients start late because two load balancers need time to agree on which one owns the address.
    workload: openLoop({ rate: rate / CLIENTS, from: ms(500), until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: {} }),
    timeout: ms(400),
    ...(attempts === 1 ? {} : { retry: fixedBackoff({ attempts, base: ms(100), cap: ms(100) }) }),
  });
  for (const ref of clients) world.node(ref, { actor: asker });
  return { clients, balancers, servers };
}

const balancerOf = (
  { balancer }: BalancedServiceOptions,
  backends: Options['backends'],
  vrrp?: Options['vrrp'],
): Actor<LoadBalancerState<unknown>, ServiceProtocol> =>
  loadBalancer<ServiceProtocol, unknown>({ ...balancer, backends, ...(vrrp === undefined ? {} : { vrrp }) });

function sharedAddress(
  options: BalancedServiceOptions,
  balancers: readonly NodeRef<ServiceProtocol>[],
  servers: Options['backends'],
): NodeRef<ServiceProtocol> {
  const { world } = options;
  const address = world.node('address', { actor: virtualAddress<ServiceProtocol>() });
  for (const [i, ref] of balancers.entries()) {
    const peers = balancers.filter((other) => other !== ref);
    const vrrp = { address, peers, priority: 200 - 100 * i, interval: ms(100) };
    world.node(ref, { actor: balancerOf(options, servers, vrrp) });
  }
  return address;
}

const total = (view: RunView, nodes: readonly NodeRef[], counter: string): number =>
  nodes.reduce((sum, { id }) => sum + view.metrics.counter(id, counter).value, 0);

/**
 * Checks that a load balancer never counts a negative number of in-flight requests for a server, and never ejects more
 * than half of the servers.
 */
const bookkeeping = (balancers: readonly NodeRef[]): Check =>
  always(
    'load balancer counters stay consistent',
    (view) => {
      for (const { id } of balancers) {
        const state = view.state<LoadBalancerState<unknown>>(id);
        if (state === undefined) continue;
        const negative = state.backends.find(({ inFlight }) => inFlight < 0);
        if (negative !== undefined)
          return { sentence: `${id} counts ${negative.inFlight} requests in progress at ${negative.id}`, nodes: [id] };
        const out = state.backends.filter(({ ejectedUntil }) => ejectedUntil > view.now).length;
        if (out > SERVERS / 2) return { sentence: `${id} has ejected ${out} of ${SERVERS} servers`, nodes: [id] };
      }
      return true;
    },
    { roles: ['balancer'] },
  );

/** Checks that requests are lost only until the failure is detected, and that a failure occurred. */
export const availabilityChecks = ({ balancers, clients }: BalancedService, within: Micros): readonly Check[] => [
  noRequestLost({ needs: ['server'], within }),
  bookkeeping(balancers),
  sometimes(
    'a request is retried or lost',
    (view) => total(view, balancers, 'retried') + total(view, clients, 'retries') + total(view, clients, 'info') > 0,
    { roles: ['client'] },
  ),
];

/** Checks that the latency SLO is met despite a slow server, and that some response was slow. */
export const latencyChecks = ({ clients, balancers }: BalancedService): readonly Check[] => [
  latencySlo({ within: IN_TIME, share: 0.97 }),
  bookkeeping(balancers),
  sometimes(
    'a response is late',
    ({ metrics }) => clients.some(({ id }) => metrics.histogram(id, 'latency').max > IN_TIME),
    { roles: ['client'] },
  ),
];

interface Nemesis {
  readonly profiles: readonly string[];
  readonly limits: NemesisLimits;
}

/**
 * Servers fail and recover, at most two of five at a time. Other nodes are spared: a load balancer cannot compensate
 * for a slow link or a paused client, and `deadBalancerNemesis` covers its own failure.
 */
export const deadServerNemesis: Nemesis = {
  profiles: ['crashes', 'zones', 'mixed'],
  limits: { families: ['crash', 'pause', 'zone'], roles: { client: [], balancer: [], address: [] } },
};

/**
 * Like `deadServerNemesis`, but one of the two load balancers may also fail. The virtual address models the network
 * switch and never fails.
 */
export const deadBalancerNemesis: Nemesis = {
  profiles: ['crashes', 'zones', 'mixed'],
  limits: { families: ['crash', 'pause', 'zone'], roles: { client: [], address: [] } },
};

/**
 * Only one of the five servers is slowed, with any frequency and duration. With two slow servers, power of two choices
 * would pick both of them one time in ten.
 */
export const slowServerNemesis: Nemesis = {
  profiles: ['crashes', 'mixed'],
  limits: { families: ['slow'], roles: { client: [], balancer: [], address: [] }, spare: ['s2', 's3', 's4', 's5'] },
};
