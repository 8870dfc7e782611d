/**
 * DNS and global load balancing: name servers with seven routing policies, health checks, draining and gradual failback;
 * caching resolvers; and `namedAddress`, which lets a client reach any service by name over a persistent connection.
 * `resolvedName` lets one client stand for many users with their own resolvers.
 *
 * The models follow Amazon Route 53 (policies, defaults, failing open), RFC 1035 and RFC 8767. Traffic leaves a failed
 * region within the detection time plus the TTL, provided that resolvers respect the TTL and existing connections fail.
 * An address stays in service as long as one checker in five can reach it.
 *
 * Failback can wait for a fixed time, and for the replicas in the recovered region to catch up. Delegation and aliases
 * are not modelled.
 * @module orrery/models/dns
 */
export type { CatchUpOptions, LocalReplicas } from './catch-up.ts';
export type {
  CheckedProtocol,
  HealthReport,
  NameAnswer,
  NameQuestion,
  NameServerProtocol,
  ResolverProtocol,
  TrafficOverride,
} from './dns-protocol.ts';
export { healthChecker, type HealthCheckerOptions, type HealthCheckerState } from './health-checker.ts';
export {
  nameServer,
  type FailBackOptions,
  type NamedRecords,
  type NameServerOptions,
  type NameServerState,
} from './name-server.ts';
export { namedAddress, type NamedAddressOptions, type NamedAddressState } from './named-address.ts';
export { resolvedName, type ResolvedNameOptions } from './resolved-name.ts';
export { resolver, type ResolverOptions, type ResolverState } from './resolver.ts';
export {
  failoverRouting,
  geolocationRouting,
  latencyRouting,
  multivalueRouting,
  nearestRouting,
  proximityRouting,
  weightedRouting,
  type AddressRecord,
  type RegionMatrix,
  type MultivalueOptions,
  type RoutingPolicy,
} from './routing-policies.ts';
