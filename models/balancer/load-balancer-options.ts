/** The options of a load balancer. */
import { ConfigError, type OptionFields, type Duration, type NodeRef } from '../../sim/internal.ts';
import type { RetryOn } from '../base/retry-on.ts';
import type { AffinityOptions } from './affinity.ts';
import type { ActiveHealth, PassiveHealth } from './health.ts';
import type { BalancerPolicy } from './policy.ts';
import type { PriorityOptions } from './priority-levels.ts';
import type { ReplyCacheOptions } from './reply-cache.ts';
import type { SlowStartOptions } from './slow-start.ts';
import type { TlsOptions } from './tls.ts';
import type { VrrpOptions } from './vrrp.ts';

export interface LoadBalancerOptions<P, S> {
  /** The nodes to spread requests over, at least one. */
  readonly backends: readonly NodeRef<P>[];
  /** The balancing policy, such as `roundRobin()` or `leastConnections()`. */
  readonly policy: BalancerPolicy<S>;
  /**
   * The relative capacity of each backend. Every policy except round robin supports weights.
   * @defaultValue 1 for each backend.
   */
  readonly weights?: readonly number[];
  /**
   * The fraction of a round that a rotating policy skips at the start, so that several load balancers are not in step.
   * It then also skips a random fraction whenever the number of available backends changes.
   * @defaultValue Nothing is skipped.
   */
  readonly phase?: number;
  /**
   * The timeout for each attempt on a backend.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The timeout for all attempts of a request together, like the route timeout of Envoy.
   * @defaultValue No limit.
   */
  readonly totalTimeout?: Duration;
  /**
   * The time within which a backend must accept the connection of an attempt. A request that never connected had no effect,
   * so it is retried whatever its message. `timeout` includes this time.
   * @defaultValue Requests use open connections, so a dead machine causes a timeout or a reset with an unknown outcome.
   */
  readonly connectTimeout?: Duration;
  /**
   * The maximum number of backends to try for one request, at least 1.
   * @defaultValue All backends.
   */
  readonly attempts?: number;
  /**
   * The failures that are retried: a map from each cause to the requests that it covers, such as
   * `{ connect: 'all', timeout: 'idempotent' }`, a name, or a list of these. `unreachable` covers `connect`, `rejections` adds
   * those, and `read errors` and `errors` add the error responses without effect. `timeouts` is nginx's default: `connect`, and
   * the resets and timeouts of idempotent requests. `write timeouts` covers those of all requests. A read has `op: 'read'`.
   * For requests without an `op`, list `idempotent`.
   * @defaultValue `'errors'`
   */
  readonly retryOn?: RetryOn;
  /**
   * The codes of the rejections that go to the caller like responses, such as `rate-limited`. They are not retried, and
   * do not eject a backend.
   * @defaultValue None.
   */
  readonly finalCodes?: readonly string[];
  /**
   * The messages that are safe to apply twice, and are therefore also retried after a timeout or a reset. The
   * message of an HTTP request is its method, in any case.
   * @defaultValue None.
   */
  readonly idempotent?: readonly (keyof P & string)[];
  /**
   * Returns the hash key of a request for hashing policies, such as a data key or the client's id.
   * @defaultValue The empty key for every request.
   */
  readonly keyOf?: (message: string, payload: unknown) => string;
  /**
   * Named pools of backends, which may overlap. See `fallback` for requests that match no pool.
   * @defaultValue One pool of all backends.
   */
  readonly pools?: Readonly<Record<string, readonly NodeRef<P>[]>>;
  /** Returns the pool name for a request, for example `contentRouting(…)`. Required if `pools` is given. */
  readonly poolOf?: (message: string, payload: unknown) => string | undefined;
  /**
   * How to handle a request that matches no pool: `none` rejects it with `no-route`, `any` sends it to any backend, and
   * `others` to one that is in no pool.
   * @defaultValue `'none'`
   */
  readonly fallback?: 'none' | 'any' | 'others';
  /**
   * Priority levels for failover between groups of backends.
   * @defaultValue All backends have the same priority.
   */
  readonly priorities?: PriorityOptions;
  /**
   * Session affinity, by stick table or cookie.
   * @defaultValue No affinity.
   */
  readonly affinity?: AffinityOptions;
  /**
   * Passive health checks (outlier detection), or `false` to disable them.
   * @defaultValue `{}`, which enables them with default settings.
   */
  readonly passive?: PassiveHealth | false;
  /**
   * Active health checks, which probe each backend periodically.
   * @defaultValue Disabled.
   */
  readonly active?: ActiveHealth;
  /**
   * Whether to use only the backends that a `serviceController` has published as ready.
   * @defaultValue `false`
   */
  readonly discovery?: boolean;
  /**
   * Gradually raises the weight of a backend that returns to service.
   * @defaultValue Disabled.
   */
  readonly slowStart?: SlowStartOptions;
  /**
   * The panic threshold, from 0 to 1. If a smaller fraction of the pool is healthy, all its backends are used.
   * @defaultValue `0`, which panics only if no backend is healthy (Envoy uses 0.5).
   */
  readonly panic?: number;
  /**
   * Whether unhealthy backends are used outside panic mode if no healthy one is left. If not, the request is rejected
   * with `no-healthy-backend`, as in Envoy.
   * @defaultValue `true`
   */
  readonly failOpen?: boolean;
  /**
   * The CPU cost of TLS termination.
   * @defaultValue No cost.
   */
  readonly tls?: TlsOptions;
  /**
   * A short-lived response cache that answers repeated requests without calling a backend.
   * @defaultValue No cache.
   */
  readonly cached?: ReplyCacheOptions;
  /**
   * Shares a virtual IP address with other load balancers through VRRP.
   * @defaultValue The load balancer is reached at its own address.
   */
  readonly vrrp?: VrrpOptions;
  /**
   * The role of the node.
   * @defaultValue `'balancer'`
   */
  readonly role?: string;
}

export const LOAD_BALANCER_OPTIONS: OptionFields<LoadBalancerOptions<never, never>> = {
  backends: 'a list of at least one backend',
  policy: 'a policy, such as roundRobin()',
  weights: true,
  phase: true,
  timeout: true,
  totalTimeout: true,
  connectTimeout: true,
  attempts: true,
  retryOn: true,
  finalCodes: true,
  idempotent: true,
  keyOf: true,
  pools: true,
  poolOf: true,
  fallback: true,
  priorities: true,
  affinity: true,
  passive: true,
  active: true,
  discovery: 'true or false',
  slowStart: true,
  panic: true,
  failOpen: 'true or false',
  tls: true,
  cached: true,
  vrrp: true,
  role: true,
};

const HTTP_METHOD = /^(get|head|options|put|delete|post|patch)$/i;

/** Returns the messages that may be repeated. That of an HTTP request is its method in upper case. */
export function idempotentOf({ idempotent = [] }: { readonly idempotent?: readonly string[] }): ReadonlySet<string> {
  if (!Array.isArray(idempotent)) throw new ConfigError('balancer.idempotent', idempotent, 'a list of messages');
  return new Set(idempotent.flatMap((name) => (HTTP_METHOD.test(name) ? [name, name.toUpperCase()] : name)));
}
