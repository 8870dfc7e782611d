/** Customers who ask a service of several servers through a balancer, while the servers get another version. */
import { ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Duration, Micros, NemesisLimits, NodeRef, WorldBuilder } from '../../sim/index.ts';
import {
  requestMix,
  client,
  limiter,
  loadBalancer,
  openLoop,
  roundRobin,
  tokenBucket,
  versionedServer,
} from '../../models/index.ts';
import type {
  ComponentProtocol,
  RequestMixOptions,
  BalancerPolicy,
  DeployProtocol,
  VersionedServerOptions,
  VersionedServerState,
} from '../../models/index.ts';
import { COMES_BACK, STAYS_UP } from './claims.ts';

export type Server = NodeRef<ComponentProtocol & DeployProtocol>;

export interface ReleasedServiceOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  readonly servers: number;
  /** Of them, those that run nothing at first. Default 0. */
  readonly spare?: number;
  readonly server: Omit<VersionedServerOptions, 'version' | 'spare'>;
  /** Requests a second. */
  readonly rate: number;
  /** Between two looks of the balancer. Default 100 ms. */
  readonly probes?: Duration;
  /** Servers that the balancer tries for one request. Default: all. */
  readonly attempts?: number;
  /** Requests a second that `gate` lets in. Default: there is no gate. */
  readonly admits?: number;
  /** What customers ask for. Default: things to do. */
  readonly asks?: RequestMixOptions;
}

/** They begin with the version `old`. Places s1, s2, …, `balancer` and `customers`. */
export function releasedService(options: ReleasedServiceOptions): readonly Server[] {
  const { world, duration, server, spare = 0, rate, probes = ms(100) } = options;
  const servers = world.refs<ComponentProtocol & DeployProtocol>('s', options.servers);
  for (const [i, ref] of servers.entries()) {
    const isSpare = i >= options.servers - spare;
    world.node(ref, { actor: versionedServer({ ...server, version: 'old', spare: isSpare }) });
  }
  const balancer = world.node('balancer', {
    actor: loadBalancer<ComponentProtocol, unknown>({
      backends: servers,
      policy: roundRobin() as BalancerPolicy<unknown>,
      deadline: ms(200),
      ...(options.attempts === undefined ? {} : { attempts: options.attempts }),
      active: { interval: probes, timeout: ms(50), down: 1, up: 1 },
    }),
  });
  const { admits } = options;
  const gate =
    admits === undefined
      ? undefined
      : limiter({ target: balancer, policy: tokenBucket({ rate: admits, burst: Math.ceil(admits / 10) }) });
  const target = gate === undefined ? balancer : world.node('gate', { actor: gate });
  const workload = openLoop({ rate, until: duration - s(1) });
  const what = requestMix(options.asks ?? { does: true });
  world.node('customers', { actor: client({ ...what, target, workload, deadline: ms(500) }) });
  return servers;
}

/** A run in which nothing was released says nothing. */
export const isReleased = (servers: readonly Server[], version = 'new'): Check =>
  sometimes(
    `a server has the version ${version}`,
    (view) => servers.some((server) => view.state<VersionedServerState>(server)?.version === version),
    { roles: ['server'] },
  );

/** Who stands in the way of those that release keeps a bad version where it is. */
export const RELEASE_LIMITS: NemesisLimits = {
  roles: { rollout: [], balancer: [], server: COMES_BACK, client: STAYS_UP },
};
