/**
 * Leases, distributed locks and fencing tokens. `leaseService` grants one lock from one node, `lockServer` is a lock
 * service replicated with Raft, `leaseHolder` works under a lease, and `protectedResource` is the storage that the
 * lease protects. At most one lease is valid at a time, by the service's clock. That does not stop a paused or slow
 * holder from writing after its lease has expired: only fencing at the resource does. The models follow Gray and
 * Cheriton (1989), Chubby (2006) and Kleppmann (2016).
 *
 * @module orrery/models/lease
 */
export { leaseHolder, type LeaseHolderOptions, type LeaseHolderState } from './lease-holder.ts';
export {
  leaseService,
  type LeaseGrant,
  type LeaseServiceOptions,
  type LeaseServiceProtocol,
  type LeaseServiceState,
} from './lease-service.ts';
export type { LockUse } from './lock-client.ts';
export {
  lockServer,
  type Lock,
  type LockProtocol,
  type LockServerOptions,
  type LockServerProtocol,
  type LockServerState,
} from './lock-server.ts';
export {
  protectedResource,
  type AcceptedAccess,
  type Access,
  type ProtectedResourceOptions,
  type ProtectedResourceProtocol,
  type ProtectedResourceState,
} from './protected-resource.ts';
