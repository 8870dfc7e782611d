/**
 * The interface of load balancing policies, which pick the backend for each request.
 *
 * A policy consists of plain functions over plain state. The load balancer owns that state, so it is recorded and lost
 * in a crash like any other. A policy receives at least one candidate and must return the index of one. It may use only
 * the random stream that it is given, and must not use it when there is a single candidate.
 */
import type { Micros, RandomStream } from '../../sim/index.ts';

/** The fixed properties of a backend. */
export interface BackendIdentity {
  /** The position in the load balancer's backend list, which is stable for the whole run. */
  readonly index: number;
  /** The name of the backend's node. */
  readonly id: string;
  /** The relative capacity, which is positive. */
  readonly weight: number;
}

/** A backend as a policy sees it. Its weight is reduced during slow start. */
export interface BackendView extends BackendIdentity {
  /** The number of in-flight requests from this load balancer. */
  readonly inFlight: number;
}

/** The inputs that a policy may use to pick a backend for one request. */
export interface PickContext {
  /** The hash key of the request, or `''` if the load balancer has no `keyOf`. */
  readonly key: string;
  /** The current time on the load balancer's monotonic clock. */
  readonly now: Micros;
  readonly random: RandomStream;
}

/** The outcome of one attempt on a backend. */
export interface AttemptOutcome {
  readonly ok: boolean;
  /** True if the attempt failed definitely. A rejection shows that the backend is alive. */
  readonly refused: boolean;
  /** The time from request to response, in µs on the load balancer's clock. */
  readonly latency: Micros;
  readonly now: Micros;
}

export interface BalancerPolicy<S> {
  readonly name: string;
  /**
   * Set to true if the policy treats all weights as equal. Combining it with `weights` is then a configuration error.
   * @defaultValue `false`
   */
  readonly ignoresWeights?: boolean;
  /** Returns the initial state for these backends, which are sorted by index. */
  init(backends: readonly BackendIdentity[]): S;
  /** Returns the index of the chosen backend. `candidates` is non-empty and sorted by index. */
  pick(state: S, candidates: readonly BackendView[], placing: PickContext): number;
  /** Called when a request to `backend` has finished. */
  ended?(state: S, backend: number, ending: AttemptOutcome): void;
}

/** Returns whether `a` has fewer in-flight requests per unit of weight than `b`. */
export const isLessLoaded = (a: BackendView, b: BackendView): boolean => a.inFlight * b.weight < b.inFlight * a.weight;
