/**
 * Replicated stores: primary and replicas, quorum registers, failover, and their clients.
 *
 * @module orrery/models/replication
 */
export type { Change, Command, ReplicatedKvProtocol, StoredValue, WholeWrite } from './command.ts';
export { failoverOperator, type FailoverOperatorOptions, type FailoverOperatorState } from './failover-operator.ts';
export { replicaLogView } from './inspection.ts';
export {
  kvClient,
  type Answered,
  type KvClientContext,
  type KvClientOptions,
  type KvClientState,
  type KvStore,
} from './kv-client.ts';
export { primaryReplica } from './primary-replica.ts';
export { primaryStore, type PrimaryStoreOptions } from './primary-store.ts';
export {
  isLater,
  registerReplica,
  UNWRITTEN,
  type RegisterReplicaOptions,
  type RegisterReplicaProtocol,
  type RegisterReplicaState,
  type Stamp,
  type Stamped,
} from './quorum-register.ts';
export { quorumStore, type QuorumStoreOptions } from './quorum-store.ts';
export type {
  FailoverPolicy,
  MemberChange,
  PrimaryReplicaOptions,
  ReplicaProtocol,
  ReplicaStatus,
  ReplicationMode,
  ReplicationProtocol,
} from './replica-protocol.ts';
export type { InSync, LogEntry, Progress, ReplicaState } from './replica-state.ts';
