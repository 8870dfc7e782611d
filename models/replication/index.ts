/**
 * Primary-replica replication with failover and replication lag, quorum registers, and the key-value client that all
 * replicated stores share.
 *
 * `primaryReplica` replicates asynchronously, semi-synchronously or synchronously, with four failover policies:
 * `naive`, `quorum`, `fenced` and `operator`. `fenced` follows Raft (2014) and is linearizable whatever clocks and
 * messages do. Updates that only a former primary has are truncated or fetched (`lostTail`). Snapshots and membership
 * changes are left to `orrery/models/raft`.
 *
 * By default, a primary that loses its replicas blocks until they return. With `primaryReplica({ failover: 'operator',
 * onReplicaLoss: 'continue' })` and `failoverOperator({ replication
 * })` it keeps serving without a majority, like Patroni's `synchronous_mode`; `'read-only'` corresponds to `synchronous_mode_strict`.
 *
 * With `readFrom`, replicas serve reads that may be stale, and callers spread them with `replicaRouting`. The operator's
 * `switchover` message moves the primary without losing an update.
 *
 * `registerReplica` and `quorumStore` follow Attiya, Bar-Noy and Dolev (1995) and Lynch and Shvartsman (1997). With R +
 * W > N a read sees the last completed write, and with write-back the register is linearizable. `npm run validate`
 * compares partial quorums with Probabilistically Bounded Staleness (PBS).
 *
 * @module orrery/models/replication
 */
export type { Change, Command, ReplicatedKvProtocol, StoredValue, WholeWrite } from './command.ts';
export {
  failoverOperator,
  type FailoverOperatorOptions,
  type FailoverOperatorProtocol,
  type FailoverOperatorState,
} from './failover-operator.ts';
export { replicaLogView } from './inspection.ts';
export {
  kvClient,
  type KvResult,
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
export {
  replicaRouting,
  type ReadPreference,
  type ReplicaRoutingOptions,
  type ReplicaRoutingState,
} from './replica-routing.ts';
export type { InSync, LogEntry, Progress, ReplicaState, Standby } from './replica-state.ts';
export { appliedIndex } from './standby.ts';
export type { Switchover, SwitchoverRequest } from './switchover.ts';
