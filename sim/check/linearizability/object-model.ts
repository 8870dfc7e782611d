/**
 * The model of an object for the linearizability checkers: its sequential specification and, optionally, a faster
 * decision procedure.
 */
import type { Operation } from '../../history/operation.ts';
import type { Conflict, Decision } from './counterexample.ts';
import type { ObjectFormatter } from './object-formatter.ts';
import type { Span } from './span.ts';

/**
 * An operation as it is passed to a sequential specification. `outcome` is 'ok', or 'info' if the operation may have
 * happened. In that case its output is unknown, and any output is valid.
 */
export type Call = Pick<Operation, 'client' | 'f' | 'key' | 'input' | 'output' | 'outcome'>;

/** A sequential specification: the behaviour of an object when operations run one at a time. */
export interface Automaton<S> {
  init(): S;
  /**
   * Returns the state after `call`, or undefined if the call could not have had its result in `state`. It must be pure.
   */
  step(state: S, call: Call): S | undefined;
  /** Whether operations with this name are read-only. */
  observes(f: string): boolean;
  /** Whether `step` depends on `client`. If not, equal operations of different clients are interchangeable. */
  readonly byClient: boolean;
}

/** A conflict that matches a known violation pattern. */
export interface ObjectConflict extends Conflict {
  /**
   * Describes the conflict. `operations` is the object's whole history. If it is absent, the witness says only that no
   * order explains the operations.
   */
  sentence?(words: ObjectFormatter, operations: readonly Operation[]): string;
}

export interface Remainder {
  steps(): readonly Span[];
  readonly without: Settled;
}

/** The beginning of a history that a counterexample omits. */
export interface Settled {
  /** The number of initial values that had already been enqueued and dequeued. */
  readonly values: number;
  /** A human-readable note about the omission. */
  readonly words: string;
}

export interface ObjectModel<S = unknown> extends Automaton<S> {
  readonly name: string;
  /** The noun for an object without a key, such as 'queue'. */
  readonly noun: string;
  readonly operations: readonly string[];
  /**
   * Validates the form of an operation.
   * @throws ConfigError if its input or output is invalid for this object.
   */
  verify?(operation: Operation): void;
  /** Returns the independent part of the object that `operation` affects, such as one element of a set. */
  partOf?(operation: Operation): string;
  /** Decides spans, given in invocation order, without the general search. If it is absent, the search is used. */
  decide?(spans: readonly Span[], budget: number): Decision<ObjectConflict>;
  /** Removes the optional spans that cannot affect the result. If it is absent, all are kept. */
  trimmed?(spans: readonly Span[]): readonly Span[];
  /**
   * Returns the spans that may be related to the conflict. The others must concern other values or owners, so that
   * removing them leaves a valid history. If it is absent, all are kept.
   */
  related?(spans: readonly Span[], conflict: ObjectConflict): readonly Span[];
  /**
   * Returns ever shorter suffixes of the history, each without more of its settled beginning. If one is not
   * linearizable, neither are the longer ones.
   */
  remainders?(spans: readonly Span[]): readonly Remainder[];
  /**
   * Returns alternative outputs to try for `culprit`. The witness reports the valid ones. If it is absent, the inputs
   * and outputs in the history are tried.
   */
  outputs?(spans: readonly Span[], culprit: Span): readonly unknown[];
  /**
   * Returns a function that accepts or rejects calls in sequence, mutating a private state. Use it if states are costly
   * to copy. If it is absent, `init` and `step` are used.
   */
  acceptor?(): (call: Call) => boolean;
}

/** Converts a span to the call that a specification receives. */
export const callOf = ({ source, required }: Span): Call => ({
  client: source.client,
  f: source.f,
  key: source.key,
  input: source.input,
  output: required ? source.output : undefined,
  outcome: required ? source.outcome : 'info',
});
