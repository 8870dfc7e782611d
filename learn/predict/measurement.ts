/** The metrics of one run, from which predictions are made. */
import type { Design } from '../../design/core/design.ts';
import type { Metrics, Subject } from './prediction.ts';

export interface MeasuredRow extends Subject {
  readonly requests: number;
  readonly metrics: Metrics;
  /** The share of its calls that failed at the end of the load, if there were enough. */
  readonly finalErrorRate?: number | undefined;
}

/** The use of a component's busiest resource. It is 0 for an unlimited one. */
export interface Usage {
  readonly resource: string;
  readonly utilisation: number;
}

export interface Measurement {
  readonly events: number;
  /** The requests per second that all client groups sent. */
  readonly offered: number;
  readonly rows: readonly MeasuredRow[];
  readonly usage: ReadonlyMap<string, Usage>;
}

/** Runs a design once and measures it. */
export type Simulate = (design: Design, seed: string) => Measurement;
