/** What the page asks of its worker, and what the worker tells. Plain data: it crosses from thread to thread. */
import type { Micros } from '../../sim/base/time.ts';
import type { Design, Problem } from '../../design/index.ts';
import type { MapData } from '../map/map-data.ts';

export interface Document {
  /** `shop.yaml`. */
  readonly file: string;
  readonly text: string;
}

/** One that came with the page: `name` is what the command line calls its scenario, and its seed unless it names another. */
export interface NamedDocument extends Document {
  readonly name: string;
}

export type Ask =
  | { readonly kind: 'run'; readonly document: NamedDocument }
  /** Draws faults in the place of the document's own until a promise breaks, and makes them few and short. */
  | { readonly kind: 'hunt'; readonly document: NamedDocument; readonly runs: number };

/** A promise in one run. */
export interface Kept {
  readonly check: string;
  readonly status: 'held' | 'violated' | 'undecided';
  /** With its figures, in a sentence of its own. */
  readonly measured: string;
  readonly isExpected: boolean;
  /** The first instant that shows it broken. */
  readonly from?: Micros;
}

/** How long answers took, by bin of the map, µs; null where there were none. */
export interface Latency {
  readonly half: readonly (number | null)[];
  readonly most: readonly (number | null)[];
}

/** What became of one variant. */
export interface Outcome {
  /** `api copies: 2`; empty where there are no variants. */
  readonly title: string;
  readonly seed: string;
  readonly digest: string;
  readonly map: MapData;
  /** Indices of the parts whose requests count as answered or not. */
  readonly users: readonly number[];
  readonly latency: Latency;
  readonly promises: readonly Kept[];
  readonly isExpected: boolean;
}

/** A fault as a document writes it. */
export interface FoundFault {
  readonly kind: string;
  readonly on: string;
  readonly at: Micros;
  readonly for: Micros;
  readonly by?: string;
}

export type Told =
  | { readonly kind: 'read'; readonly design: Design; readonly problems: readonly Problem[]; readonly variants: number }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  /** The run came to no end, or the design makes no sense to the simulator. */
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'hunting'; readonly runs: number; readonly of: number; readonly breaks?: string }
  | {
      readonly kind: 'hunted';
      readonly runs: number;
      /** Promises that break without any fault. */
      readonly brokenAnyway: readonly string[];
      readonly found?: { readonly faults: readonly FoundFault[]; readonly promise: string; readonly measured: string };
    }
  /** Nothing more comes for this question. */
  | { readonly kind: 'done' };
