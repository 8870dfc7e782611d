/**
 * Split brain resolution: cluster members, and strategies that decide which side of a network partition survives. The
 * strategies are majority, static quorum, oldest member, referee, preferred data centre, an arbiter (automatic or
 * human) and `autoDown`, which is unsafe. A strategy is safe if any two sides that it allows share a member, because a
 * member agrees to only one successor of its view. At most one side then survives, regardless of clocks. Only safety is
 * guaranteed: a group that has shrunk stops if it loses most of its remaining members. The strategies follow Akka's
 * Split Brain Resolver. View changes use a flush, as in virtual synchrony (Ricciardi and Birman 1991; Yeger Lotem et
 * al. 1997). As simplifications, the replicated sets only grow and views are sent whole.
 *
 * @module orrery/models/split-brain
 */
export {
  splitArbiter,
  type ArbiterOptions,
  type ArbiterProtocol,
  type ArbiterState,
  type LeaseRequest,
} from './arbiter.ts';
export type { MemberOptions, Reconciliation } from './member-settings.ts';
export type { MemberProtocol, MemberState as ClusterMemberState } from './member-state.ts';
export { clusterMember } from './member.ts';
export type { Split, SplitBrainResolver } from './resolver.ts';
export { autoDown } from './auto-down.ts';
export { keepMajority } from './keep-majority.ts';
export { keepOldest, type KeepOldestOptions } from './keep-oldest.ts';
export { keepPreferred, type KeepPreferredOptions } from './keep-preferred.ts';
export { keepReferee } from './keep-referee.ts';
export { leaseMajority, type LeaseMajorityOptions } from './lease-majority.ts';
export { staticQuorum, type StaticQuorumOptions } from './static-quorum.ts';
