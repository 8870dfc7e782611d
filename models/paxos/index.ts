/**
 * Paxos consensus: single-decree Paxos for one value, and Multi-Paxos for a replicated log and key-value store. The two
 * phases can use quorums of different sizes (Flexible Paxos). Agreement holds under any message loss, clock skew and
 * crashes, while progress is likely but not guaranteed. Acceptors detect corrupted records, but cannot tolerate a disk
 * that acknowledges writes and then loses them. The models follow Lamport (1998, 2001), Chandra et al. (2007) and
 * Howard et al. (2016). They leave out membership changes and leader leases, and send a snapshot as one message.
 * `paxosInvariants` in `orrery/check` checks the servers' internal state during a run.
 *
 * @module orrery/models/paxos
 */
export {
  singleDecreeView,
  type SingleDecreeOptions,
  type SingleDecreeProtocol,
  type SingleDecreeState,
} from './decree-state.ts';
export { multiPaxosView } from './inspection.ts';
export type { MultiPaxosProtocol } from './multi-paxos-protocol.ts';
export type { MultiPaxosState } from './multi-paxos-state.ts';
export { multiPaxosStore, type MultiPaxosStoreOptions } from './multi-paxos-store.ts';
export { multiPaxos } from './multi-paxos.ts';
export type { MultiPaxosOptions } from './settings.ts';
export { singleDecreePaxos } from './single-decree.ts';
