/** The result of a search for changes under which the checks of a design hold. design/ produces it, and reports/ prints it. */
import type { Micros } from '../base/time.ts';

export interface Change {
  /** The parameter and its value, as `-p` takes them. */
  readonly param: string;
  readonly value: string;
  /** A `tuned` number may only fit this load and these faults. A `contract` changes the response that users get. */
  readonly kind: 'policy' | 'tuned' | 'capacity' | 'contract';
  /** A sentence on what the change gives up. */
  readonly givesUp: string;
}

/** The figures of a run that its users see. */
export interface RequestOutcome {
  /** The requests that succeeded. */
  readonly completed: number;
  /** The fraction of the requests that failed. */
  readonly errorRate: number;
  /** The p99 latency of the successful requests. */
  readonly p99Us: Micros;
}

export interface Price extends RequestOutcome {
  /** The writes, messages and effects that were done. */
  readonly workDone: number;
  readonly instances: number;
  readonly cost: number;
}

export interface Remedy extends Change {
  readonly after: Price;
  /** The limits of the confirmation, as sentences. */
  readonly caveats: readonly string[];
  /** For a number that fails under a longer fault, the length of the fault that it outlasts. */
  readonly outlastsUs?: Micros;
}

export interface Remedies {
  /** Absent if the design did not fail with its full load. */
  readonly before?: Price;
  /** The best changes first. */
  readonly remedies: readonly Remedy[];
  /** Every change that was run, and the first reason against it. */
  readonly tried: readonly (Pick<Change, 'param' | 'value'> & { readonly result: ChangeResult })[];
  /** The number of simulations. */
  readonly runs: number;
}

/** `held` passed the first run. It is a remedy, unless enough others were better. */
export type ChangeResult = 'held' | 'no effect' | 'failed' | 'side effects' | 'not confirmed';
