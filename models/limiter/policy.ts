/**
 * The interface of rate limiting policies, which decide whether a request may pass now.
 *
 * A policy consists of plain functions over plain state. It never exceeds the bound that its file documents. Its
 * `retryAfter` is exact: without other traffic, a request of the same cost passes at that time and not a microsecond
 * earlier. A rejection leaves the state unchanged. Consecutive calls may have the same `now`.
 */
import type { Micros } from '../../sim/index.ts';

export interface Admission {
  readonly admitted: boolean;
  /** The number of requests of cost 1 that would still be admitted now. */
  readonly remaining: number;
  /** The time until the request would be admitted: 0 if it was admitted, or `NEVER` if it never can be. */
  readonly retryAfter: Micros;
  /** How long an admitted request must wait before it is forwarded. It is 0 except for the leaky bucket. */
  readonly delay: Micros;
  /** The time until the count returns to its initial state if no more requests arrive. */
  readonly resetAfter: Micros;
}

export interface LimiterPolicy<S> {
  readonly name: string;
  /** The largest burst of requests of cost 1 that is admitted, as reported in the `limit` header. */
  readonly limit: number;
  /**
   * The longest time for which an admitted request affects decisions. A limiter that lost its counts is safe again
   * after this time.
   */
  readonly memory: Micros;
  /** The sustained rate that it admits, from which the summary calculates the utilisation. */
  readonly ratePerSecond?: number;
  init(now: Micros): S;
  /** Decides on a request. `cost` is an integer of at least 1, and `now` never decreases between calls. */
  admit(state: S, now: Micros, cost: number): Admission;
  /** Returns whether the state is equivalent to the initial state, so that it can be discarded. */
  idle(state: S, now: Micros): boolean;
}
