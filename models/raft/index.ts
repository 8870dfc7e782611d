/**
 * Raft consensus: a replicated key-value store, its client, and an operator that changes membership. The model includes
 * leader election with pre-vote and check-quorum, pipelined log replication, chunked snapshots, joint consensus with
 * learners, read-index and lease reads, client sessions and leadership transfer. It follows Ongaro and Ousterhout
 * (2014) and Ongaro's dissertation (2014). The store is linearizable and tolerates the failure of f out of 2f + 1
 * voters. Only lease reads require bounded clock drift. Servers detect corrupted records, but cannot tolerate a disk
 * that acknowledges writes and then loses them. As a simplification, a snapshot is one string, taken in one step.
 * `raftInvariants` in `orrery/check` checks the internal state of the nodes named by its `roles` option during a run.
 *
 * @module orrery/models/raft
 */
export type { Configuration } from './configuration.ts';
export { raftView, raftVoters } from './inspection.ts';
export type { LogEntry as RaftLogEntry } from './raft-log.ts';
export { raftOperator, type OperatorStep, type RaftOperatorOptions, type RaftOperatorState } from './raft-operator.ts';
export type { RaftProtocol } from './raft-protocol.ts';
export type { RaftState } from './raft-state.ts';
export { raftStore, type RaftStoreOptions } from './raft-store.ts';
export { raft } from './raft.ts';
export type { RaftOptions } from './settings.ts';
