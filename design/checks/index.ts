/** The checks and state readers that YAML designs use. Code that `designToTypeScript` generates imports them from `orrery/design`. */
export type { Account } from '../ledger/account.ts';
export type { BacklogSource } from '../ledger/backlog.ts';
export type { Handover } from '../ledger/handovers.ts';
export { requestLedger, type RequestLedger, type RequestLedgerOptions } from '../ledger/request-ledger.ts';
export { completionMeter, completionTime, type CompletionTimeOptions, type JobSource } from './completion-time.ts';
export { forComponent, type ComponentScope } from './component-verdicts.ts';
export { withPrecondition } from './composed-checks.ts';
export { consumerDelay, consumerLag, type ConsumerDelayOptions, type Subscription } from './consumer-lag.ts';
export type { DelayOptions } from './delay-objective.ts';
export { freshReads, type FreshReadsOptions, type ReadSource } from './fresh-reads.ts';
export { ledgerCheck, type LedgerCheckOptions } from './ledger-check.ts';
export { noLostUpdates, type LostUpdatesOptions } from './lost-updates.ts';
export { metricSlo } from './metric-slo.ts';
export type { RequestRoute } from './read-histories.ts';
export { queueDelay, requestQueueDelay, type QueueDelayOptions, type RequestQueueDelayOptions } from './queue-delay.ts';
export { replicationLag, type ReplicationLagOptions } from './replication-lag.ts';
export { noStaleLockWrites, type StaleLockWritesOptions } from './stale-lock-writes.ts';
export {
  charges,
  courierDeliveries,
  engineValues,
  inboxEffects,
  loggedMessages,
  processorOutputs,
  projectedEvents,
  receivedWebhooks,
  replicatedLog,
  soldItems,
  storedEvents,
  storedRows,
  storedValues,
  streamedEvents,
  withUnflushed,
} from '../observation/state-readers.ts';
export { withWorkRecovery, type WorkRecoveryOptions } from './work-recovery.ts';
export { queuedMessages } from '../../models/queue/queued-messages.ts';
export { admittedRate, type AdmittedRateOptions } from './admitted-rate.ts';
export { keyOrder, type KeyOrderOptions } from './key-order.ts';
export { onePrimary, type OnePrimaryOptions } from './one-primary.ts';
export { replicaConvergence, type ReplicaConvergenceOptions } from './replica-convergence.ts';
export { quorumValues, raftLog } from '../observation/replica-readers.ts';
export { concurrentWrites, type ConcurrentWritesOptions } from './concurrent-writes.ts';
export { forFaultsOn } from './related-faults.ts';
