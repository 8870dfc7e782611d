/**
 * Checks for the guarantees of a run: state predicates, consistency models, service level objectives and protocol
 * invariants.
 *
 * @module orrery/check
 */
export { LATENCY_SLO, latencySlo, type LatencySloOptions } from './latency-slo.ts';
export {
  availabilitySlo,
  errorRateSlo,
  type AvailabilitySloOptions,
  type ErrorRateSloOptions,
} from './availability-slo.ts';
export { finalState } from './final-state.ts';
export { eventuallyAlways, leadsTo, type LeadsToOptions } from './temporal.ts';
export { forCalls, observeCalls, type CallScope } from './call-scope.ts';
export type { CallEvent, CallObserver, ObservedCall } from '../world/calls/call-observer.ts';
export type { PredicateResult, Check, CheckRun, NodeView, RunView } from './core/check.ts';
export { checkStaleness, checkVersionsBehind } from './consistency/bounded-staleness.ts';
export type { CausalModel } from './consistency/causal.ts';
export { checkGuarantee } from './consistency/check-guarantee.ts';
export { checkCausal, checkSequential, type SequentialOptions } from './consistency/check-sessions.ts';
export type { ConsistencyResult } from './consistency/consistency-witness.ts';
export {
  converges,
  stronglyConverges,
  type ConvergesOptions,
  type StronglyConvergesOptions,
} from './consistency/convergence-checks.ts';
export {
  checkConvergence,
  checkStrongConvergence,
  type DeliveredState,
  type Elements,
  type ReplicaState,
} from './consistency/convergence.ts';
export {
  boundedStaleness,
  causal,
  causalMemory,
  causalPlus,
  monotonicReads,
  monotonicWrites,
  pram,
  readYourWrites,
  sequential,
  writesFollowReads,
  type StalenessOptions,
} from './consistency/session-checks.ts';
export type { SessionGuarantee } from './consistency/session-guarantees.ts';
export type { SessionOptions } from './consistency/session-steps.ts';
export type { VersionOptions } from './consistency/session-versions.ts';
export { goodputRecovers, type GoodputOptions } from './goodput.ts';
export type { PlannedDisturbance } from './steady-state/options.ts';
export type { ExpectedRollout, SteadyStateOptions } from './steady-state/options.ts';
export {
  atomicCommitInvariants,
  type AtomicCommitOptions,
  type CommitView,
  type CoordinatorState,
  type ParticipantState,
} from './invariants/atomic-commit.ts';
export { cacheInvariants, type CacheOptions, type CacheView } from './invariants/cache.ts';
export { conservation, type ConservationOptions } from './invariants/conservation.ts';
export {
  consumerGroupInvariants,
  type ConsumerGroupOptions,
  type ConsumerView,
  type PartitionProgress,
} from './invariants/consumer-group.ts';
export { generatedIds, type GeneratedIdsOptions, type IdFields } from './invariants/generated-ids.ts';
export { leaseGrantInvariants, type Grant, type LeaseGrantOptions } from './invariants/lease-grants.ts';
export { ArrayLogView, type LogView } from './invariants/log-trie.ts';
export {
  brokenMergeLaw,
  mergeInvariants,
  type BrokenLaw,
  type MergeLaws,
  type MergeOptions,
} from './invariants/merge-laws.ts';
export { messageOrder, type MessageOrderOptions } from './invariants/message-order.ts';
export { paxosInvariants, type AcceptedValue, type PaxosOptions, type PaxosView } from './invariants/paxos.ts';
export {
  ringInvariants,
  shardInvariants,
  type RingOptions,
  type RingView,
  type ShardOptions,
  type ShardView,
} from './invariants/placement.ts';
export {
  chainInvariants,
  primaryBackupInvariants,
  type ChainOptions,
  type PrimaryBackupOptions,
  type PrimaryBackupView,
} from './invariants/primary-backup.ts';
export { quorumReplicaInvariants, type QuorumReplicasOptions } from './invariants/quorum-replicas.ts';
export type { RaftRole, RaftView } from './invariants/raft-view.ts';
export { raftInvariants, type RaftOptions } from './invariants/raft.ts';
export {
  rateLimitInvariants,
  type LimiterCounts,
  type RateBound,
  type RateLimitOptions,
} from './invariants/rate-limit.ts';
export { sagaCompletion, type Saga, type SagaEffect, type SagaOptions } from './invariants/saga.ts';
export type { InvariantOptions } from './invariants/shared-observer.ts';
export type { ProtocolPeriods } from './invariants/swim-completeness.ts';
export {
  swimInvariants,
  type AccuracyClaim,
  type AccuracyWatch,
  type MemberOpinion,
  type SwimOptions,
  type SwimView,
} from './invariants/swim.ts';
export type { RegisterOptions } from './linearizability/linearizable-register.ts';
export type { Call } from './linearizability/object-model.ts';
export type { LinearizabilityResult } from './linearizability/per-object.ts';
export { lastWritesKept, type LastWritesOptions } from './last-writes-kept.ts';
export { checkLinearizable, linearizable, type LinearizableOptions } from './linearizable.ts';
export type { Loss, LossCause } from './core/loss.ts';
export { messageQueueDelivery, type QueueContents, type QueueDeliveryOptions } from './message-queue-delivery.ts';
export { noAcknowledgedWriteLost, type AcknowledgedWritesOptions } from './no-acknowledged-write-lost.ts';
export { NO_REQUEST_LOST, noRequestLost, type NoRequestLostOptions } from './no-request-lost.ts';
export { atMostOneActingHolder, type ActingHolderOptions, type TokenUse } from './one-acting-holder.ts';
export { oneLeaderPerTerm, type OneLeaderOptions } from './one-leader-per-term.ts';
export {
  disjointQuorums,
  quorumIntersection,
  type QuorumIntersectionOptions,
  type QuorumUsed,
} from './invariants/quorum-intersection.ts';
export {
  appendStore,
  counter,
  elementSet,
  fencedLock,
  fifoQueue,
  growOnlySet,
  mutex,
  ownedLock,
  register,
  specification,
  timestampOracle,
  uniqueIds,
  type SearchBudget,
  type Specification,
  type SpecificationOptions,
} from './specification.ts';
export { always, eventually, sometimes, type EventuallyOptions, type StateCheckOptions } from './states.ts';
export { eachHasOne, type EachHasOneOptions } from './each-has-one.ts';
export { exactlyOnce, type ExactlyOnceOptions } from './exactly-once.ts';
export { checkTransactions, type Anomaly, type IsolationResult } from './transactions/check-transactions.ts';
export {
  isolation,
  readCommitted,
  serializable,
  snapshotIsolation,
  strictSerializable,
} from './transactions/isolation.ts';
export { implies, LEVELS, type Level } from './transactions/levels.ts';
export type { TransactionOptions } from './transactions/observations.ts';
export type { MicroOperation } from './transactions/transaction.ts';
export type { Edge, Measurement, Status, Verdict, Witness } from './core/verdict.ts';
export { viewMatchesLog, type ViewMatchesLogOptions } from './view-is-fold.ts';
export { withId } from './core/check-id.ts';
export { filterClients, forClients, forEachClient, forEachScope, withOperations } from './client-scope.ts';
export { withPending, type PendingWork } from './core/pending.ts';
