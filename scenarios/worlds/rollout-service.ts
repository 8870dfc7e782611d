/** Customers call several servers through a load balancer while a new version is rolled out. */
import { ms, s, sometimes, type Check, type Duration, type NemesisLimits, type NodeRef } from '../../sim/index.ts';
import {
  requestMix,
  client,
  limiter,
  loadBalancer,
  openLoop,
  roundRobin,
  tokenBucket,
  versionedServer,
  type ComponentProtocol,
  type RequestMixOptions,
  type BalancerPolicy,
  type DeployProtocol,
  type VersionedServerOptions,
  type VersionedServerState,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export type Server = NodeRef<ComponentProtocol & DeployProtocol>;

export interface RolloutServiceOptions extends BuildContext {
  readonly servers: number;
  /**
   * The number of those servers that start idle.
   * @defaultValue `0`
   */
  readonly spare?: number;
  readonly server: Omit<VersionedServerOptions, 'version' | 'spare'>;
  /** The number of requests per second. */
  readonly rate: number;
  /**
   * The interval between the load balancer's health checks.
   * @defaultValue 100 ms.
   */
  readonly probes?: Duration;
  /**
   * The maximum number of servers that the load balancer tries per request.
   * @defaultValue All.
   */
  readonly attempts?: number;
  /**
   * The number of requests per second that the rate limiter `gate` admits.
   * @defaultValue No rate limiter.
   */
  readonly admits?: number;
  /**
   * The customers' request mix.
   * @defaultValue Only `do` requests.
   */
  readonly asks?: RequestMixOptions;
}

/** Adds servers s1… that start with the version `old`, `balancer` and `customers`. */
export function rolloutService(options: RolloutServiceOptions): readonly Server[] {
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
      timeout: ms(200),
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
  const what = requestMix(options.asks ?? { sideEffects: true });
  world.node('customers', { actor: client({ ...what, target, workload, timeout: ms(500) }) });
  return servers;
}

/** Checks that the version reached a server, because a run without a rollout proves nothing. */
export const isReleased = (servers: readonly Server[], version = 'new'): Check =>
  sometimes(
    `a server has the version ${version}`,
    (view) => servers.some((server) => view.state<VersionedServerState>(server)?.version === version),
    { roles: ['server'] },
  );

/** Faults spare the rollout controller and the load balancer, because blocking them leaves a bad version in place. */
export const RELEASE_LIMITS: NemesisLimits = {
  roles: { rollout: [], balancer: [], server: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
};
