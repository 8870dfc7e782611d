/**
 * The interface of resilience policies, such as retries, circuit breakers and bulkheads, which wrap a call.
 *
 * A policy consists of plain functions over plain state. Its host owns the state, so it is recorded and lost in a crash
 * like any other. The policy may make the call never, once or several times, in sequence or concurrently. Policies nest
 * with the first outermost, as in Polly, resilience4j and cockatiel: `[timeout, retry, breaker]` retries through the
 * breaker until the time is up.
 *
 * Every policy must:
 *
 * - end with the call's result, or with its own CallError;
 * - never wait beyond `scope.expires`, which is how an outer timeout bounds all inner waits;
 * - release what it holds in `finally`, because it can be cancelled;
 * - use no random numbers when there is nothing to decide;
 * - read its state again after each wait;
 * - increment `scope.attempt` for each further attempt, so that a caller with several targets moves to the next.
 */
import { CallError, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';

/** The context of a call, which is passed through all policies. */
export interface CallScope {
  /** The deadline on the node's clock, or `Infinity` if there is none. */
  readonly expires: Micros;
  /** The attempt number, starting at 0. Retries and hedges increment it. */
  readonly attempt: number;
  /** Set for a retry by a caller that retries outside its policies, so that `attempt` does not count it. */
  readonly isRetry?: true;
  /** The priority, where 0 is the most important. Less important calls are shed first. */
  readonly priority: number;
  /** The key of the request, which a cached fallback uses. */
  readonly key: string;
  /** Set if the request is known to change data, so that no cached response may stand in for it. */
  readonly isWrite?: true;
  /** For tied requests: the id shared by the pair, and the attempt number of the other request. */
  readonly tie?: { readonly id: string; readonly other: number };
  /** Whether the request only reads, so that a replica may serve it. */
  readonly readOnly?: boolean;
  /** The destination that a routing policy has chosen. It replaces the caller's own choice of target. */
  readonly route?: Route;
}

/** The destination of one attempt. */
export interface Route {
  readonly target: NodeRef;
  /** Fields to add to the payload. */
  readonly fields?: object;
}

/** The wrapped call, which a policy may invoke several times. */
export type Attempt<T> = (scope: CallScope) => Flow<T>;

/** The operations of the node's context that a policy may use. */
export type PolicyContext = Pick<
  Context,
  'self' | 'clock' | 'random' | 'sleep' | 'wait' | 'signal' | 'any' | 'count' | 'gauge' | 'mark' | 'note'
>;

/** A policy's access to its node and its own state. */
export interface PolicyHost<S> {
  readonly ctx: PolicyContext;
  /** Returns the policy's current state. */
  read(): S;
  /** Changes the policy's state in place. `recipe` must be synchronous. */
  update<R>(recipe: (state: S) => R): R;
  /** Prefixes a signal or metric name so that it is unique to this policy on the node. */
  named(name: string): string;
}

export interface Policy<S = unknown> {
  /** The prefix of the policy's metrics, which must be unique within a chain. */
  readonly name: string;
  /**
   * Returns the state at boot. An admission policy of a server receives the boot time on the monotonic clock, which is
   * 0 before the first restart.
   */
  init(booted?: Micros): S;
  around<T>(call: Attempt<T>, scope: CallScope, host: PolicyHost<S>): Flow<T>;
}

/** The outcome of a call, for trip rules and adaptive limits. */
export interface Ending {
  readonly ok: boolean;
  /** The time from the start of the call to its end. */
  readonly latency: Micros;
  /** The time at which the call ended, on the node's monotonic clock. */
  readonly now: Micros;
}

/** Returns the node's context with the operations that only built-in policies use. */
export const nodeContext = (ctx: PolicyContext): Context => ctx as Context;

/** Creates the definite error for a call that a policy rejected without making it. */
export const refused = (code: string, message: string): CallError => new CallError('overloaded', code, message, true);

/** Creates the definite error for a call whose deadline passed before it was made. */
export const expired = (message: string): CallError => new CallError('timeout', 'expired', message, true);
