/** The inputs and results of expression evaluation. */
import type { Micros } from '../../../sim/index.ts';
import type { Labels } from './labels.ts';

/** The samples of one series, in time order. */
export interface Series {
  readonly labels: Labels;
  readonly at: readonly Micros[];
  /** The sample values. Null is a staleness marker: the series is absent until its next sample. */
  readonly values: readonly (number | null)[];
}

export interface Samples {
  /** Returns all series of a metric, or of all metrics if it is undefined. */
  of(metric: string | undefined): Iterable<Series>;
}

export interface Sample {
  readonly labels: Labels;
  readonly value: number;
}

/** Thrown when an expression cannot be evaluated on the current samples. */
export class EvaluationError extends Error {}
