/**
 * A load balancer for any protocol, with eight balancing policies, active and passive health checks, priority levels,
 * subsetting, slow start, session affinity, content-based routing, TLS termination and a response cache.
 * `virtualAddress` models a floating IP address for a high-availability pair.
 *
 * The models follow Mitzenmacher 2001 (power of two choices), Finagle's Peak EWMA, NGINX's smooth weighted round robin
 * (2012), Envoy's outlier detection and panic mode, and VRRP (RFC 5798). No request is lost while a healthy backend is
 * reachable. After a timeout, only idempotent messages are retried.
 *
 * A load balancer that crashes loses its health data, counts, sessions and cached responses. VRRP authentication and
 * the priorities 0 and 255 are not modelled.
 * @module orrery/models/balancer
 */
export type { AffinityOptions, StickTableOptions, StickyCookieOptions } from './affinity.ts';
export { consistentHash, type ConsistentHashOptions, type ConsistentHashState } from './consistent-hash.ts';
export { contentRouting, type ContentRequest, type ContentRoute } from './content-routing.ts';
export type { ActiveHealth, BackendState, PassiveHealth, SuccessRate } from './health.ts';
export { leastConnections } from './least-connections.ts';
export { localityRouting, type LocalityRoutingOptions, type LocalityRoutingState } from './locality-routing.ts';
export { loadBalancer, type LoadBalancerOptions, type LoadBalancerState } from './load-balancer.ts';
export { peakEwma, type PeakEwmaOptions, type PeakEwmaState } from './peak-ewma.ts';
export type { BackendIdentity, BackendView, BalancerPolicy, AttemptOutcome, PickContext } from './policy.ts';
export type { PriorityOptions } from './priority-levels.ts';
export { powerOfChoices, type PowerOfChoicesOptions } from './power-of-choices.ts';
export { randomBackend } from './random-backend.ts';
export { requestKey } from './request-key.ts';
export { roundRobin, type RoundRobinState } from './round-robin.ts';
export type { SlowStartOptions } from './slow-start.ts';
export {
  smoothWeightedRoundRobin,
  type SmoothWeightedRoundRobinOptions,
  type SmoothWeightedRoundRobinState,
} from './smooth-weighted-round-robin.ts';
export { sourceHash, type SourceHashOptions } from './source-hash.ts';
export {
  virtualAddress,
  type VirtualAddressOptions,
  type VirtualAddressProtocol,
  type VirtualAddressState,
} from './virtual-address.ts';
export type { VrrpOptions, VrrpState } from './vrrp.ts';
export type { ReplyCacheOptions } from './reply-cache.ts';
export type { TlsOptions } from './tls.ts';
