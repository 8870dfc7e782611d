/** The messages between the clients, coordinators and participants of atomic commit. */
import type { NodeRef } from '../../sim/index.ts';

export type CommitOutcome = 'committed' | 'aborted';

/** A change of an account's balance. Balances never go below zero. */
export interface AccountChange {
  /** The participant that owns the account. */
  readonly at: string;
  readonly account: string;
  readonly by: number;
}

/** A transaction that a participant is asked to vote on. */
export interface Proposal {
  readonly id: string;
  readonly coordinator: NodeRef;
  /** The names of all participants, sorted. */
  readonly participants: readonly string[];
  /** The changes for the participant that receives the proposal. */
  readonly changes: readonly AccountChange[];
}

/** The response to a transaction that committed. */
export interface Committed {
  readonly id: string;
}

/** The messages that clients send to a coordinator. */
export interface TransactionProtocol {
  /** Applies all changes atomically. It rejects with a definite `aborted`, or with `recovering` or `disk-failed`. */
  transact(request: { readonly changes: readonly AccountChange[] }): Committed;
}

/** The messages that participants send to a coordinator. */
export interface InquiryProtocol {
  /** Returns the outcome of a transaction, or `undecided` while votes are outstanding. */
  inquire(request: { readonly id: string; readonly participants: readonly string[] }): CommitOutcome | 'undecided';
}

export type CoordinatorProtocol = TransactionProtocol & InquiryProtocol;

/** The messages that a participant handles in both two-phase and three-phase commit. */
export interface VoterProtocol {
  /**
   * Requests a vote. A `yes` is durable: the participant can then always commit, and in two-phase commit it never
   * aborts unilaterally.
   */
  prepare(proposal: Proposal): 'yes' | 'no';
  /** Commits a transaction, and responds once that is durable. */
  commit(request: { readonly id: string }): void;
  /** Aborts a transaction. This is a one-way message. */
  abort(request: { readonly id: string }): void;
}

/** The messages that a participant of two-phase commit handles. */
export interface ParticipantProtocol extends VoterProtocol {
  /**
   * Returns the outcome to another participant that is in doubt. A participant that has not voted yet will never vote
   * yes afterwards.
   */
  outcomeOf(request: { readonly id: string }): CommitOutcome | 'uncertain';
}

/** The state of a process in a three-phase commit transaction. */
export interface Standing {
  /**
   * The process's knowledge. `uncertain`: it has voted yes or not at all, and does not know the other votes.
   * `precommitted`: it knows that all voted yes.
   */
  readonly knows: CommitOutcome | 'uncertain' | 'precommitted';
  /** Whether the process has crashed since, so that others may have decided without it. */
  readonly recovered: boolean;
}

export interface StandingProtocol {
  stateOf(request: { readonly id: string }): Standing;
}

/** The messages that a participant of three-phase commit handles. */
export interface ThreePhaseProtocol extends VoterProtocol, StandingProtocol {
  /** Precommits a transaction, and responds once that is durable. Rejects with `recovering` or `aborted`. */
  precommit(request: { readonly id: string }): void;
}

export type ThreePhaseCoordinatorProtocol = TransactionProtocol & StandingProtocol;
