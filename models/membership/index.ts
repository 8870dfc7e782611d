/**
 * Cluster membership, failure detection and gossip. The models are SWIM (Das et al. 2002), heartbeat gossip with
 * witnesses and application state such as load and schema version (van Renesse et al. 1998), fixed-timeout and φ
 * accrual failure detectors (Hayashibara et al. 2004), and epidemic dissemination (Demers et al. 1987). With SWIM,
 * every member detects a crash within 2n − 1 protocol periods. None of the models rules out false positives: a live
 * member can be declared dead. Entries of dead members are never removed.
 *
 * @module orrery/models/membership
 */
export type { Direction } from './direction.ts';
export { epidemic, type EpidemicOptions, type EpidemicProtocol, type EpidemicState } from './epidemic.ts';
export type { FailureDetector } from './failure-detector.ts';
export { fixedTimeout, type FixedTimeoutOptions, type FixedTimeoutState } from './fixed-timeout.ts';
export type { FactKind, Facts } from './gossip-facts.ts';
export { gossipMembership, type GossipMembershipOptions } from './gossip-membership.ts';
export type { GossipEntry, GossipMember, GossipProtocol, GossipRef, GossipState } from './gossip-state.ts';
export type { MemberStatus, Opinion } from './opinion.ts';
export { phiAccrual, type PhiAccrualOptions, type PhiAccrualState } from './phi-accrual.ts';
export type { RumourOptions } from './rumour-mongering.ts';
export type { SwimOptions } from './swim-options.ts';
export type { SwimProtocol, SwimRef } from './swim-protocol.ts';
export type { SwimMember, SwimState } from './swim-state.ts';
export { swim } from './swim.ts';
