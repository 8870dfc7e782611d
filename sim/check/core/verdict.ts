import type { Micros } from '../../base/time.ts';
import type { Loss } from './loss.ts';

/** held: looked at, and no violation in this run; violated: with a witness; undecided: it could not be told. */
export type Status = 'held' | 'violated' | 'undecided';

/** Why one operation must come before another: real time, reads-from, overwrites, session. Operation ids. */
export interface Edge {
  readonly before: number;
  readonly after: number;
  readonly reason: string;
}

/** The part of a history that is legal by itself: what completed before the first operation that cannot come next. */
export interface ExplainedPrefix {
  /** How many operations certainly happened in it. */
  readonly operations: number;
  /** The last of them, in an order in which they can have happened one after the other. Operation ids. */
  readonly order: readonly number[];
}

/** What contradicts the property, small enough to read. */
export interface Witness {
  /** The contradiction in the user's terms, with clients, values and instants. */
  readonly sentence: string;
  /** The instant of the first event that no legal behaviour explains. */
  readonly at: Micros;
  /** Ids of the operations that suffice to contradict the property. */
  readonly operations: readonly number[];
  /** Those of them that certainly happened; the others may have. */
  readonly mandatory?: readonly number[];
  readonly edges?: readonly Edge[];
  /** Where the history is legal up to an operation: the prefix before that. */
  readonly explained?: ExplainedPrefix;
  /** Trace event ids. */
  readonly events?: readonly number[];
  readonly facts?: Readonly<Record<string, unknown>>;
  /** When the contradiction is that something is gone of which a client had been told that it is done. */
  readonly lost?: Loss;
  readonly nodes?: readonly string[];
}

/** A measured value and the threshold that a check compared it with. */
export interface Measurement {
  /** The name of the metric, such as `recovery time` or `requests within 200 ms`. */
  readonly metric: string;
  /** The measured value, or null if it has none: for example, the recovery time of a system that never recovered. */
  readonly value: number | null;
  /** The check holds if `value comparison threshold` is true. */
  readonly comparison: '<=' | '>=';
  readonly threshold: number;
  /** The unit of `value` and `threshold`: microseconds, a fraction from 0 to 1, or a count. */
  readonly unit: 'us' | 'ratio' | 'count';
}

/** One property's answer for one run. */
export interface Verdict {
  /** The title of the check. */
  readonly check: string;
  /** The stable id of the check. Every result since 0.3.0 has it; a check need not set it. */
  readonly id?: string;
  readonly kind: 'always' | 'sometimes' | 'eventually' | 'history' | 'slo';
  readonly status: Status;
  readonly message: string;
  /** Undecided because what it was to judge did not happen in the run. */
  readonly unjudged?: true;
  /** Undecided only because these clients sent nothing that the check is about. Such a scope does not keep other scopes from deciding the check. */
  readonly irrelevant?: true;
  readonly witness?: Witness;
  /** The measured value and its threshold, for checks that have one. */
  readonly measured?: Measurement;
  /** The number of accepted requests or messages that were still waiting to be processed when the run ended. They are not lost. */
  readonly pending?: number;
  /** The separate result for each client group or component, if the check covers several. */
  readonly scopes?: readonly (Verdict & { readonly scope: string })[];
  /** Steps the search took, where there was one. */
  readonly steps?: number;
}
