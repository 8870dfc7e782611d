/** The interface of trip rules, which decide when a circuit breaker opens and whether its probes close it again. */
import type { Ending } from './policy.ts';

/** The number of finished probes, and how many of them failed or were slow. */
export interface ProbeResults {
  all: number;
  failed: number;
  slow: number;
}

export interface TripRule<S = unknown> {
  readonly name: string;
  /** Returns the state for a circuit that has just closed. */
  init(): S;
  /** Records the outcome of a call and returns whether the circuit should open. */
  opens(state: S, ending: Ending): boolean;
  /**
   * Returns whether the probes so far should reopen a half-open circuit. If this is false when `left` is 0, the circuit
   * closes.
   */
  failsAgain(probes: ProbeResults, left: number): boolean;
  /** Returns whether a call with this latency counts as slow. */
  isSlow(latency: number): boolean;
}
